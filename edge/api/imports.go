package api

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/importer"
	"github.com/wedsync/wedsync/edge/input/weddings"
)

// ContactImport is a list of suppliers, with what is needed to read it.
type ContactImport = importer.ContactImport

// ContactImportReport is what an import of suppliers has done, or would do.
type ContactImportReport = importer.ContactImportReport

// ImportedContact is a supplier's contact after the import.
type ImportedContact = importer.ImportedContact

// ImportedRow is a wedding in a file, and what importing it does.
type ImportedRow = importer.ImportedRow

// ImportChange is a value in the wedding and in the file.
type ImportChange = importer.ImportChange

// Import is a file of weddings, with what is needed to read it.
type Import = importer.Import

// ImportReport is what an import has done, or would do.
type ImportReport = importer.ImportReport

// ImportSkipped is a wedding in the file that is not imported.
type ImportSkipped = importer.ImportSkipped

// ImportColumn says how a column was understood.
type ImportColumn = importer.ImportColumn

// ImportQuestion is something that only the planner can decide.
type ImportQuestion = importer.ImportQuestion

// ImportChoice is an answer to an [ImportQuestion].
type ImportChoice = importer.ImportChoice

// What an import does with a row.
const (
	ImportCreate  = importer.ImportCreate
	ImportUpdate  = importer.ImportUpdate
	ImportPropose = importer.ImportPropose // all of its new values are for facts that another source owns
	ImportNone    = importer.ImportNone
)

// ImportedValue formats the value of an [ImportChange] for a person.
func ImportedValue(field, value string) string { return importer.ImportedValue(field, value) }

const importTimeout = 30 * time.Minute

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

func (a *API) routeContactImport(r router) {
	handle(r, "import-contacts", "POST /api/imports/contacts", a.importContacts, needs(access.ContactsRead, access.ContactsWrite),
		"Create and complete contacts from a spreadsheet or vCards", maxBody(weddings.MaxBytes*4/3+1<<20), timeout(importTimeout),
		details("An existing contact only gains the values that it lacks, so the import can be repeated. It changes nothing while the report has mistakes."))
}

// ImportContacts reads a list of suppliers (import-contacts).
func (l Local) ImportContacts(ctx context.Context, in ContactImport) (*ContactImportReport, error) {
	return bodyOf(call(ctx, l, "import-contacts", l.api.importContacts, &body[ContactImport]{in}))
}

func (a *API) importWeddings(ctx context.Context, in *body[Import]) (*body[*ImportReport], error) {
	if a.cfg.Weddings == nil {
		return nil, a.checkNewWedding("")
	}
	if err := requirePlanner(ctx, "an import in steps names each supplier's messages"); err != nil && in.Body.Step != "" {
		return nil, err
	}
	report, err := importer.Weddings(priority.NewContext(ctx, priority.Bulk), a.importEnv(ctx), in.Body)
	return &body[*ImportReport]{report}, err
}

func (a *API) importContacts(ctx context.Context, in *body[ContactImport]) (*body[*ContactImportReport], error) {
	report, err := importer.Contacts(priority.NewContext(ctx, priority.Bulk), a.importEnv(ctx), in.Body)
	return &body[*ContactImportReport]{report}, err
}
