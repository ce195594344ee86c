package api

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/input/weddings"
	"github.com/wedsync/wedsync/edge/internal/lists"
)

// Import is a file of weddings, with what is needed to read it.
type Import struct {
	File     []byte            `json:"file" doc:"A CSV, Excel or iCalendar file."`
	Columns  map[string]string `json:"columns,omitempty" doc:"Corrects the field of columns, by title. An empty field skips the column. A finished import remembers them for files with similar titles."`
	TimeZone string            `json:"timeZone,omitempty" doc:"For times that have none. Default: the one in the settings."`
	Dates    string            `json:"dates,omitempty" doc:"dmy or mdy, for dates such as 03/04/2027."`
	Encoding string            `json:"encoding,omitempty" doc:"The code page of a CSV file that is not Unicode."`
	Sheet    string            `json:"sheet,omitempty" doc:"The Excel sheet to read."`
	IDFrom   string            `json:"idFrom,omitempty" doc:"email or name derives each id from that value. Without ids, a wedding is recognized by its couple, date and place."`
	Answers  map[string]string `json:"answers,omitempty" doc:"The value of a choice, by the id of its question. The value later puts off a question that allows it, and one about a supplier's address. A finished import remembers the answers about columns and statuses."`
	Skip     []int             `json:"skip,omitempty" doc:"The lines to leave out. A wedding's first line stands for all of its lines."`
	DryRun   bool              `json:"dryRun,omitempty" doc:"Reports what would happen, without changing anything."`
	Checked  bool              `json:"checked,omitempty" doc:"A person checks the notes, so a file that is not Unicode may be read as Windows-1252, and the rows and cells that have mistakes are left out unless the answer to mistakes is stop."`

	Basic     bool `json:"basic,omitempty" doc:"Reads a table with ids and one wedding in each row. Suppliers are ignored, and no layout or estimate is interpreted."`
	Exact     bool `json:"exact,omitempty" doc:"Ignores the columns that only their values or a part of their title identify, except for statuses."`
	Overwrite bool `json:"overwrite,omitempty" doc:"Applies every fact that differs from its wedding, even if the wedding's value is newer."`
	Fresh     bool `json:"fresh,omitempty" doc:"Neither uses nor remembers choices of columns and dates, or answers."`
}

// ImportReport is what an import has done, or would do.
type ImportReport struct {
	DryRun     bool           `json:"dryRun" doc:"Nothing was changed, because that was asked for, or because there are mistakes or questions."`
	Created    int            `json:"created"`
	Updated    int            `json:"updated"`
	Unchanged  int            `json:"unchanged" doc:"It includes the weddings that get only a proposal."`
	Proposals  int            `json:"proposals" doc:"The rows with proposed values."`
	Deliveries int            `json:"deliveries"`
	Weddings   []*ImportedRow `json:"weddings"`

	Columns   []ImportColumn   `json:"columns,omitempty"`
	Notes     []string         `json:"notes,omitempty" doc:"How the file was interpreted."`
	Doubts    []string         `json:"doubts,omitempty" doc:"What was left out or assumed. A person should read them before the import."`
	Mistakes  []string         `json:"mistakes,omitempty" doc:"What must be corrected first."`
	Questions []ImportQuestion `json:"questions,omitempty" doc:"Each needs an answer first. Until then, the report shows the import without the doubtful part."`
	Skipped   []ImportSkipped  `json:"skipped,omitempty" doc:"The weddings that are left out."`
}

// ImportSkipped is a wedding in the file that is not imported.
type ImportSkipped struct {
	Line   int    `json:"line"`
	Couple string `json:"couple,omitempty"`
	Reason string `json:"reason"`
}

// ImportColumn says how a column was understood.
type ImportColumn struct {
	Title string `json:"title"`
	Field string `json:"field" doc:"Empty if the column is skipped."`
}

