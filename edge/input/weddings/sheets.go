package weddings

import (
	"slices"

	"github.com/wedsync/wedsync/edge/input/table"
	"github.com/wedsync/wedsync/edge/internal/lists"
)

// sheetsTried limits the sheets that are read to find the one with weddings, because each try opens the workbook.
const sheetsTried = 6

// inspectOneOf reads the only one of several sheets that has weddings with dates. If there are more, it asks.
func inspectOneOf(several *table.SheetsError, raw []byte, o Options, guesses string) (*Table, error) {
	names := several.Names
	if len(names) <= sheetsTried {
		names = slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			o.Sheet = name
			t, _ := inspect(raw, o, answerEach)
			dated := slices.ContainsFunc(t.Columns, func(c table.Column) bool { return c.Field == "date" || c.Field == "start" })
			return !dated || !slices.ContainsFunc(t.Columns, func(c table.Column) bool { return isName(c.Field) || c.Field == "id" })
		})
	}
	q := Question{ID: "sheet", Text: "Which sheet do you want to import? You can import the others afterwards."}
	q.Choices = lists.Map(names, func(name string) Choice { return Choice{name, name} })
	answer := o.Answers[q.ID]
	switch {
	case len(names) == 0:
		return &Table{Settled: map[string]string{}}, several
	case len(names) == 1:
		o.Sheet = names[0]
		return inspect(raw, o, guesses)
	case q.accepts(answer):
		o.Sheet = answer
		q.Answer = answer
		t, err := inspect(raw, o, guesses)
		t.Questions = slices.Insert(t.Questions, 0, q)
		return t, err
	}
	return &Table{Settled: map[string]string{}, Questions: []Question{q}}, nil
}
