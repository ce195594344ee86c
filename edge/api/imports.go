package api

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/importer"
	"github.com/wedsync/wedsync/edge/input/table"
)

const importTimeout = 30 * time.Minute

func (a *API) routeImports(r router) {
	handle(r, "import-weddings", "POST /api/imports", a.importWeddings, needs(access.WeddingsWrite),
		"Create and update weddings from a spreadsheet or a calendar", maxBody(table.MaxBytes*4/3+1<<20), timeout(importTimeout),
		details("It applies only the cells that have changed since the last import, so it can be repeated. It changes nothing while the report has mistakes or open questions."))
	handle(r, "export-weddings", "GET /api/weddings.csv", a.exportWeddings, needs(access.WeddingsRead),
		"Export all weddings and their suppliers as CSV", timeout(importTimeout), produces("text/csv"), details("Importing the file changes nothing."+plannersOnlyDoc))
}

// Import reads a file of weddings (import-weddings).
func (l Local) Import(ctx context.Context, in importer.Import) (*importer.ImportReport, error) {
	return bodyOf(run(ctx, l, "import-weddings", func(ctx context.Context) (*body[*importer.ImportReport], error) {
		return l.api.importWeddings(ctx, &body[importer.Import]{in})
	}))
}

func (a *API) routeContactImport(r router) {
	handle(r, "import-contacts", "POST /api/imports/contacts", a.importContacts, needs(access.ContactsRead, access.ContactsWrite),
		"Create and complete contacts from a spreadsheet or vCards", maxBody(table.MaxBytes*4/3+1<<20), timeout(importTimeout),
		details("An existing contact only gains the values that it lacks, so the import can be repeated. It changes nothing while the report has mistakes."))
}

// ImportContacts reads a list of suppliers (import-contacts).
func (l Local) ImportContacts(ctx context.Context, in importer.ContactImport) (*importer.ContactImportReport, error) {
	return bodyOf(call(ctx, l, "import-contacts", l.api.importContacts, &body[importer.ContactImport]{in}))
}

func (a *API) importWeddings(ctx context.Context, in *body[importer.Import]) (*body[*importer.ImportReport], error) {
	if a.cfg.Weddings == nil {
		return nil, a.checkNewWedding("")
	}
	if err := requirePlanner(ctx, "an import in steps names each supplier's messages"); err != nil && in.Body.Step != "" {
		return nil, err
	}
	report, err := importer.Weddings(priority.NewContext(ctx, priority.Bulk), a.importEnv(ctx), in.Body)
	return &body[*importer.ImportReport]{report}, err
}

func (a *API) importContacts(ctx context.Context, in *body[importer.ContactImport]) (*body[*importer.ContactImportReport], error) {
	report, err := importer.Contacts(priority.NewContext(ctx, priority.Bulk), a.importEnv(ctx), in.Body)
	return &body[*importer.ContactImportReport]{report}, err
}
