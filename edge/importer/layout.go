package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/input/table"
	"github.com/wedsync/wedsync/edge/input/weddings"
	"github.com/wedsync/wedsync/edge/internal/lists"
)

// remembers reports whether the import uses and stores choices for the file's layout.
func (im *importer) remembers() bool { return im.planner && !im.Fresh }

// preview fills in the report. It applies the choices that are remembered for the file's layout. Only the order of dates
// yields to the file, if the file's own dates prove the other one.
func (im *importer) preview(ctx context.Context) error {
	if answer := im.Answers[datesQuestion]; answer == "dmy" || answer == "mdy" {
		im.Dates = cmp.Or(im.Dates, answer)
	}
	im.choices = registry.Layout{Fields: im.Columns, Dates: im.Dates}
	t, mistakes := im.inspect(ctx, im.choices)
	layouts := im.layouts()
	at := slices.IndexFunc(layouts, func(l registry.Layout) bool { return fits(l, titlesOf(t)) })
	if at < 0 || !im.remembers() {
		return im.previewTable(ctx, t, mistakes)
	}
	const applied = "your choices from an earlier import of this layout are applied"
	remembered := layouts[at]
	im.unticked = strings.Fields(remembered.Answers[untickedKey])
	err := im.previewRemembered(ctx, remembered, applied)
	faults := im.faults()
	reviewed := im.Step != "" && len(im.report.Mistakes) == 0 // a person sees the rows that do not fit
	if err != nil || len(faults) == 0 || reviewed || remembered.Dates == "" {
		im.recalled = true
		return err
	}
	unordered := registry.Layout{Fields: remembered.Fields, Answers: remembered.Answers}
	note := "your earlier order of day and month does not fit this file, and is not applied: " + faults[0]
	if err := im.previewRemembered(ctx, unordered, note); err != nil || len(im.faults()) == 0 && !im.asksForOrder() {
		return err
	}
	im.recalled = true // the file itself is at fault
	return im.previewRemembered(ctx, remembered, applied)
}

// datesQuestion asks for the order of day and month.
const datesQuestion = "dates"

func (im *importer) asksForOrder() bool {
	return slices.ContainsFunc(im.report.Questions, func(q ImportQuestion) bool { return q.ID == datesQuestion })
}

// previewRemembered fills in the report with remembered choices, which the request's own override.
func (im *importer) previewRemembered(ctx context.Context, remembered registry.Layout, note string) error {
	im.choices = registry.Layout{Fields: maps.Collect(maps.All(remembered.Fields)), Dates: cmp.Or(im.Dates, remembered.Dates), Answers: remembered.Answers}
	maps.Copy(im.choices.Fields, im.Columns)
	t, mistakes := im.inspect(ctx, im.choices)
	if im.Step == "" {
		t.Notes = append(t.Notes, note)
	}
	for id, answer := range remembered.Answers { // the next file may have the value again
		if _, settled := t.Settled[id]; !settled && id != untickedKey && len(t.Settled) < answersKept {
			t.Settled[id] = answer
		}
	}
	return im.previewTable(ctx, t, mistakes)
}

// titlesOf returns a table's titles up to the last one. An untitled column has "".
func titlesOf(t *weddings.Table) []string {
	titles := lists.Map(t.Columns, func(c table.Column) string { return c.Title })
	for len(titles) > 0 && titles[len(titles)-1] == "" {
		titles = titles[:len(titles)-1]
	}
	return titles
}

func columnsOf(l *table.FileLayout) (all []ImportColumn) {
	for _, c := range l.Columns {
		all = append(all, ImportColumn{Title: cmp.Or(c.Title, c.Key), Field: c.Field})
	}
	return all
}

// fits reports whether a table has all of a layout's corrected titles, and most of the others. A correction by position requires
// the same titles in the same order.
func fits(l registry.Layout, titles []string) bool {
	for key := range l.Fields {
		if !slices.Contains(titles, key) {
			return slices.Equal(l.Titles, titles)
		}
	}
	missing := slices.DeleteFunc(slices.Clone(l.Titles), func(title string) bool { return slices.Contains(titles, title) })
	return 4*len(missing) <= len(l.Titles) && 4*len(titles) <= 6*len(l.Titles)
}

// confirmation is the key of the signature among a layout's answers, once a person has confirmed it.
const confirmation = "confirmed"

