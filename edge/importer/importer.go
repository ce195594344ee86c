package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/input/weddings"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
)

const (
	importWorkers  = 8
	importMistakes = 20 // reported at a time
	layoutsKept    = 20
	answersKept    = 50 // for each layout
)

// importer carries out one import.
type importer struct {
	env
	Import
	report          *ImportReport
	planner         bool            // see access.Caller.Plans
	recalled        bool            // all remembered choices are applied
	choices         registry.Layout // the request's, and the remembered ones that are applied
	titles          []string        // see titlesOf
	unticked        []string        // see untickedKey
	known           knownSuppliers
	export          bool     // the file is an export, so what it lacks has been removed
	skippedMistakes []string // the mistakes that are left out
}

// importWeddings imports a file of weddings. It changes nothing in a dry run, or while the report is blocked.
func (svc *Service) importWeddings(ctx context.Context, in *op.Body[Import]) (_ *ImportReport, err error) {
	if err := op.RequirePlanner(ctx, "an import in steps names each supplier's messages"); err != nil && in.Body.Step != "" {
		return nil, err
	}
	ctx = priority.NewContext(ctx, priority.Bulk)
	report := &ImportReport{}
	im := &importer{env: svc.envOf(ctx), Import: in.Body, report: report, planner: op.CallerOf(ctx).Plans()}
	if err := im.preview(ctx); err != nil || im.DryRun || report.Blocked() {
		return report, err
	}
	defer func() {
		im.Audit.Record(ctx, nil, "wedding.import", "", fmt.Sprintf("%d created, %d updated", report.Created, report.Updated), err)
	}()
	if err := eachRow(ctx, report.Weddings, im.apply); err != nil {
		p := *op.ProblemOf(err)
		p.Detail += "; some weddings may have been imported, and repeating the import does the rest"
		return nil, &p
	}
	report.DryRun = false
	if im.Step != "" { // the person has read them
		report.Notes = nil
	}
	for _, r := range report.Weddings {
		report.Notes = append(report.Notes, r.refusals...)
	}
	if err := im.remember(ctx); err != nil { // the import itself is complete
		report.Notes = append(report.Notes, "your choices could not be remembered: "+op.ProblemOf(err).Detail)
	}
	return report, nil
}

// eachRow calls do for several rows at a time until one fails.
func eachRow[R any](ctx context.Context, rows []R, do func(context.Context, R) error) error {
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

// previewTable fills in the report for the result of inspect.
func (im *importer) previewTable(ctx context.Context, t *weddings.Table, mistakes error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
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
			hasID: r.ID != "", kind: im.kindOf(r.ID),
		})
	}
	if len(t.Suppliers) > 0 && im.planner {
		directory, err := im.Suppliers.All(ctx)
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
func (im *importer) inspect(ctx context.Context, choices registry.Layout) (*weddings.Table, error) {
	answers := maps.Collect(maps.All(choices.Answers))
	maps.Copy(answers, im.Answers)
	options := weddings.Options{
		Dates: choices.Dates, Encoding: im.Encoding, Sheet: im.Sheet, Columns: choices.Fields, TimeZone: cmp.Or(im.TimeZone, im.Settings.OfCaller(ctx).TimeZone),
		IDFrom: im.IDFrom, WithoutIDs: true, Basic: im.Basic, Exact: im.Exact,
		Answers: answers, Skip: im.Skip, Lenient: im.skipsMistakes(), Year: im.Now().Year(),
		Review: im.Step != "", Stored: im.isStored, Done: ctx.Done(),
	}
	t, mistakes := weddings.Inspect(im.File, options)
	if lines, questions := im.stillUnticked(t); len(lines) > 0 {
		options.Skip = slices.Concat(im.Skip, lines)
		t, mistakes = weddings.Inspect(im.File, options)
		t.Questions = append(t.Questions, questions...)
	}
	return t, mistakes
}

// startReport replaces the report by one with the result of inspect.
func (im *importer) startReport(t *weddings.Table, err error) {
	*im.report = ImportReport{DryRun: true, Weddings: []*ImportedRow{}}
	im.titles = titlesOf(t)
	im.report.Columns = columnsOf(&t.Layout)
	if im.Step != "" {
		t.Layout.Confirmed = im.choices.Answers[confirmation] == signature(&t.Layout)
		t.Settled[confirmation] = signature(&t.Layout)
		im.report.Layout = &t.Layout
	}
	im.report.Notes, im.report.Doubts = t.Notes, t.Doubts
	for _, q := range t.Questions {
		if im.Step != "" && isShownInLayout(q) {
			continue
		}
		choices := lists.Map(q.Choices, func(c weddings.Choice) ImportChoice { return ImportChoice(c) })
		im.report.Questions = append(im.report.Questions, ImportQuestion{ID: q.ID, Text: q.Text, Details: q.Details, Choices: choices, Answer: q.Answer, Later: q.Later})
	}
	for _, s := range t.Skipped {
		im.report.Skipped = append(im.report.Skipped, ImportSkipped(s))
	}
	im.export, im.skippedMistakes = t.Export, lists.Map(t.Forgiven, error.Error)
	im.choices.Answers = t.Settled
	if err != nil {
		im.report.Mistakes = strings.Split(err.Error(), "\n")
	}
}
