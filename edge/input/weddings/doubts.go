package weddings

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/table"
)

// doubtful is a reason to ask whether a wedding or a supplier is booked. The zero value means that there is none.
type doubtful struct {
	id      string // of the question; rows with the same value share it
	text    string // what the file says
	guess   string // a wedding's status, or answerSkip
	lasting bool   // see askForGood

	// indirect means that the text is not in a column that is known to be the status. Unless it is answered, such a doubt keeps out
	// only a supplier or a new wedding that is unlikely to be booked.
	indirect bool
}

// unknownValue returns the doubt about a value of a field.
func unknownValue(field, text, guess string) doubtful {
	return doubtful{
		id:      fmt.Sprintf("%s.%.40s", field, cmp.Or(table.Plain(text), hex.EncodeToString([]byte(text)))),
		text:    text,
		guess:   guess,
		lasting: len(wordsOf(text).without()) <= 3, // a longer text is a remark, which may be personal
	}
}

// doubt returns a doubt about this row alone. about distinguishes it from the row's other doubts.
func (r *record) doubt(about, text, guess string) doubtful {
	return doubtful{id: fmt.Sprint(r.Line, ".", about), text: text, guess: guess}
}

// doubts holds the reasons to ask about one wedding or supplier. It is imported only if each of them is settled, so the answer to a
// harmless one cannot hide a graver one. The gravest come first.
type doubts []doubtful

// add adds the doubts that are not the zero value. Two with the same ID become one question.
func (all *doubts) add(more ...doubtful) {
	for _, d := range more {
		at := slices.IndexFunc(*all, func(other doubtful) bool { return other.id == d.id })
		switch {
		case d.id == "":
		case at < 0:
			*all = append(*all, d)
		case (*all)[at].guess == planned && d.guess != planned:
			(*all)[at] = d
		case (*all)[at].guess == planned && !strings.Contains((*all)[at].text, d.text):
			(*all)[at].text += "; " + d.text
		}
	}
	slices.SortStableFunc(*all, func(a, b doubtful) int { return cmp.Compare(a.mildness(), b.mildness()) })
}

func (d doubtful) mildness() int {
	if d.guess == planned {
		return 1
	}
	return 0
}

// settleWeddings asks which of the doubtful weddings are booked, and applies the answers.
func (r *reader) settleWeddings() {
	doubted := slices.DeleteFunc(slices.Clone(r.weddings), func(w *wedding) bool { return w.skipped != "" })
	lines := map[string][]int{}
	for _, w := range doubted {
		for _, d := range w.doubts {
			lines[d.id] = append(lines[d.id], w.Line)
		}
	}
	answers := map[string]string{}
	for _, w := range doubted {
		w.settle(func(d doubtful) string {
			if _, asked := answers[d.id]; !asked {
				answers[d.id] = r.askIfBooked(d, fmt.Sprintf("%.80q in %s", d.text, linesIn(lines[d.id])), weddingQuestion)
			}
			return answers[d.id]
		})
	}
}

// settle asks about a wedding's doubts until an answer keeps it from taking place.
func (w *wedding) settle(ask func(doubtful) string) {
	for _, d := range w.doubts {
		isOff := w.Facts.Status == cancelled || w.Facts.Status == postponed
		if isOff && d.guess == planned {
			return
		}
		answer := ask(d)
		mayPass := d.guess == planned || w.stored && !callsOff(wordsOf(d.text))
		if answer == "" && d.indirect && mayPass {
			w.withheld = w.withheld || d.guess != planned
			continue
		}
		switch answer {
		case planned:
			w.Facts.Status = cmp.Or(w.Facts.Status, planned)
		case cancelled, postponed:
			w.Facts.Status = answer
			return
		default:
			w.skipped = fmt.Sprintf("the file says %.80q", d.text)
			if d.text == w.Facts.Couple {
				w.skipped = "it may not be a wedding that is booked"
			}
			return
		}
	}
}

// settleSuppliers is like settleWeddings. It does not ask about the suppliers of a wedding that is off.
func (r *reader) settleSuppliers() {
	doubted := map[string][]candidate{}
	for _, w := range r.weddings {
		for _, s := range w.suppliers {
			for _, d := range s.doubts {
				if w.takesPlace() && !s.Cancelled {
					doubted[d.id] = append(doubted[d.id], s)
				}
			}
		}
	}
	answers := map[string]string{}
	isUnconfirmed := func(d doubtful) bool {
		if _, asked := answers[d.id]; !asked && len(doubted[d.id]) > 0 {
			answers[d.id] = r.askIfBooked(d, describeDoubted(d, doubted[d.id]), supplierQuestion)
		}
		if d.indirect && answers[d.id] == "" && len(doubted[d.id]) > 0 {
			return d.guess != planned
		}
		return answers[d.id] != planned
	}
	for _, w := range r.weddings {
		w.suppliers = slices.DeleteFunc(w.suppliers, func(s candidate) bool { return !s.Cancelled && slices.ContainsFunc(s.doubts, isUnconfirmed) })
	}
}

func (w *wedding) takesPlace() bool { return w.skipped == "" && w.Facts.Status != cancelled }

// describeDoubted returns what the file says about some suppliers, and where.
func describeDoubted(d doubtful, all []candidate) string {
	var lines []int
	var names []string
	for _, s := range all {
		lines = append(lines, s.line)
		if name := fmt.Sprintf("%.40s", s.Name); len(names) <= table.Listed && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if d.text == all[0].Name || len(names) > table.Listed {
		return fmt.Sprintf("%.80q in %s", d.text, linesIn(lines))
	}
	return fmt.Sprintf("%.80q about %s in %s", d.text, table.List(names), linesIn(lines))
}

// askIfBooked completes weddingQuestion or supplierQuestion, and asks it.
func (r *reader) askIfBooked(d doubtful, subject string, q Question) string {
	q.ID = d.id
	q.subject = subject
	q.Text = "The file says " + subject + ". " + q.Text
	if d.indirect && d.guess == planned {
		q.Later = "the booking is taken to hold"
	} else if d.indirect {
		q.Later += ", if it is new"
	}
	q.Later = "the file says " + subject + ", so " + q.Later
	q.guess = d.guess
	if !q.accepts(q.guess) {
		q.guess = answerSkip
	}
	if d.lasting {
		return r.askForGood(q)
	}
	return r.ask(q)
}

var (
	weddingQuestion = Question{
		Text: "Is this a wedding that takes place?", Later: "such a row is left out",
		Choices: []Choice{
			{planned, "The wedding is booked"},
			{postponed, "The wedding is postponed"},
			{cancelled, "The wedding is cancelled"},
			{answerSkip, "Leave the row out"},
		},
	}
	supplierQuestion = Question{
		Text: "Is this supplier booked?", Later: "such a supplier is left out",
		Choices: []Choice{{planned, "The supplier is booked; send the details"}, {answerSkip, "Leave the supplier out"}},
	}
)
