package api

import (
	"context"
	"net/http"
	"net/netip"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	stored "github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
	"github.com/wedsync/wedsync/edge/service/channels"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/edge/service/guests"
	"github.com/wedsync/wedsync/edge/service/integrations"
	"github.com/wedsync/wedsync/edge/service/mappings"
	"github.com/wedsync/wedsync/edge/service/nodes"
	"github.com/wedsync/wedsync/edge/service/privacy"
	"github.com/wedsync/wedsync/edge/service/reports"
	"github.com/wedsync/wedsync/edge/service/weddings"
	"github.com/wedsync/wedsync/edge/webhook"
)

// Config has what the services depend on. All fields are required, unless their comments say otherwise.
type Config struct {
	Node    string // this node's name
	Version string // of this release
	Now     func() time.Time
	Logger  zerolog.Logger

	Keys   *access.Keyring
	People *access.People // those who sign in without a key
	// Source returns a request's client address, for audit records.
	Source  func(r *http.Request) netip.Addr
	Auditor interface{ Audit(a event.Audit) } // never blocks
	Answers Answers

	Publisher  Publisher
	EventTypes *eventtypes.Catalogue
	Registry   *registry.Registry
	Weddings   *stored.Client
	Contacts   *contacts.Service
	Incidents  *incidents.Finder
	Log        Log
	Engine     Engine
	Webhooks   *webhook.Handler
	Outbox     mirror.Outbox // zero if the node reads no outbox

	Portal  PortalConfig
	Country string       // the ISO 3166 code for phone numbers without a country code; if it is empty, they are rejected
	Limits  event.Limits // the node's Timeout, ParkLimit and WebhooksPerHour, which an owner cannot exceed

	Analytics       func() Analytics // returns nil while there is no store
	AnalyticsStarts func() bool
	Burning         func(context.Context) ([]alerts.Burning, error)
	Clients         func() channels.Clients // returns nil if the node serves none

	// [nodes.Config] describes these fields.
	Members     interface{ View() *cluster.View }
	ClusterKeys *cluster.Rotation // nil on a standalone node
	Drain       func(context.Context) error
	Actors      func(ctx context.Context, nodes []string, q observer.ActorQuery) observer.ActorList
	Troubles    func(context.Context) map[string]map[string]string
}

// PortalConfig configures the links to the portal for suppliers and couples.
type PortalConfig struct {
	Guests    *access.Sessions
	Calendars Calendars
	URL       string   // the node's URL for browsers; if it is empty, the host of the request
	Channels  []string // the patterns of an owner's channels; if it is nil, guests.DefaultPortalChannels
	Accounts  []string // the integrations that may notify owners, unless a link lists others; may be empty
}

// Publisher is implemented by *ingest.Ingest.
type Publisher interface {
	weddings.Publisher
	Publish(ctx context.Context, d ingest.Draft) (ingest.Receipt, error)
	PublishAll(ctx context.Context, all []ingest.Broadcast) []ingest.Outcome
}

// Log is implemented by *journal.Journal.
type Log interface {
	channels.Log
	deliveries.Log
	integrations.Log
	nodes.Log
}

// Engine is implemented by *actors.System.
type Engine interface {
	deliveries.Engine
	integrations.Engine
	mappings.Engine
	privacy.Engine
	reports.Engine
	weddings.Engine
}

// Analytics is implemented by *analytics.Store.
type Analytics interface {
	deliveries.Analytics
	privacy.Analytics
	reports.Analytics
}

// Calendars is implemented by *portal.Calendars.
type Calendars interface {
	guests.Calendars
	privacy.Calendars
}
