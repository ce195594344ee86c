package weddings

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// wedding collects the rows of one wedding.
type wedding struct {
	Row              // the result of merge
	day       string // as its first row has it
	rows      []Row
	suppliers []candidate
	partners  []string // see people
	addresses []string // the couple's
	notes     []string

	doubts   doubts
	skipped  string // the reason
	mistakes []error
	stored   bool // see Options.Stored
	withheld bool // its people are left out until a question is answered
}

// statement is the value that a row has for a fact.
type statement struct {
	line  int
	value json.RawMessage
}

// merge gives a wedding the values of its rows. If they disagree, the planner decides.
func (r *reader) merge(w *wedding) {
	if len(w.rows) == 1 || w.skipped != "" || len(w.mistakes) > 0 {
		w.Facts, w.more = w.rows[0].Facts, w.rows[0].more
	} else {
		r.mergeRows(w)
	}
	partners := slices.DeleteFunc(w.partners, func(name string) bool { return name == "" })
	names := strings.Join(partners, " & ")
	if w.Facts.Couple == "" || len(partners) == 2 && abbreviates(w.Facts.Couple, names) {
		w.Facts.Couple = names
	}
	if w.Facts.Couple == "" && w.ID == "" && len(w.mistakes) == 0 {
		w.mistakes = append(w.mistakes, fmt.Errorf("line %d: couple: %w", w.Line, errNoCouple))
	}
}

// abbreviates reports whether a label such as "Berg/Falk Wedding" has nothing but parts of the couple's names.
func abbreviates(label, names string) bool {
	whole := wordsOf(names)
	return !slices.ContainsFunc(wordsOf(label).without(weddingWords), func(word string) bool { return !slices.Contains(whole, word) })
}

func (r *reader) mergeRows(w *wedding) {
	stated := map[string][]statement{}
	for _, row := range w.rows {
		for name, value := range row.Changes() {
			if !slices.ContainsFunc(stated[name], func(s statement) bool { return slices.Equal(s.value, value) }) {
				stated[name] = append(stated[name], statement{row.Line, value})
			}
		}
	}
	values := map[string]json.RawMessage{}
	for _, name := range slices.Sorted(maps.Keys(stated)) {
		all := stated[name]
		values[name] = all[0].value
		if len(all) > 1 {
			values[name] = r.askWhichRow(w, name, all)
		}
	}
	w.set(values)
}

// askWhichRow returns the value that the planner has chosen. Until she has, the wedding is left out.
func (r *reader) askWhichRow(w *wedding, name string, all []statement) json.RawMessage {
	d, _ := fact.Named(name)
	subject := fmt.Sprintf("the %s of %.60s", cmp.Or(d.Words(), name), cmp.Or(w.rows[0].Facts.Couple, w.ID))
	q := Question{
		ID: fmt.Sprint(w.Line, ".rows.", name), Text: "The rows disagree about " + subject + ". Which is right?",
		subject: "The rows disagree about " + subject,
		Later:   fmt.Sprintf("the wedding in line %d is left out, because its rows disagree about %s", w.Line, subject),
	}
	for _, s := range all {
		text := string(s.value)
		_ = json.Unmarshal(s.value, &text) // a number stays as it is
		q.Choices = append(q.Choices, Choice{strconv.Itoa(s.line), fmt.Sprintf("Line %d: %.80s", s.line, text)})
	}
	if !r.export { // in an export, the row that differs is the edit
		q.guess = q.Choices[0].Value
		if name == "end" {
			q.guess = q.Choices[len(all)-1].Value
		}
	}
	answer := r.ask(q)
	for _, s := range all {
		if strconv.Itoa(s.line) == answer {
			return s.value
		}
	}
	w.skipped = "its rows disagree"
	return all[0].value
}