// ImportQuestion is something that only the planner can decide.
type ImportQuestion struct {
	ID      string         `json:"id"`
	Text    string         `json:"text"`
	Details []string       `json:"details,omitempty" doc:"A list that follows the text, such as the guesses to confirm."`
	Choices []ImportChoice `json:"choices"`
	Answer  string         `json:"answer,omitempty" doc:"The choice from the request, a remembered one, or a harmless default."`
	Later   string         `json:"later,omitempty" doc:"What is left out if the answer is later. Empty if the question cannot be put off."`
}

// ImportChoice is an answer to an [ImportQuestion].
type ImportChoice struct {
	Value string `json:"value"`
	Label string `json:"label"`
}

// Blocked reports whether the import has a mistake or an open question.
func (r *ImportReport) Blocked() bool {
	return len(r.Mistakes) > 0 || slices.ContainsFunc(r.Questions, func(q ImportQuestion) bool { return q.Answer == "" })
}

const (
	importTimeout  = 30 * time.Minute
	importWorkers  = 8
	importMistakes = 20 // reported at a time
	layoutsKept    = 20
	answersKept    = 50 // for each layout
)

func (a *API) routeImports(r router) {
	handle(r, "import-weddings", "POST /api/imports", a.importWeddings, needs(access.WeddingsWrite),
		"Create and update weddings from a spreadsheet or a calendar", maxBody(weddings.MaxBytes*4/3+1<<20), timeout(importTimeout),
		details("It applies only the cells that have changed since the last import, so it can be repeated. It changes nothing while the report has mistakes or open questions."))
	handle(r, "export-weddings", "GET /api/weddings.csv", a.exportWeddings, needs(access.WeddingsRead),
		"Export all weddings and their suppliers as CSV", timeout(importTimeout), produces("text/csv"), details("Importing the file changes nothing."+plannersOnlyDoc))
}

// Import reads a file of weddings (import-weddings).
func (l Local) Import(ctx context.Context, in Import) (*ImportReport, error) {
	return bodyOf(run(ctx, l, "import-weddings", func(ctx context.Context) (*body[*ImportReport], error) {
		return l.api.importWeddings(ctx, &body[Import]{in})
	}))
}

// importer carries out one import.
type importer struct {
	*API
	Import
	report   *ImportReport
	planner  bool // see access.Caller.Plans
	agency   string
	recalled bool            // all remembered choices are applied
	choices  registry.Layout // the request's, and the remembered ones that are applied
	known    knownSuppliers
	export   bool     // the file is an export, so what it lacks has been removed
	forgiven []string // the mistakes that are left out
}

func (a *API) importWeddings(ctx context.Context, in *body[Import]) (_ *body[*ImportReport], err error) {
	if a.cfg.Weddings == nil {
		return nil, a.checkNewWedding("")
	}
	report := &ImportReport{}
	im := &importer{API: a, Import: in.Body, report: report, planner: callerOf(ctx).Plans(), agency: callerOf(ctx).Agency()}
	if err := im.plan(ctx); err != nil || im.DryRun || report.Blocked() {
		return &body[*ImportReport]{report}, err
	}
	defer func() {
		a.audit(ctx, nil, "wedding.import", "", fmt.Sprintf("%d created, %d updated", report.Created, report.Updated), err)
	}()
	if err := eachRow(ctx, report.Weddings, im.apply); err != nil {
		p := *problemOf(err)
		p.Detail += "; some weddings may have been imported, and repeating the import does the rest"
		return nil, &p
	}
	report.DryRun = false
	for _, r := range report.Weddings {
		if r.refusal != "" {
			report.Notes = append(report.Notes, r.refusal)
		}
	}
	if err := im.remember(ctx); err != nil { // the import itself is complete
		report.Notes = append(report.Notes, "your choices could not be remembered: "+problemOf(err).Detail)
	}
	return &body[*ImportReport]{report}, nil
}

// eachRow calls do for several rows at a time until one fails.
func eachRow(ctx context.Context, rows []*ImportedRow, do func(context.Context, *ImportedRow) error) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(importWorkers)
	for _, r := range rows {
		g.Go(func() error {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			return do(ctx, r)
		})
	}
	return g.Wait()
}

