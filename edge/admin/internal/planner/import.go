package planner

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/importer"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
)

const exportPath = "/admin/weddings.csv"

// routeImport adds the page for spreadsheets. The browser sends the file again with each correction, so the node keeps nothing.
func (h *Handler) routeImport(s *site.Router) {
	s.Page(site.Page{Path: site.ImportPath, Under: site.WeddingsPath, Scope: access.WeddingsWrite, Planners: true, Show: func(v *site.Visit) (site.Screen, error) {
		setup, err := v.Settings.Get(v.Context(), op.None{})
		return site.Screen{Title: "Import a spreadsheet", Body: importBody(setup.TimeZone)}, err
	}})
	s.Endpoint("POST "+site.ImportPath, func(w http.ResponseWriter, v *site.Visit) {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Time{}) // the import has its own timeout
		s.Answer(w, v, site.ForPlanners(h.importFile))
	})
	s.Endpoint("GET "+exportPath, func(w http.ResponseWriter, v *site.Visit) {
		text, err := v.Imports.Export(v.Context(), op.None{})
		if err != nil {
			v.Server.Fail(w, v, err)
			return
		}
		w.Header().Set("Content-Type", "text/csv; charset=utf-8")
		w.Header().Set("Content-Disposition", `attachment; filename="weddings.csv"`)
		_, _ = w.Write(text.Body)
	})
}

func (*Handler) importFile(v *site.Visit) (templ.Component, error) {
	f, err := readImportForm(v)
	if err != nil {
		return nil, err
	}
	in := importer.Import{
		File: f.file, Encoding: f.encoding, Sheet: f.sheet, Columns: f.columns, Answers: f.answers, Skip: f.skip, Step: "store", DryRun: f.action == "",
		TimeZone: v.PostFormValue("timeZone"), Dates: v.PostFormValue("dates"), Checked: true,
	}
	if f.action == sendDetails {
		in.Step = sendDetails
	}
	report, err := v.Imports.Weddings(v.Context(), op.BodyOf(in))
	return importResult(&report, f), err
}

// sendDetails is the second step of an import.
const sendDetails = "send"

// importedRow is a row of the file. It has either a wedding or a reason.
type importedRow struct {
	line     int
	name     string
	wedding  *importer.ImportedRow
	reason   string
	notes    []string
	question string // the ID of the question that ticking the row answers
}

// importedRows returns the rows that change something or are left out, in the order of the file, and the notes about no such row.
func importedRows(r *importer.ImportReport) (all []importedRow, notes []string) {
	for _, w := range r.Weddings {
		if len(w.Changes)+len(w.Kept)+len(w.Messages) > 0 {
			all = append(all, importedRow{line: w.Line, name: cmp.Or(w.Couple, w.ID), wedding: w})
		}
	}
	doubted := map[string]string{}
	for _, q := range r.Questions {
		if line, ok := lineAskedAbout(q); ok && q.Answer != facts.Planned {
			doubted[line] = q.ID
		}
	}
	for _, s := range r.Skipped {
		all = append(all, importedRow{line: s.Line, name: cmp.Or(s.Couple, "No name"), reason: s.Reason, question: doubted[strconv.Itoa(s.Line)]})
	}
	slices.SortFunc(all, func(a, b importedRow) int { return cmp.Compare(a.line, b.line) })
	shown := map[string]*importedRow{}
	for i := range min(len(all), importedShown) {
		shown[fmt.Sprint("line ", all[i].line)] = &all[i]
	}
	for _, note := range slices.Concat(r.Doubts, r.Notes) {
		if line, text, _ := strings.Cut(note, ": "); shown[line] != nil {
			shown[line].notes = append(shown[line].notes, text)
		} else {
			notes = append(notes, note)
		}
	}
	return all, notes
}

func tickedLines(rows []importedRow) (lines []int) {
	for _, row := range rows {
		if row.wedding != nil {
			lines = append(lines, row.line)
		}
	}
	return lines
}

// ticksShown limits the ticks for who is asked, because a form has at most 1,000 parts. Later rows follow the suggestions.
const ticksShown = 400

// offeredTicks returns the suggestion for each tick that the page offers, by its ID.
func offeredTicks(rows []importedRow) map[string]bool {
	suggested := map[string]bool{}
	for _, row := range rows {
		if row.wedding == nil || len(suggested)+len(row.wedding.Asks) > ticksShown {
			continue
		}
		for _, ask := range row.wedding.Asks {
			suggested[ask.ID] = ask.Suggested
		}
	}
	return suggested
}

// lineAskedAbout returns the line of a question that the row's tick answers.
func lineAskedAbout(q importer.ImportQuestion) (line string, ok bool) {
	line, ok = strings.CutSuffix(q.ID, ".booked")
	_, err := strconv.Atoi(line)
	return line, ok && err == nil
}

func answerChoices(q importer.ImportQuestion) []site.Pair {
	return lists.Map(q.Choices, func(c importer.ImportChoice) site.Pair { return site.Pair{Label: c.Label, Value: c.Value} })
}

// countUnsent returns the messages of the second step, and the weddings whose changes wait for it.
func countUnsent(r *importer.ImportReport) (messages, deferred int) {
	for _, w := range r.Weddings {
		messages += len(w.Messages)
		if w.Deferred {
			deferred++
		}
	}
	return messages, deferred
}

// weddingFields returns the choices for a column.
func weddingFields() []site.Pair {
	return []site.Pair{
		{Label: "Not imported", Value: ""},
		{Label: "Couple", Value: "couple"},
		{Label: "First partner", Value: "partner1"},
		{Label: "Second partner", Value: "partner2"},
		{Label: "Couple’s email", Value: "coupleEmail"},
		{Label: "Date", Value: "date"},
		{Label: "New date, if it has moved", Value: "newDate"},
		{Label: "Ceremony", Value: "start"},
		{Label: "Ends", Value: "end"},
		{Label: "Time zone", Value: "timeZone"},
		{Label: "Venue", Value: "place"},
		{Label: "Venue’s address", Value: "address"},
		{Label: "Room", Value: "room"},
		{Label: "Guests", Value: "guestCount"},
		{Label: "Capacity", Value: "capacity"},
		{Label: "Wedding’s status", Value: "status"},
		{Label: "Yes if it takes place", Value: "booked"},
		{Label: "Yes if it is cancelled", Value: "cancelled"},
		{Label: "Yes if it is postponed", Value: "postponed"},
		{Label: "Kind of event", Value: "eventType"},
		{Label: "Good to know", Value: "advice"},
		{Label: "Several details in each cell", Value: "details"},
		{Label: "Whose email the row has", Value: "person"},
		{Label: "Your number for the wedding", Value: "id"},
		{Label: "Supplier’s name", Value: "supplier"},
		{Label: "Supplier’s role", Value: "supplierRole"},
		{Label: "Supplier’s email", Value: "supplierEmail"},
		{Label: "Supplier’s phone", Value: "supplierPhone"},
		{Label: "Supplier’s status", Value: "supplierStatus"},
	}
}

// importedLines returns a row's changes in words.
func importedLines(changes []importer.ImportChange) (all []deliveredValue) {
	for _, c := range changes {
		label := factLabel(c.Field)
		if c.Field == "coupleEmail" {
			label = "Couple’s email"
		}
		all = append(all, deliveredValue{label: label, value: importer.ImportedValue(c.Field, c.Old), now: importer.ImportedValue(c.Field, c.New)})
	}
	return all
}
