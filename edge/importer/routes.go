package importer

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/input/table"
	"github.com/wedsync/wedsync/edge/op"
)

const importTimeout = 30 * time.Minute

func (svc *Service) declareImports(r op.Router) {
	svc.Weddings = op.Add(r, "import-weddings", "POST /api/imports", svc.importWeddings, op.Needs(access.WeddingsWrite),
		"Create and update weddings from a spreadsheet or a calendar", op.MaxBody(table.MaxBytes*4/3+1<<20), op.Timeout(importTimeout),
		op.Details("It applies only the cells that have changed since the last import, so it can be repeated. It changes nothing while the report has mistakes or open questions."))
	svc.Export = op.AddRaw(r, "export-weddings", "GET /api/weddings.csv", svc.exportWeddings, op.Needs(access.WeddingsRead),
		"Export all weddings and their suppliers as CSV", op.Timeout(importTimeout), op.Produces("text/csv"), op.Details("Importing the file changes nothing."+op.PlannersOnlyDoc))
}

func (svc *Service) declareContactImport(r op.Router) {
	svc.Contacts = op.Add(r, "import-contacts", "POST /api/imports/contacts", svc.importContacts, op.Needs(access.ContactsRead, access.ContactsWrite),
		"Create and complete contacts from a spreadsheet or vCards", op.MaxBody(table.MaxBytes*4/3+1<<20), op.Timeout(importTimeout),
		op.Details("An existing contact only gains the values that it lacks, so the import can be repeated. It changes nothing while the report has mistakes."))
}

func (svc *Service) importWeddings(ctx context.Context, in *op.Body[Import]) (*ImportReport, error) {
	if err := op.RequirePlanner(ctx, "an import in steps names each supplier's messages"); err != nil && in.Body.Step != "" {
		return nil, err
	}
	return importWeddings(priority.NewContext(ctx, priority.Bulk), svc.envOf(ctx), in.Body)
}

func (svc *Service) importContacts(ctx context.Context, in *op.Body[ContactImport]) (*ContactImportReport, error) {
	return importContacts(priority.NewContext(ctx, priority.Bulk), svc.envOf(ctx), in.Body)
}