// signature changes if a column is added, renamed or moved, or is understood differently. Without titles, it includes the sheet.
func signature(l *table.FileLayout) string {
	parts := []string{l.Sheet}
	for _, c := range l.Columns {
		parts = append(parts, c.Key, c.Field)
		if c.Title != "" {
			parts[0] = ""
		}
	}
	return checksum(strings.Join(parts, "\n"))
}

// isShownInLayout reports whether choosing a column's field answers a question. A field does not say which supplier it is about.
func isShownInLayout(q weddings.Question) bool {
	aboutOwner := slices.ContainsFunc(q.Choices, func(c weddings.Choice) bool { return c.Value == "venue" })
	aboutColumn := strings.HasPrefix(q.ID, "column.") || strings.HasPrefix(q.ID, "which.")
	return q.Answer != "" && aboutColumn && !aboutOwner
}

// remember stores the planner's corrections, unless the titles are too long to be those of a real table.
func (im *importer) remember(ctx context.Context) error {
	layout := im.choices
	layout.Titles = im.titles
	chosen := len(im.Columns)+len(layout.Answers) > 0 || im.Dates != "" || im.recalled
	if !im.remembers() || !chosen || len(strings.Join(layout.Titles, "")) > 2000 {
		return nil
	}
	if len(layout.Answers) > answersKept { // they are free text, and not a column's few values
		maps.DeleteFunc(layout.Answers, func(id, _ string) bool { return id != confirmation })
	}
	if rows := im.untickedAfter(); rows != "" {
		layout.Answers[untickedKey] = rows
	}
	return im.storeLayout(ctx, layout)
}

// storeLayout replaces the layouts that fit the same titles.
func (e env) storeLayout(ctx context.Context, layout registry.Layout) error {
	return e.Registry.Settings.Change(ctx, e.Caller.Agency(), func(s *registry.Stored) error {
		s.Layouts = slices.Insert(slices.DeleteFunc(s.Layouts, func(l registry.Layout) bool { return fits(l, layout.Titles) }), 0, layout)
		s.Layouts = s.Layouts[:min(len(s.Layouts), layoutsKept)]
		return nil
	})
}

const (
	// untickedKey is the key, among a layout's answers, of the checksums of the rows that a person has left out.
	untickedKey  = "unticked"
	untickedKept = 200 // for each layout
)

// rowChecksums identifies each line by its text, so that it can move within the file. Identical lines are numbered.
func rowChecksums(l *table.FileLayout) map[int]string {
	sums, seen := map[int]string{}, map[string]int{}
	for _, line := range slices.Sorted(maps.Keys(l.Lines)) {
		text := l.Lines[line]
		seen[text]++
		sums[line] = checksum(fmt.Sprintf("%d\n%s", seen[text], text))
	}
	return sums
}

// stillUnticked returns the lines that a person left out of an earlier import and has not ticked since. Ticking one answers its question.
func (im *importer) stillUnticked(t *weddings.Table) (lines []int, questions []weddings.Question) {
	if im.Step == "" || len(im.unticked) == 0 {
		return nil, nil
	}
	sums := rowChecksums(&t.Layout)
	for _, r := range t.Rows {
		id := fmt.Sprint(r.Line, ".booked")
		if !slices.Contains(im.unticked, sums[r.Line]) || im.Answers[id] == facts.Planned {
			continue
		}
		lines = append(lines, r.Line)
		questions = append(questions, weddings.Question{
			ID: id, Text: fmt.Sprintf("You left line %d out of an earlier import. Import it now?", r.Line), Answer: "skip",
			Choices: []weddings.Choice{{Value: facts.Planned, Label: "Import it"}, {Value: "skip", Label: "Leave it out"}},
		})
	}
	return lines, questions
}

// untickedAfter returns the value of untickedKey after the import. It keeps the rows of other files with the same layout.
func (im *importer) untickedAfter() string {
	all := slices.Clone(im.unticked)
	if im.Step != "" {
		sums := rowChecksums(im.report.Layout)
		for _, r := range im.report.Weddings {
			all = slices.DeleteFunc(all, func(sum string) bool { return sum == sums[r.Line] })
		}
		for _, s := range im.report.Skipped {
			if slices.Contains(im.Skip, s.Line) && !slices.Contains(all, sums[s.Line]) {
				all = append(all, sums[s.Line])
			}
		}
	}
	return strings.Join(all[max(len(all)-untickedKept, 0):], " ")
}
