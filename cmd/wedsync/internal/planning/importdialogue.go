package planning

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/edge/importer"
	"github.com/wedsync/wedsync/edge/input/table"
)

// fileChoices points to the parts of a request that a person corrects in a terminal.
type fileChoices struct {
	sheet   *string
	columns *map[string]string
	skip    *[]int
}

var errImportStopped = errors.New("nothing was changed")

// confirmLayout shows a file's sheets and columns, and takes corrections until the person accepts them. check repeats the dry run,
// and returns its layout and its mistakes.
func (c fileChoices) confirmLayout(p cli.Printer, stdin io.Reader, fields string, check func() (*table.FileLayout, []string, error)) error {
	var layout *table.FileLayout
	accepted := maps.Clone(*c.columns)
	for {
		next, mistakes, err := check()
		switch {
		case err != nil:
			return err
		case len(next.Columns) == 0 && len(*c.columns) > 0 && layout != nil: // the correction was refused
			cli.ShowNotes(p.Out, cli.Convert(mistakes, cli.Plain))
			*c.columns = accepted
			layout = nil
			continue
		case len(next.Columns)+len(next.Sheets) == 0, next.Confirmed && (len(next.Sheets) < 2 || *c.sheet != ""):
			return nil
		}
		layout, accepted = next, maps.Clone(*c.columns)
		if err := showLayout(p, layout); err != nil {
			return err
		}
		cli.ShowNotes(p.Out, cli.Convert(mistakes, cli.Plain))
		p.Say("The main fields are %s.", fields)
		p.Say("Type LETTER=FIELD to correct a column, LETTER= to skip it, or a sheet's number. Press Enter to confirm.")
		line, err := readLine(stdin)
		if err != nil {
			return errImportStopped
		}
		if line == "" {
			return nil
		}
		if !c.correct(layout, line) {
			p.Say("%.40q is neither a column nor a sheet.", line)
		}
	}
}

// correct applies a sheet's number, or corrections such as "A=couple E=". It reports whether it has understood the line.
func (c fileChoices) correct(layout *table.FileLayout, line string) bool {
	if n, _ := strconv.Atoi(line); n >= 1 && n <= len(layout.Sheets) {
		*c.sheet = layout.Sheets[n-1].Name
		*c.columns, *c.skip = nil, nil
		return true
	}
	keys := map[string]string{}
	for _, column := range layout.Columns {
		keys[column.Letter] = column.Key
	}
	columns := maps.Collect(maps.All(*c.columns))
	for word := range strings.FieldsSeq(line) {
		letter, field, ok := strings.Cut(word, "=")
		key := keys[strings.ToUpper(letter)]
		if !ok || key == "" {
			return false
		}
		columns[key] = field
	}
	*c.columns = columns
	return true
}

func showLayout(p cli.Printer, layout *table.FileLayout) error {
	for i, s := range layout.Sheets {
		p.Say("%s %d  %s (%s): %s", tick(s.Name == layout.Sheet), i+1, cli.Plain(s.Name), countOf(s.Rows, "row", "rows"), cli.Plain(s.Sample))
	}
	rows := make([][]string, len(layout.Columns))
	for i, c := range layout.Columns {
		rows[i] = []string{c.Letter, cli.Short(c.Title, 30), c.Field, cli.Short(strings.Join(c.Samples, " | "), 70)}
	}
	return cli.List(p, rows, []string{"column", "title", "field", "samples"}, slices.Clone)
}

func tick(checked bool) string {
	if checked {
		return "[x]"
	}
	return "[ ]"
}

// tickRows asks whether to import the rows that are shown. If the person types lines instead, it calls toggle for each.
func tickRows(p cli.Printer, stdin io.Reader, toggle func(word string) bool) (agreed bool, err error) {
	p.Say("Type line numbers to tick or untick them, y to import, or press Enter to stop.")
	line, err := readLine(stdin)
	switch answer := strings.ToLower(line); {
	case answer == "y", answer == "yes":
		return true, nil
	case err != nil, answer == "", answer == "n", answer == "no":
		return false, errImportStopped
	}
	for word := range strings.FieldsSeq(line) {
		if !toggle(strings.TrimSuffix(word, ",")) {
			p.Say("%.40q is not one of the lines.", word)
		}
	}
	return false, nil
}

// toggle leaves a line out, or takes it in again. It reports whether the file has that line.
func (c fileChoices) toggle(layout *table.FileLayout, word string) bool {
	line, _ := strconv.Atoi(word)
	if at := slices.Index(*c.skip, line); at >= 0 {
		*c.skip = slices.Delete(*c.skip, at, at+1)
	} else if layout.Lines[line] != "" {
		*c.skip = append(*c.skip, line)
	}
	return layout.Lines[line] != ""
}

