package weddings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/internal/table"
)

// These checks look at the result instead of the file's words, so they hold for any layout and language.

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

func (s *candidate) isHired() bool { return len(s.doubts) == 0 && !s.Cancelled }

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

// noteOddities adds a note for each result that is possible, but more often means that the file is misread.
func (r *reader) noteOddities() {
	if r.export || r.options.Basic {
		return
	}
	byCouple, byAddress := map[string]*wedding{}, map[string]*wedding{}
	for _, w := range r.weddings {
		if !w.takesPlace() || len(w.mistakes) > 0 {
			continue
		}
		couple := table.Plain(w.Facts.Couple)
		if first := byCouple[couple]; first == nil {
			byCouple[couple] = w
		} else if w.mayRepeat(first) {
			r.table.Note("line %d: %.40q is also in line %d; if that is one wedding, leave out the wrong line", w.Line, w.Facts.Couple, first.Line)
		}
		for _, email := range w.addresses {
			if first := byAddress[email]; first == nil {
				byAddress[email] = w
			} else if table.Plain(first.Facts.Couple) != couple {
				r.table.Note("line %d: %.60s is taken as the couple's address, although the couple in line %d has it too", w.Line, email, first.Line)
			}
		}
		if w.Facts.Status == "" && slices.ContainsFunc(r.statusColumns, func(c *column) bool { return c.filled }) && len(w.suppliers) > 0 {
			r.table.Note("line %d has no status, unlike most others; leave it out if the wedding is not booked", w.Line)
		}
		if w.ID == "" && w.Facts.Start == "" && w.Facts.Status != postponed && !r.lacksDates() {
			r.table.Note("line %d: %.40q gets no date from this file", w.Line, w.Facts.Couple)
		}
		if r.listsCouples && w.ID == "" && !namesWedding(w.Facts.Couple) {
			r.table.Note("line %d: %.40q is taken as a couple, although it does not have two names", w.Line, w.Facts.Couple)
		}
		r.noteRivals(w)
	}
}

// mayRepeat reports whether a wedding may be an earlier one of the same couple. Without IDs, one on the same day is a mistake anyway.
func (w *wedding) mayRepeat(earlier *wedding) bool {
	if w.ID == "" {
		return w.day != earlier.day
	}
	return w.Facts.Couple != "" && w.day != "" && w.day == earlier.day
}

// noteRivals names the suppliers of a wedding who have the same role.
func (r *reader) noteRivals(w *wedding) {
	byRole := map[string]string{}
	for _, s := range w.suppliers {
		if s.Cancelled || s.Role == "" {
			continue
		}
		if first := byRole[s.Role]; first != "" && first != s.Name {
			r.table.Note("line %d: both %.40s and %.40s are added as %.40q", s.line, first, s.Name, s.Role)
		}
		byRole[s.Role] = s.Name
	}
}
