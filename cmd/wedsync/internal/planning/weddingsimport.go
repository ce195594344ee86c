package planning

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/importer"
	"github.com/wedsync/wedsync/edge/input/table"
)

type weddingsImportCmd struct {
	cli.NodeFlags
	File      string            `arg:"" help:"A CSV, Excel or iCalendar file; - reads standard input."`
	TimeZone  string            `help:"The time zone of times that have none in the file, such as Europe/Berlin. Default: the one in the settings." placeholder:"ZONE"`
	Column    map[string]string `help:"Map a column to a field, by its title or a position such as #C; repeatable. An empty field skips the column. The node remembers it for files with similar titles." placeholder:"TITLE=FIELD" mapsep:"none"`
	IDFrom    string            `name:"id-from" help:"Derive each id from the row's email or name. Default for files without ids: recognize weddings by couple, date and place." placeholder:"FIELD"`
	Dates     string            `help:"How to read a date such as 03/04/2027, dmy or mdy. Default: the order that the other dates in its column prove." placeholder:"ORDER"`
	Encoding  string            `help:"For CSV files that are not Unicode: the code page, such as windows-1252." placeholder:"NAME"`
	Sheet     string            `help:"For Excel files: the sheet to read. Default: the sheet that contains weddings." placeholder:"NAME"`
	Answer    map[string]string `help:"Answer a question that the command has printed; repeatable." placeholder:"ID=CHOICE" mapsep:"none"`
	Skip      []int             `help:"Leave out the wedding in a line; repeatable." placeholder:"LINE"`
	Exact     bool              `help:"Ignore the columns that only their values or a part of their title identify, except for statuses."`
	Basic     bool              `help:"Read a table with ids and one wedding in each row. Ignore suppliers, and interpret no layout or estimate."`
	Overwrite bool              `help:"Apply every fact that differs from its wedding, even if the wedding's value is newer."`
	Fresh     bool              `help:"Neither use nor remember choices of --column and --dates, or answers."`
	Yes       bool              `short:"y" help:"Skip the confirmation prompt."`
	DryRun    bool              `help:"Check the file and show what would change, without changing anything."`
}

func (weddingsImportCmd) Help() string {
	return `Each row is one wedding, or one of its people. The fields are id, couple (or partner1 and partner2), coupleEmail, date,
start, end, timeZone, place, room, address, guestCount, capacity, status, advice, supplier, supplierRole, supplierEmail,
supplierPhone, supplierStatus and details. Columns are recognized by their titles and values. An empty cell keeps the
wedding's value.

In a terminal, the command shows the sheets and columns of a new layout, and then the rows, for you to correct. It stores the
weddings without a message, lists who would get what, and asks whether to send that. With --yes, it stores and sends in one step.
It is safe to repeat, because only the cells that have changed since the last import are applied.

Without a terminal, it needs --yes to change weddings or notify people. A row or a supplier that may not be booked is left out,
and a note says which --answer imports it. At a mistake or any other question, the command changes nothing and exits with
code 2; --answer mistakes=skip imports the rest.

A value for a fact that weddings.factOwners gives to another source is not imported, but proposed to the planner.

    wedsync weddings import season.xlsx --time-zone Europe/Berlin --dates dmy --dry-run`
}

const (
	importRowsShown = 10 // rows shown as text
	nothingChanged  = "\nnothing was changed"
	importProgress  = 5 * time.Second
)

func (c weddingsImportCmd) Run(ctx context.Context, node *cli.Client, w cli.World, p cli.Printer) error {
	raw, err := readImportFile(c.File, w.Stdin)
	if err != nil {
		return err
	}
	r := importRun{c, node, w, p}
	in := importer.Import{
		File: raw, Columns: c.Column, TimeZone: c.TimeZone, Dates: c.Dates, Encoding: c.Encoding, Sheet: c.Sheet, IDFrom: c.IDFrom, Answers: c.Answer,
		Skip: c.Skip, Basic: c.Basic, Exact: c.Exact, Overwrite: c.Overwrite, Fresh: c.Fresh, DryRun: true, Checked: r.canAsk() && !c.Yes,
	}
	if r.canAsk() && !c.Yes && !c.Basic && !c.Exact {
		return r.dialogue(ctx, in)
	}
	return r.inOneStep(ctx, in)
}

