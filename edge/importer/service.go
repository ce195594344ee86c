// Package importer creates and updates weddings and contacts from a planner's files.
//
// An import first compares each row with what is stored, and reports the differences, mistakes and questions. It then applies
// the rows with a few goroutines, which end before it returns. Repeating an interrupted import completes it.
//
// The names of the request and report types are those of the OpenAPI schemas.
package importer

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	stored "github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/input/table"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/directory"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/edge/service/settings"
	"github.com/wedsync/wedsync/edge/service/suppliers"
	"github.com/wedsync/wedsync/edge/service/visible"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

const importTimeout = 30 * time.Minute

// Config holds the service's dependencies.
type Config struct {
	Weddings *stored.Client
	Contacts *contacts.Service
	Registry *registry.Registry
	Audit    *op.Audit
	Now      func() time.Time

	// An import calls these as its own caller, so it can do only what that caller could do by hand.
	Facts        *weddings.Service
	Participants *participants.Service
	Suppliers    *suppliers.Service
	Directory    *directory.Service
	Settings     *settings.Service
}

// Service has the imports, and the export that they can read. It is safe for concurrent use.
type Service struct {
	Weddings op.Func[op.Body[Import], ImportReport]
	Export   op.Func[op.None, CSV]
	Contacts op.Func[op.Body[ContactImport], ContactImportReport]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	r := set.Under("weddings")
	svc.Weddings = op.Add(r, "import-weddings", "POST /api/imports", svc.importWeddings, op.Needs(access.WeddingsWrite),
		"Create and update weddings from a spreadsheet or a calendar", op.MaxBody(table.MaxBytes*4/3+1<<20), op.Timeout(importTimeout),
		op.Details("It applies only the cells that have changed since the last import, so it can be repeated. It changes nothing while the report has mistakes or open questions."))
	svc.Export = op.AddRaw(r, "export-weddings", "GET /api/weddings.csv", svc.exportWeddings, op.Needs(access.WeddingsRead),
		"Export all weddings and their suppliers as CSV", op.Timeout(importTimeout), op.Produces("text/csv"), op.Details("Importing the file changes nothing."+op.PlannersOnlyDoc))

	r = set.Under("contacts")
	svc.Contacts = op.Add(r, "import-contacts", "POST /api/imports/contacts", svc.importContacts, op.Needs(access.ContactsRead, access.ContactsWrite),
		"Create and complete contacts from a spreadsheet or vCards", op.MaxBody(table.MaxBytes*4/3+1<<20), op.Timeout(importTimeout),
		op.Details("An existing contact only gains the values that it lacks, so the import can be repeated. It changes nothing while the report has mistakes."))
	return svc
}

// env is what an import uses on behalf of one caller.
type env struct {
	Config
	Caller *access.Caller
	Editor contacts.Editor // the caller, for Contacts
}

func (svc *Service) envOf(ctx context.Context) env {
	return env{svc.cfg, op.CallerOf(ctx).Caller, svc.cfg.Directory.Editor(ctx, "")}
}

// layouts returns the choices that earlier imports have stored.
func (e env) layouts() []registry.Layout { return e.Settings.Stored(e.Caller.Agency()).Layouts }

// entry returns nil if the caller sees no such wedding.
func (e env) entry(id string) *wedding.Entry { return visible.LookupWedding(e.Weddings, e.Caller, id) }
