// Package suppliers finds the suppliers of all weddings, for the pages and the importer. None of its operations has a route.
package suppliers

import (
	"time"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/directory"
	"github.com/wedsync/wedsync/edge/service/settings"
	"github.com/wedsync/wedsync/edge/service/suppliers/roster"
)

// Config holds the service's dependencies.
type Config struct {
	Weddings  *weddings.Client
	Registry  *registry.Registry
	Contacts  *contacts.Service
	Directory *directory.Service
	Settings  *settings.Service
	Audit     *op.Audit
	Now       func() time.Time
}

// Service has the operations. It is safe for concurrent use.
type Service struct {
	cfg     Config
	details roster.Cache
}

// New returns the service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }
