package weddings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/table"
)

// These checks look at the result instead of the file's words, so they apply to any layout and language.

// reviewSuppliers asks about the suppliers whom the rest of their wedding makes doubtful.
func (r *reader) reviewSuppliers(w *wedding) {
	if r.export {
		return
	}
	shareDoubts(w.suppliers)
	unremarked := map[*trade]bool{}
	for _, s := range w.suppliers {
		if s.isHired() && s.remark == "" {
			unremarked[s.trade()] = true
		}
	}
	for i := range w.suppliers {
		s := &w.suppliers[i]
		id := fmt.Sprint(s.line, ".", s.id)
		switch {
		case w.hasInCouple(s.Supplier):
			s.doubts.add(doubtful{id: id, text: s.Email, guess: answerSkip})
		case s.remark != "" && s.trade() != nil && unremarked[s.trade()]: // whatever its words, it may say which of the two is booked
			s.doubts.add(doubtful{id: id, text: s.remark, guess: guessHired(isDetail(s.remark))})
		}
	}
}

// shareDoubts applies what one cell says about a supplier to the other cells of its row that name her too.
func shareDoubts(all []candidate) {
	for i := range all {
		s := &all[i]
		for k := i + 1; k < len(all) && all[k].line == s.line; k++ {
			if other := &all[k]; s.isSameAs(other) {
				s.inherit(other)
				other.inherit(s)
			}
		}
	}
}

// isSameAs reports whether two suppliers are one person in one trade.
func (s *candidate) isSameAs(other *candidate) bool {
	samePerson := s.Email != "" && s.Email == other.Email || table.Plain(s.Name) == table.Plain(other.Name)
	return samePerson && s.trade() == other.trade()
}

func (s *candidate) inherit(other *candidate) {
	s.doubts.add(other.doubts...)
	if other.Cancelled && !s.Cancelled {
		s.doubts.add(doubtful{id: fmt.Sprint(s.line, ".", s.id), text: other.Name + " is not booked", guess: answerSkip})
	}
}

func (s *candidate) trade() *trade { return tradeOf(wordsOf(s.Role)) }

// hasInCouple reports whether a supplier has the address or the name of one of the couple.
func (w *wedding) hasInCouple(s Supplier) bool {
	name := wordsOf(s.Name)
	switch {
	case s.Email == "":
		return false
	case slices.Contains(w.addresses, s.Email):
		return true
	case s.Name == s.Email:
		return sharesName(s.Email, w.Facts.Couple) && !isOfficeAddress(s.Email)
	default:
		return len(name) > 1 && strings.Contains(" "+wordsOf(w.Facts.Couple).String()+" ", " "+name.String()+" ")
	}
}
