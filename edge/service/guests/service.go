// Package guests has the portal's links, and what suppliers and couples do in the portal.
package guests

import (
	"context"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/directory"
	"github.com/wedsync/wedsync/edge/service/integrations"
	"github.com/wedsync/wedsync/edge/service/settings"
)

// Config holds the service's dependencies.
type Config struct {
	Sessions      *access.Sessions
	Calendars     Calendars
	Registry      *registry.Registry
	Contacts      *contacts.Service
	Weddings      *weddings.Client
	Directory     *directory.Service
	Settings      *settings.Service
	Integrations  *integrations.Service
	Engine        Engine
	Audit         *op.Audit
	Now           func() time.Time
	Logger        zerolog.Logger
	OwnerChannels []string // the default patterns of an owner's channels
}

// Engine is implemented by *actors.System.
type Engine interface {
	Tell(ctx context.Context, entry *registry.Entry, ev event.Event) (event.Attempt, error)
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	CreateLink op.Func[PortalLinkInput, PortalLink]
	EndVisits  op.Func[op.Body[EndPortalInputBody], EndedPortal]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declarePortal(set.Under("portal"))
	return svc
}