// readImportFile reads a file that a node can accept.
func readImportFile(name string, stdin io.Reader) ([]byte, error) {
	raw, err := cli.ReadFile(strings.TrimPrefix(name, "@"), stdin)
	switch {
	case err != nil:
		return nil, err
	case len(raw) == 0:
		return nil, cli.Usagef("the file is empty; save or export it again")
	case len(raw) > table.MaxBytes:
		return nil, cli.Usagef("the file is %d MiB, but the limit is %d MiB; split it", len(raw)>>20, table.MaxBytes>>20)
	}
	return raw, nil
}

// inOneStep imports a file, and sends its messages with it.
func (r importRun) inOneStep(ctx context.Context, in importer.Import) error {
	answer := r.putOff
	if r.canAsk() {
		answer = r.interview
	}
	preview, err := r.checkWith(ctx, in, answer)
	if err != nil {
		return err
	}
	return r.finish(ctx, preview)
}

// importRun is one run of the command.
type importRun struct {
	weddingsImportCmd
	node *cli.Client
	w    cli.World
	p    cli.Printer
}

// importPreview is a request with the report of its dry run.
type importPreview struct {
	*importer.ImportReport
	request importer.Import
}

// finish shows a preview, has it confirmed if necessary, and carries it out.
func (r importRun) finish(ctx context.Context, preview importPreview) (err error) {
	p, in, report := r.p, preview.request, preview.ImportReport
	notes := r.w.Stderr
	if !p.JSON {
		if err := showImport(p, report); err != nil {
			return err
		}
		notes = p.Out
	}
	cli.ShowNotes(notes, slices.Concat(report.Notes, report.Doubts, leftOut(report), r.unusedAnswers(report)))
	if err := importBlocker(report); err != nil {
		return err
	}
	if r.DryRun {
		return p.Result(report, "dry run: nothing was changed")
	}
	if err := r.confirm(preview); err != nil {
		return err
	}
	in.DryRun = false
	if report, err = r.carryOut(ctx, in); err != nil {
		return err
	}
	cli.ShowNotes(notes, slices.DeleteFunc(slices.Clone(report.Notes), func(note string) bool { return slices.Contains(preview.Notes, note) }))
	return p.Result(report, "%s", importSummary(report))
}

// carryOut sends an import that has been checked. It is blocked if a wedding has changed in the meantime.
func (r importRun) carryOut(ctx context.Context, in importer.Import) (*importer.ImportReport, error) {
	report, err := sendImport(ctx, r.node, r.p, in)
	if err != nil {
		return nil, err
	}
	return report, importBlocker(report)
}

// sendImport sends a file, and says now and then that the node is still at work.
func sendImport(ctx context.Context, node *cli.Client, p cli.Printer, in importer.Import) (*importer.ImportReport, error) {
	defer cli.Every(importProgress, func(waited time.Duration) {
		p.Note(fmt.Sprintf("still %s the weddings after %s", map[bool]string{true: "checking", false: "importing"}[in.DryRun], waited))
	})()
	node.SetTimeout(cli.NoTimeout) // the node has its own
	body, err := cli.Body[api.Import](in)
	if err != nil {
		return nil, err
	}
	report, _, err := cli.Decode[*importer.ImportReport](node.Retry(ctx, func() (any, error) {
		return node.Raw.ImportWeddings(ctx, body, nil)
	}))
	return report, err
}

// importBlocker returns a cli.UsageError with a report's mistakes and open questions, or nil.
func importBlocker(report *importer.ImportReport) error {
	lines := slices.Clone(report.Mistakes)
	if len(lines) > 0 {
		lines = append(lines, "correct the file, or use --time-zone, --column, --dates, --encoding or --sheet to describe it")
	}
	for _, q := range report.Questions {
		if q.Answer == "" {
			lines = append(lines, withChoices(q)...)
		}
	}
	if len(lines) == 0 {
		return nil
	}
	guessesPutOff := slices.ContainsFunc(report.Questions, func(q importer.ImportQuestion) bool { return q.ID == "guesses" && q.Answer == answerLater })
	if guessesPutOff && len(report.Mistakes) == 0 {
		lines = append(lines, "or pass --answer guesses=yes, if all of the guesses in the notes are right")
	}
	return cli.Usage(errors.New(strings.Join(cli.Convert(lines, cli.Plain), "\n") + nothingChanged))
}

