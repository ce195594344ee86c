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
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/directory"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/edge/service/settings"
	"github.com/wedsync/wedsync/edge/service/suppliers"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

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
	Contacts op.Func[op.Body[ContactImport], ContactImportReport]
	Export   op.Func[op.None, CSV]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareImports(set.Under("weddings"))
	svc.declareContactImport(set.Under("contacts"))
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

// settings returns those of the caller's agency, or of the installation.
func (e env) settings() registry.Settings { return e.Settings.Of(e.Caller.Agency()) }

// layouts returns the choices that earlier imports have stored.
func (e env) layouts() []registry.Layout { return e.Settings.Stored(e.Caller.Agency()).Layouts }

// entry returns nil if the caller sees no such wedding.
func (e env) entry(id string) *wedding.Entry { return visible.LookupWedding(e.Weddings, e.Caller, id) }