// dialogue has a person confirm the layout and the rows, stores the weddings quietly, and offers to send the details.
func (r importRun) dialogue(ctx context.Context, in importer.Import) error {
	const fields = "id, couple, coupleEmail, date, start, end, place, room, guestCount, status, advice, supplier, supplierRole and supplierEmail"
	in.Step = "store"
	choices := fileChoices{&in.Sheet, &in.Columns, &in.Skip}
	err := choices.confirmLayout(r.p, r.w.Stdin, fields, func() (*table.FileLayout, []string, error) {
		report, err := sendImport(ctx, r.node, r.p, in)
		if err != nil {
			return nil, nil, err
		}
		return report.Layout, report.Mistakes, nil
	})
	if cli.HasStatus(err, http.StatusForbidden) { // only a planner's key can import in steps
		in.Step = ""
		return r.inOneStep(ctx, in)
	}
	for agreed := false; !agreed && err == nil; {
		agreed, err = r.reviewRows(ctx, &in, choices)
	}
	if err != nil || r.DryRun {
		return err
	}
	in.DryRun = false
	return r.storeAndSend(ctx, in)
}

// reviewRows shows the rows once, and applies the person's corrections to the request.
func (r importRun) reviewRows(ctx context.Context, in *importer.Import, choices fileChoices) (agreed bool, err error) {
	preview, err := r.checkWith(ctx, *in, r.interview)
	if err != nil {
		return false, err
	}
	if err := importBlocker(preview.ImportReport); err != nil {
		return false, err
	}
	in.Answers = preview.request.Answers
	showRows(r.p, preview.ImportReport)
	if r.DryRun {
		r.p.Say("dry run: nothing was changed")
		return true, nil
	}
	return tickRows(r.p, r.w.Stdin, func(word string) bool {
		id, answer, _ := strings.Cut(word, "=")
		for _, q := range preview.Questions {
			switch {
			case q.ID == id: // without a valid answer, it is asked
				in.Answers[id] = answer
				return true
			case q.ID == word+".booked" && q.Answer != facts.Planned:
				in.Answers[q.ID] = facts.Planned
				return true
			}
		}
		return choices.toggle(preview.Layout, word)
	})
}

// showRows prints the guesses, and each row that changes something or is left out.
func showRows(p cli.Printer, report *importer.ImportReport) {
	for _, w := range report.Weddings {
		if len(w.Changes)+len(w.Kept)+len(w.Messages) == 0 {
			continue
		}
		p.Say("%s %d  %s", tick(true), w.Line, cli.Plain(report.Layout.Lines[w.Line]))
		changes := cli.Convert(w.Changes, func(c importer.ImportChange) string {
			text := c.Field + " " + cmp.Or(importer.ImportedValue(c.Field, c.New), "none")
			if c.Old != "" {
				text += " (was " + importer.ImportedValue(c.Field, c.Old) + ")"
			}
			return text
		})
		if len(changes) > 0 {
			p.Say("      %s: %s", w.Action, cli.Plain(strings.Join(changes, "; ")))
		} else if len(w.Messages) > 0 {
			p.Say("      its details have not been sent yet")
		}
		showUnapplied(p, w)
	}
	for _, s := range report.Skipped {
		p.Say("%s %d  %s: %s", tick(false), s.Line, cli.Plain(s.Couple), cli.Plain(s.Reason))
	}
	notes := slices.Concat(report.Notes, report.Doubts)
	for _, q := range report.Questions {
		for _, c := range q.Choices {
			if c.Value == q.Answer && !strings.HasSuffix(q.ID, ".booked") {
				notes = append(notes, fmt.Sprintf("%s → %s (to change that, type %s)", q.Text, c.Label, q.ID))
			}
		}
	}
	cli.ShowNotes(p.Out, cli.Convert(notes, cli.Plain))
	p.Say("%d to create, %d to update, %d unchanged; nobody gets a message yet", report.Created, report.Updated, report.Unchanged)
}

func (r importRun) storeAndSend(ctx context.Context, in importer.Import) error {
	report, err := r.carryOut(ctx, in)
	if err != nil {
		return err
	}
	var messages []string
	for _, w := range report.Weddings {
		couple := cmp.Or(w.Couple, w.ID)
		if w.Deferred {
			report.Updated--
			couple += " (not saved until you send)"
		}
		for _, m := range w.Messages {
			messages = append(messages, cli.Plain(fmt.Sprintf("%s: %s → %s %s", couple, m.About, m.Name, m.Address)))
		}
	}
	cli.ShowNotes(r.p.Out, report.Notes)
	r.p.Say("%s", importSummary(report))
	if len(messages) == 0 {
		return nil
	}
	r.p.Say("%s", strings.Join(messages, "\n"))
	if declined := r.p.Confirm(r.w.Stdin, "Send the details?") != nil; declined {
		r.p.Say("nothing was sent; to send the details later, import the file again")
		return nil
	}
	in.Step = "send"
	if _, err := r.carryOut(ctx, in); err != nil {
		return err
	}
	r.p.Say("the details are on their way")
	return nil
}