// importSummary describes a finished import.
func importSummary(report *importer.ImportReport) string {
	text := fmt.Sprintf("%d created, %d updated, %d unchanged", report.Created, report.Updated, report.Unchanged)
	if len(report.Skipped) > 0 {
		text += fmt.Sprintf(", %d left out", len(report.Skipped))
	}
	if report.Proposals > 0 {
		text += "\nproposed values for " + countOf(report.Proposals, "wedding", "weddings") + ` await the planner; see "wedsync weddings accept"`
	}
	if pending := slices.DeleteFunc(slices.Clone(report.Weddings), func(r *importer.ImportedRow) bool { return !r.Pending }); len(pending) > 0 {
		text += "\n" + countOf(len(pending), "change is ", "changes are ") + pendingNote
	}
	return text
}

func (r importRun) canAsk() bool { return cli.Terminal(r.w.Stdin) && !r.p.JSON && r.File != "-" }

func (r importRun) confirm(preview importPreview) error {
	affectsOthers := preview.Updated+preview.Deliveries+len(preview.Doubts) > 0
	leavesOut := cli.Terminal(r.w.Stdin) && preview.Proposals+len(preview.Skipped) > 0
	switch {
	case r.Yes, !affectsOthers && !leavesOut:
		return nil
	case !r.canAsk():
		return cli.Usage(errors.New("cannot ask you to confirm the changes without a terminal, or with --json or standard input; pass --yes or --dry-run" + nothingChanged))
	}
	return r.p.Confirm(r.w.Stdin, "Import these changes?")
}

// showImport prints the field of each column, the first rows that differ from their wedding, and the totals.
func showImport(p cli.Printer, report *importer.ImportReport) error {
	err := cli.List(p, report.Columns, []string{"column", "field"}, func(c importer.ImportColumn) []string { return []string{c.Title, c.Field} })
	if err != nil || len(report.Mistakes) > 0 {
		return err
	}
	changed := slices.DeleteFunc(slices.Clone(report.Weddings), func(r *importer.ImportedRow) bool { return len(r.Changes)+len(r.Kept) == 0 })
	shown := changed[:min(len(changed), importRowsShown)]
	err = cli.Section(p, shown, []string{"line", "action", "id", "couple", "start", "end", "place", "guests", "status"}, func(r *importer.ImportedRow) []string {
		return []string{strconv.Itoa(r.Line), r.Action, r.ID, cli.Short(r.Couple, 30), r.Start, r.End, cli.Short(r.Place, 30), cli.OptionalCount(r.GuestCount), r.Status}
	})
	for _, r := range shown {
		for _, c := range r.Changes {
			if r.Action != importer.ImportCreate || c.Field == "supplier" || c.Field == "coupleEmail" {
				p.Say("line %d: %s: %s -> %s", r.Line, c.Field, cli.Plain(cmp.Or(c.Old, "none")), cli.Plain(cmp.Or(c.New, "none")))
			}
		}
		showUnapplied(p, r)
	}
	if more := len(changed) - len(shown); more > 0 {
		p.Say("and %d more; --json lists all rows", more)
	}
	p.Say("\n%d to create, %d to update, %d unchanged; deliveries to send: %d", report.Created, report.Updated, report.Unchanged, report.Deliveries)
	return err
}

type weddingsExportCmd struct{ cli.NodeFlags }

func (weddingsExportCmd) Run(ctx context.Context, node *cli.Client, p cli.Printer) error {
	node.SetTimeout(cli.NoTimeout) // the node has its own
	csv, err := node.API.Operations().ExportWeddings(ctx, nil)
	if err != nil {
		return node.Explain(err)
	}
	_, err = io.Copy(p.Out, csv)
	return errors.Join(err, csv.Close())
}

// showUnapplied prints the cells of a row that differ from its wedding, and are not applied.
func showUnapplied(p cli.Printer, r *importer.ImportedRow) {
	for _, c := range r.Kept {
		p.Say("line %d: %s stays %s, as changed in wedsync; the file has %s", r.Line, c.Field, cli.Plain(cmp.Or(c.Old, "empty")), cli.Plain(c.New))
	}
	if len(r.Proposed) > 0 {
		p.Say("line %d: only proposed, because weddings.factOwners names another source: %s", r.Line, cli.Plain(strings.Join(r.Proposed, ", ")))
	}
}