// planTable fills in the report for the result of inspect.
func (im *importer) planTable(ctx context.Context, t *weddings.Table, mistakes error) error {
	im.startReport(t, mistakes)
	report := im.report
	if len(report.Mistakes) > 0 {
		im.offerToSkip(len(t.Rows))
		return nil
	}
	shareAddresses(t.Suppliers)
	for _, r := range t.Rows {
		report.Weddings = append(report.Weddings, &ImportedRow{
			Line: r.Line, ID: r.ID, Facts: r.Facts, cells: r.Changes(), suppliers: t.Suppliers[r.Line], addresses: t.CoupleEmails[r.Line], uid: t.UIDs[r.Line],
			kind: im.kindOf(r.ID),
		})
	}
	if len(t.Suppliers) > 0 && im.planner {
		directory, err := Local{im.API, callerOf(ctx)}.Directory(ctx)
		if err != nil {
			return err
		}
		im.known = indexSuppliers(directory)
	}
	if err := im.recognize(ctx); err != nil {
		return err
	}
	if err := eachRow(ctx, report.Weddings, im.compare); err != nil {
		return err
	}
	im.setMistakesAside()
	counts := map[string]*int{ImportCreate: &report.Created, ImportUpdate: &report.Updated, ImportPropose: &report.Unchanged, ImportNone: &report.Unchanged}
	for _, r := range report.Weddings {
		*counts[r.Action]++
		report.Deliveries, report.Proposals = report.Deliveries+r.Deliveries, report.Proposals+min(len(r.Proposed), 1)
		report.Questions, report.Doubts = append(report.Questions, r.questions...), append(report.Doubts, r.doubts...)
		report.Notes = append(report.Notes, r.notes...)
	}
	return nil
}

// inspect parses the file with some choices.
func (im *importer) inspect(choices registry.Layout) (*weddings.Table, error) {
	answers := maps.Collect(maps.All(choices.Answers))
	maps.Copy(answers, im.Answers)
	options := weddings.Options{
		Dates: choices.Dates, Encoding: im.Encoding, Sheet: im.Sheet, Columns: choices.Fields, TimeZone: cmp.Or(im.TimeZone, im.SettingsOf(im.agency).TimeZone),
		IDFrom: im.IDFrom, Preview: im.Checked, WithoutIDs: true, Basic: im.Basic, Exact: im.Exact,
		Answers: answers, Skip: im.Skip, Lenient: im.skipsMistakes(), Year: im.cfg.Now().Year(),
	}
	return weddings.Inspect(im.File, options)
}

// startReport replaces the report by one with the result of inspect.
func (im *importer) startReport(t *weddings.Table, err error) {
	*im.report = ImportReport{DryRun: true, Weddings: []*ImportedRow{}}
	for _, c := range t.Columns {
		if c.Title != "" {
			im.report.Columns = append(im.report.Columns, ImportColumn(c))
		}
	}
	if im.report.Notes, im.report.Doubts = t.Notes, t.Doubts; t.AssumedEncoding {
		im.report.Doubts = append(im.report.Doubts, "check the letters with accents, because the file's encoding is assumed")
	}
	for _, q := range t.Questions {
		choices := lists.Map(q.Choices, func(c weddings.Choice) ImportChoice { return ImportChoice(c) })
		im.report.Questions = append(im.report.Questions, ImportQuestion{ID: q.ID, Text: q.Text, Details: q.Details, Choices: choices, Answer: q.Answer, Later: q.Later})
	}
	for _, s := range t.Skipped {
		im.report.Skipped = append(im.report.Skipped, ImportSkipped(s))
	}
	im.export, im.forgiven = t.Export, lists.Map(t.Forgiven, error.Error)
	im.choices.Answers = t.Settled
	if err != nil {
		im.report.Mistakes = strings.Split(err.Error(), "\n")
	}
}
