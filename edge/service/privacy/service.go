// Package privacy exports and erases the data of a couple, a person or an agency, in every store.
package privacy

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/integrations"
	"github.com/wedsync/wedsync/edge/service/keys"
	"github.com/wedsync/wedsync/edge/service/mappings"
	"github.com/wedsync/wedsync/edge/service/settings"
)

// Config holds the service's dependencies.
type Config struct {
	Weddings     *weddings.Client
	Registry     *registry.Registry
	Contacts     *contacts.Service
	Keyring      *access.Keyring
	Sessions     *access.Sessions
	Calendars    Calendars
	Engine       Engine
	Analytics    func() Analytics // returns nil while there is no store
	Responses    Responses
	Settings     *settings.Service
	Integrations *integrations.Service
	Mappings     *mappings.Service
	Keys         *keys.Service
	Audit        *op.Audit
	Now          func() time.Time
}

// Engine is implemented by *actors.System.
type Engine interface {
	Erase(ctx context.Context, what erasure.Erase) (removed, left eraser.Erased, err error)
}

// Analytics is implemented by *analytics.Store.
type Analytics interface {
	Identified(ctx context.Context, who *event.DataSubject) (rows uint64, err error)
	Erase(ctx context.Context, who *event.DataSubject) (rows, left uint64, err error)
	DataOf(ctx context.Context, who *event.DataSubject, found func(kind string, row []byte)) error
	EraseAgency(ctx context.Context, agency string) error
	RefreshWeddings(ctx context.Context) error
	RecopyWeddings(ctx context.Context, changes analytics.WeddingChanges) error
}

// Calendars searches the portal's stores. Its methods call found for each item that mentions the subject, and return their number.
// If remove is true, they also delete those items.
type Calendars interface {
	// Find searches the entries of calendars.
	Find(ctx context.Context, who *event.DataSubject, remove bool, found func([]byte)) (count int, err error)
	// FindAccess searches calendar URLs, lists of channels and verification codes.
	FindAccess(ctx context.Context, who *event.DataSubject, remove bool, found func([]byte)) (count int, err error)
}

// Responses stores the responses to idempotent requests.
type Responses interface {
	Erase(ctx context.Context, who ...*event.DataSubject) error
}

// Service has the operations. It is safe for concurrent use.
type Service struct {
	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareWeddings(set.Under("weddings"))
	svc.declareExport(set.Under("weddings"))
	svc.declareAgencyData(set.Under("agencies"))
	return svc
}
