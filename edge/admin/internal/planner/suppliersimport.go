package planner

import (
	"io"
	"net/http"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/importer"
	"github.com/wedsync/wedsync/edge/input/table"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

func mayImportSuppliers(v *site.Visit) bool {
	return v.Caller().Plans() && v.May(access.ContactsRead) && v.May(access.ContactsWrite)
}

// routeSupplierImport adds the page for a list of suppliers. Like the one for weddings, it gets the file again with each correction.
func (h *Handler) routeSupplierImport(s *site.Router) {
	s.Page(site.Page{Path: site.ImportSuppliersPath, Under: site.SuppliersPath, Scope: access.ContactsWrite, Planners: true, Show: func(*site.Visit) (site.Screen, error) {
		return site.Screen{Title: "Import suppliers", Body: supplierImportBody()}, nil
	}})
	s.Endpoint("POST "+site.ImportSuppliersPath, func(w http.ResponseWriter, v *site.Visit) {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Time{}) // the import has its own timeout
		s.Answer(w, v, site.ForPlanners(h.importSuppliers))
	})
}

func (*Handler) importSuppliers(v *site.Visit) (templ.Component, error) {
	f, err := readImportForm(v)
	if err != nil {
		return nil, err
	}
	report, err := v.Imports.Contacts(v.Context(), op.BodyOf(importer.ContactImport{
		File: f.file, Encoding: f.encoding, Sheet: f.sheet, Columns: f.columns, Skip: f.skip,
		Review: true, SkipMistakes: true, DryRun: f.action == "",
	}))
	return supplierImportResult(&report, f), err
}

// uploadedFile parses a form, and returns the contents of its field "file".
func uploadedFile(v *site.Visit) ([]byte, error) {
	if err := v.ParseMultipartForm(table.MaxBytes + site.MaxForm); err != nil { // it stays in memory
		return nil, site.FormProblem(err)
	}
	file, _, err := v.FormFile("file")
	if err != nil {
		return nil, site.WrongField(problem.FieldInvalid, "file", "choose a file first")
	}
	defer func() { _ = file.Close() }()
	contents, err := io.ReadAll(file)
	if err != nil {
		return nil, site.FormProblem(err)
	}
	return contents, nil
}

// supplierFields returns the choices for a column.
func supplierFields() []site.Pair {
	return []site.Pair{
		{Label: "Not imported", Value: ""},
		{Label: "Company", Value: "company"},
		{Label: "Name", Value: "name"},
		{Label: "First name", Value: "firstName"},
		{Label: "Last name", Value: "lastName"},
		{Label: "Role", Value: "role"},
		{Label: "Email", Value: "email"},
		{Label: "Mobile number", Value: "mobile"},
		{Label: "Language", Value: "language"},
		{Label: "Preferred method", Value: "prefers"},
		{Label: "Your number for the supplier", Value: "id"},
	}
}

func contactLines(all []importer.ImportedContact) []int {
	return lists.Map(all, func(c importer.ImportedContact) int { return c.Line })
}
