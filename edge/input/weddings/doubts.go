package weddings

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/edge/input/internal/table"
)

// doubtful is a reason to ask whether a wedding or a supplier is booked. The zero value means that there is none.
type doubtful struct {
	id      string // of the question; rows with the same value share it
	text    string // what the file says
	guess   string // a wedding's status, or answerSkip
	lasting bool   // see askForGood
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

// settleWeddings asks which of the doubtful weddings are booked, and applies the answers.
func (r *reader) settleWeddings() {
	doubted := slices.DeleteFunc(slices.Clone(r.weddings), func(w *wedding) bool { return w.skipped != "" || w.doubt.id == "" })
	lines := map[string][]int{}
	for _, w := range doubted {
		lines[w.doubt.id] = append(lines[w.doubt.id], w.Line)
	}
	answers := map[string]string{}
	for _, w := range doubted {
		d := w.doubt
		if _, asked := answers[d.id]; !asked {
			answers[d.id] = r.askIfBooked(d, fmt.Sprintf("%.80q in %s", d.text, linesIn(lines[d.id])), weddingQuestion)
		}
		if answer := answers[d.id]; answer == "" || answer == answerSkip {
			w.skipped = fmt.Sprintf("the file says %.80q", d.text)
			if d.text == w.Facts.Couple {
				w.skipped = "it may not be a wedding that is booked"
			}
		} else {
			w.Facts.Status = answer
		}
	}
}

// settleSuppliers is like settleWeddings. It does not ask about the suppliers of a wedding that is off.
func (r *reader) settleSuppliers() {
	doubted := map[string][]candidate{}
	for _, w := range r.weddings {
		for _, s := range w.suppliers {
			if s.doubt.id != "" && w.takesPlace() {
				doubted[s.doubt.id] = append(doubted[s.doubt.id], s)
			}
		}
	}
	answers := map[string]string{}
	for _, w := range r.weddings {
		w.suppliers = slices.DeleteFunc(w.suppliers, func(s candidate) bool {
			d := s.doubt
			if _, asked := answers[d.id]; !asked && len(doubted[d.id]) > 0 {
				answers[d.id] = r.askIfBooked(d, describeDoubted(d, doubted[d.id]), supplierQuestion)
			}
			return d.id != "" && answers[d.id] != planned
		})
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
	q.Later += ", because the file says " + subject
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
		Text: "Is this a wedding that takes place?", Later: "a wedding is left out",
		Choices: []Choice{
			{planned, "The wedding is booked"},
			{postponed, "The wedding is postponed"},
			{cancelled, "The wedding is cancelled"},
			{answerSkip, "Leave the row out"},
		},
	}
	supplierQuestion = Question{
		Text: "Is this supplier booked?", Later: "a supplier is left out",
		Choices: []Choice{{planned, "The supplier is booked; send the details"}, {answerSkip, "Leave the supplier out"}},
	}
)
