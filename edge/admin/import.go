package admin

import (
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/input/weddings"
	"github.com/wedsync/wedsync/edge/problem"
)

const (
	importPath = "/admin/import"
	exportPath = "/admin/weddings.csv"
)

// routeImport adds the page for spreadsheets. The browser sends the file again with each correction, so the node keeps nothing.
func (a *Admin) routeImport(s *site) {
	s.page(page{path: importPath, under: weddingsPath, scope: access.WeddingsWrite, planners: true, show: func(v *visit) (screen, error) {
		setup, err := v.Setup(v.Context())
		return screen{title: "Import a spreadsheet", body: importBody(setup.TimeZone)}, err
	}})
	s.endpoint("POST "+importPath, func(w http.ResponseWriter, v *visit) {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Time{}) // the import has its own timeout
		s.answer(w, v, forPlanners(a.importFile))
	})
	s.endpoint("GET "+exportPath, func(w http.ResponseWriter, v *visit) {
		text, err := v.ExportWeddings(v.Context())
		if err != nil {
			a.fail(w, v, err)
			return
		}
		w.Header().Set("Content-Type", "text/csv; charset=utf-8")
		w.Header().Set("Content-Disposition", `attachment; filename="weddings.csv"`)
		_, _ = w.Write(text)
	})
}

func (*Admin) importFile(v *visit) (templ.Component, error) {
	if err := v.ParseMultipartForm(weddings.MaxBytes + maxForm); err != nil { // it stays in memory
		return nil, formProblem(err)
	}
	file, _, err := v.FormFile("file")
	if err != nil {
		return nil, wrongField(problem.FieldInvalid, "file", "choose a file first")
	}
	defer func() { _ = file.Close() }()
	in := api.Import{
		TimeZone: v.PostFormValue("timeZone"), Dates: v.PostFormValue("dates"), Sheet: v.PostFormValue("sheet"), Checked: true,
		DryRun: v.PostFormValue("import") == "", Columns: map[string]string{}, Answers: map[string]string{},
	}
	for name := range v.PostForm {
		value := v.PostFormValue(name)
		if title, ok := strings.CutPrefix(name, "column."); ok && value != understood {
			in.Columns[title] = value
		} else if id, ok := strings.CutPrefix(name, "answer."); ok {
			in.Answers[id] = value
		}
	}
	if in.File, err = io.ReadAll(file); err != nil {
		return nil, formProblem(err)
	}
	report, err := v.Import(v.Context(), in)
	return importResult(report, in.Columns), err
}

// understood is the value of a column's input while the planner has not corrected it.
const understood = "auto"

// columnChoices returns the choices for a column, with its current field as understood unless the planner has chosen it.
func columnChoices(c api.ImportColumn, chosen bool) []pair {
	all := []pair{
		{"Not imported", ""},
		{"Couple", "couple"},
		{"First partner", "partner1"},
		{"Second partner", "partner2"},
		{"Date", "date"},
		{"Ceremony", "start"},
		{"Ends", "end"},
		{"Time zone", "timeZone"},
		{"Venue", "place"},
		{"Room", "room"},
		{"Guests", "guestCount"},
		{"Capacity", "capacity"},
		{"Wedding’s status", "status"},
		{"Your number for the wedding", "id"},
		{"Supplier’s name", "supplier"},
		{"Supplier’s role", "supplierRole"},
		{"Supplier’s email", "supplierEmail"},
		{"Supplier’s phone", "supplierPhone"},
		{"Supplier’s status", "supplierStatus"},
	}
	for i := range all {
		if all[i].value == c.Field {
			if !chosen {
				all[i].value = understood
			}
			return all
		}
	}
	return append(all, pair{"Part of the couple’s names", understood})
}

// importedLines returns a row's changes in words.
func importedLines(changes []api.ImportChange) (all []heldValue) {
	for _, c := range changes {
		all = append(all, heldValue{label: factLabel(c.Field), value: api.ImportedValue(c.Field, c.Old), now: api.ImportedValue(c.Field, c.New)})
	}
	return all
}
