package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/mailbox"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

// The API's dependencies. Implementations must be safe for concurrent use.
type (
	// Publisher accepts events. [*ingest.Ingest] implements it.
	Publisher interface {
		Publish(ctx context.Context, d ingest.Draft) (ingest.Receipt, error)
		PublishAll(ctx context.Context, all []ingest.Broadcast) []ingest.Outcome
		Prepare(d ingest.Draft) (*event.Event, error)
	}
	// History reads the event log. [*journal.Journal] implements it.
	History interface {
		Epoch() string
		LastSeen() uint64
		History(ctx context.Context, channel string, after uint64, limit int) ([]journal.Entry, error)
		HistoryLast(ctx context.Context, channel string, limit int) ([]journal.Entry, error)
		Status(ctx context.Context) (journal.Status, error)
		Bounds(ctx context.Context) (first, last uint64, err error)
		Events
		LogNodes
		Backups
	}
	// Backups copies the log into files. The manifest is written last.
	Backups interface {
		Backup(ctx context.Context, online bool, create func(file string) (io.Writer, error), told func(backup.Progress)) error
	}
	// LogNodes lists and removes the nodes that store the log.
	LogNodes interface {
		Shards() int
		CoreNodes(ctx context.Context) ([]nodehealth.CoreNode, error)
		RemovePeer(ctx context.Context, name string) error
	}
	// ClusterKeys manages the shared cluster keys on all nodes. [*cluster.Rotation] implements it.
	ClusterKeys interface {
		List(ctx context.Context) ([]cluster.NodeKeys, error)
		Add(ctx context.Context, k cluster.Key) ([]cluster.NodeKeys, error)
		Use(ctx context.Context, id string) ([]cluster.NodeKeys, error)
		Remove(ctx context.Context, id string) ([]cluster.NodeKeys, error)
	}
	// Members lists the cluster's nodes. [*cluster.Gossip] and [*cluster.Solo] implement it.
	Members interface{ View() *cluster.View }
	// Clients manages connected clients. The node implements it on top of *ws.Server.
	Clients interface {
		Present(ctx context.Context, channel string) (event.Presence, error)
		Token(user, channel string, lasts time.Duration) (event.Secret, error)
		Disconnect(ctx context.Context, user string, mayReturn bool) (ended int, err error)
		Revoke(ctx context.Context, user string) error
	}
	// Events reads events by sequence number or channel pattern, and lists pending deliveries.
	Events interface {
		EventAt(ctx context.Context, seq uint64) (*event.Event, error)
		HistoryOf(ctx context.Context, pattern string, limit int) ([]journal.Entry, error)
		HistoryFrom(ctx context.Context, pattern string, after uint64, limit int) ([]journal.Entry, error)
		Waiting(ctx context.Context, after uint64, limit int) ([]event.QueueEntry, error)
	}
	// Dead stores dead letters. [*journal.Journal] implements it.
	Dead interface {
		DeadLetters(ctx context.Context, q journal.DeadQuery) ([]journal.StoredDeadLetter, error)
		DeadLetter(ctx context.Context, seq uint64) (*journal.StoredDeadLetter, error)
		RemoveDeadLetter(ctx context.Context, seq uint64) error
	}
	// Integrations stores integrations. [*registry.Registry] implements it.
	Integrations interface {
		Lookup(id string) (*registry.Entry, bool)
		Integrations() []event.Integration
		Put(ctx context.Context, in event.Integration) (event.Integration, error)
		Delete(ctx context.Context, id string) error
	}
	// Controls changes an integration's secrets and pause state. [*registry.Registry] implements it.
	Controls interface {
		SetSecrets(ctx context.Context, id string, values map[string]event.Secret) error
		ForceSecrets(ctx context.Context, id string, values map[string]event.Secret) error
		RetireSecrets(ctx context.Context, id string) error
		RetireSecretsAt(ctx context.Context, id string, at time.Time) error
		MasterKeys(ctx context.Context) (registry.MasterKeys, error)
		Pause(ctx context.Context, id string, p event.Pause) error
		Resume(ctx context.Context, id string) error
	}
	// Mappings stores mappings. [*registry.Registry] implements it.
	Mappings interface {
		Mappings() []event.Mapping
		PutMapping(ctx context.Context, m event.Mapping) (event.Mapping, error)
		DeleteMapping(ctx context.Context, id string) error
		Unreachable(m *event.Mapping) []*event.FieldError
		Checks
	}
	// Checks validates integrations and mappings without storing them.
	Checks interface {
		Check(in event.Integration, secrets map[string]event.Secret) error
		CheckAmong(m event.Mapping, integrations []event.Integration) error
		Draft(in event.Integration) *registry.Entry
	}
	// Engine delivers events. [*actors.System] implements it.
	Engine interface {
		Health(ctx context.Context, id string) (event.Health, error)
		Healths(ctx context.Context) []event.Health
		incidents.Engine
		Live(ctx context.Context, q live.Query) (sum live.Report, silent []string)
		Late(ctx context.Context, by analytics.Dimension) map[string]uint64
		Commands
		Previews
		Eraser
		Profiles
		Backfiller
		Follower
		Teller
	}
	// Teller sends an event to an integration immediately, bypassing the log.
	Teller interface {
		Tell(ctx context.Context, entry *registry.Entry, ev event.Event) (event.Attempt, error)
	}
	// Follower finds events and reports the status of their deliveries.
	Follower interface {
		FindEvent(ctx context.Context, id, pattern string) ([]*event.Event, error)
		Progress(ctx context.Context, events []*event.Event, wait time.Duration, sees func(integration, channel string) bool) ([]status.Progress, error)
	}
	// Backfiller resends past events from the log.
	Backfiller interface {
		Backfill(ctx context.Context, id string, b resend.Backfill) (resend.BackfillPart, error)
	}
	// Profiles syncs client profiles to vendors.
	Profiles interface {
		SyncClientProfiles(ctx context.Context, id, syncID string, profiles []event.Profile) (event.ProfileSync, error)
		ClientProfileSync(ctx context.Context, id, syncID string) (event.ProfileSync, error)
	}
	// Eraser removes the data of a couple or a person from the log.
	Eraser interface {
		Erase(ctx context.Context, what erasure.Erase) (removed, left eraser.Erased, err error)
	}
	// Commands are the admin actions that the engine supports.
	Commands interface {
		ResetBreaker(ctx context.Context, id string) error
		Reinstate(ctx context.Context, id string) error
		GiveUp(ctx context.Context, id, delivery string) error
		Test(ctx context.Context, id, eventType string) (event.Attempt, error)
		Replay(ctx context.Context, seq uint64) (*event.Delivery, error)
	}
	// Previews computes deliveries without sending or storing anything.
	Previews interface {
		Preview(ev *event.Event, id string) (routing.Preview, error)
		Compare(ctx context.Context, m event.Mapping, events []*event.Event) (routing.Comparison, error)
	}
	// Analytics queries delivery history. [*analytics.Store] implements it.
	Analytics interface {
		SLO(ctx context.Context, q analytics.SLOQuery) (analytics.SLOReport, error)
		Series(ctx context.Context, q analytics.SLOQuery, key string) (analytics.SLOSeries, error)
		Summary(ctx context.Context, since time.Time) ([]analytics.IntegrationSummary, error)
		Finder
		Forgetter
	}
	// Forgetter counts, anonymizes and exports the records about a couple or a person.
	Forgetter interface {
		Identified(ctx context.Context, who *event.DataSubject) (rows uint64, err error)
		Erase(ctx context.Context, who *event.DataSubject) (rows, left uint64, err error)
		DataOf(ctx context.Context, who *event.DataSubject, found func(kind string, row []byte)) error
	}
	// Finder searches individual records.
	Finder interface {
		Audit(ctx context.Context, q analytics.AuditQuery) ([]analytics.AuditRow, analytics.Cursor, error)
		Deliveries(ctx context.Context, q analytics.DeliveryQuery) ([]analytics.DeliveryRow, analytics.Cursor, error)
		Attempts(ctx context.Context, deliveryID string) ([]analytics.AttemptRow, error)
		Receipts(ctx context.Context, deliveryID string) ([]analytics.ReceiptRow, error)
	}
	// Keys authenticates and lists API keys. [*access.Keyring] implements it.
	Keys interface {
		Find(text string) (*access.Caller, error)
		Keys(by *access.Caller) []access.Key
		Key(by *access.Caller, id string) (access.Key, error)
		KeyMaker
	}
	// KeyMaker creates and revokes API keys.
	KeyMaker interface {
		Create(ctx context.Context, by *access.Caller, k access.Key) (access.Key, event.Secret, error)
		Revoke(ctx context.Context, by *access.Caller, id string) (access.Key, error)
	}
	// Auditor accepts audit records and never blocks. *audit.Log implements it.
	Auditor interface{ Audit(a event.Audit) }
)

var (
	_ Publisher    = (*ingest.Ingest)(nil)
	_ History      = (*journal.Journal)(nil)
	_ Members      = (*cluster.Gossip)(nil)
	_ ClusterKeys  = (*cluster.Rotation)(nil)
	_ Dead         = (*journal.Journal)(nil)
	_ Integrations = (*registry.Registry)(nil)
	_ Controls     = (*registry.Registry)(nil)
	_ Mappings     = (*registry.Registry)(nil)
	_ Engine       = (*actors.System)(nil)
	_ Analytics    = (*analytics.Store)(nil)
	_ Keys         = (*access.Keyring)(nil)
)

// Config configures [New]. Keys, Publisher, History, Members, Dead, Integrations, Controls, Mappings, Engine, Auditor,
// Answers and Drain are required.
type Config struct {
	Keys Keys
	// Insecure disables authentication, so that every caller can do everything. Use it only for development.
	Insecure bool
	// Limits holds the node's Timeout, ParkLimit and WebhooksPerHour, which an owner cannot exceed. The defaults
	// are 30 s, 48 h and 1000.
	Limits event.Limits

	Publisher    Publisher
	History      History
	Members      Members
	Dead         Dead
	Integrations Integrations
	Controls     Controls
	Mappings     Mappings
	Engine       Engine
	Auditor      Auditor
	Answers      Answers // stores responses to requests with an idempotency key
	// Weddings reads and changes weddings. The default is [actors.System.Weddings] if Engine has that method,
	// and otherwise there are none.
	Weddings *weddings.Client
	// Contacts reads and changes contacts. The default is [actors.System.Contacts] if Engine has that method, and
	// otherwise uses the registry that is Integrations, Controls or Mappings.
	Contacts *contacts.Service
	// Outbox gives access to the product's mirrored tables. Optional.
	Outbox mirror.Outbox
	// Country is the ISO 3166 code for phone numbers that have no country code. If it is empty, they are rejected.
	Country string
	// Throttle counts the events of a change to a wedding toward their sender's rate limit. The default is
	// [ingest.Ingest.Throttle] if Publisher has that method, and otherwise there is no limit.
	Throttle func(sender string, events int) error
	// Drain hands this node's shards over to other nodes until it restarts. It returns when they can take over.
	Drain func(ctx context.Context) error
	// Actors lists the actors of the named nodes, as [actors.System.Actors] does. Optional: by default, the list is
	// empty.
	Actors func(ctx context.Context, nodes []string, q observer.ActorQuery) observer.ActorList
	// TestMailbox is [actors.System.TestMailbox]. Optional.
	TestMailbox func(ctx context.Context, id string) (mailbox.RoundTrip, error)
	// Troubles returns why components are unhealthy, by node and component, as /readyz reports it. It
	// includes every node that responds. Optional.
	Troubles func(ctx context.Context) map[string]map[string]string
	// Filling returns the parts of the log that are nearly full. Optional.
	Filling func(ctx context.Context) []alerts.Filling
	// Began returns the start time of each incident, by id, as given in its alert. Optional.
	Began func(ctx context.Context) (map[string]time.Time, error)
	// Incidents finds incidents and pending deliveries. The default is built from the other dependencies, and only
	// that default uses Filling and Began.
	Incidents *incidents.Finder
	// Clients returns the connected clients, or nil if the node serves none. It is called only after Mount.
	// Optional.
	Clients func() Clients
	// Portal configures portal links. If Portal.Guests is nil, their endpoints are not served.
	Portal PortalConfig
	// People are those who sign in without a key. If it is nil, their endpoints are not served.
	People *access.People
	// Burning returns the vendors that have an active burn rate alert. Optional.
	Burning func(ctx context.Context) ([]alerts.Burning, error)
	// ClusterKeys is nil on a standalone node.
	ClusterKeys ClusterKeys
	// Analytics returns the store, or nil while there is none. Optional.
	Analytics func() Analytics
	// AnalyticsStarts reports whether the store is starting and will be available soon. Optional.
	AnalyticsStarts func() bool
	// EventTypes is the event type catalog. The default is a read-only catalog of the built-in types.
	EventTypes *eventtypes.Catalogue

	Node    string           // name of this node
	Version string           // version of this release
	Now     func() time.Time // default time.Now
	Logger  zerolog.Logger
	// Source returns a request's client address for audit records. The default is the connection's address.
	Source func(r *http.Request) netip.Addr
}

// WithDefaults returns the configuration with unset fields filled in.
func (c Config) WithDefaults() Config {
	c.Limits.Timeout = cmp.Or(c.Limits.Timeout, event.Duration(30*time.Second))
	c.Limits.ParkLimit = cmp.Or(c.Limits.ParkLimit, event.Duration(48*time.Hour))
	c.Limits.WebhooksPerHour = cmp.Or(c.Limits.WebhooksPerHour, 1000)
	if system, ok := c.Engine.(interface{ Weddings() *weddings.Client }); ok && c.Weddings == nil {
		c.Weddings = system.Weddings()
	}
	if c.Contacts == nil {
		c.Contacts = c.defaultContacts()
	}
	if limited, ok := c.Publisher.(interface{ Throttle(string, int) error }); ok && c.Throttle == nil {
		c.Throttle = limited.Throttle
	}
	if c.Throttle == nil {
		c.Throttle = func(string, int) error { return nil }
	}
	if c.Actors == nil {
		c.Actors = func(context.Context, []string, observer.ActorQuery) observer.ActorList {
			return observer.ActorList{Items: []observer.ActorStatus{}, Totals: []observer.ActorTotal{}, Missing: []observer.MissingNode{}}
		}
	}
	if c.Analytics == nil {
		c.Analytics = func() Analytics { return nil }
	}
	if c.AnalyticsStarts == nil {
		c.AnalyticsStarts = func() bool { return false }
	}
	if c.EventTypes == nil {
		c.EventTypes = eventtypes.BuiltIn()
	}
	if c.Burning == nil {
		c.Burning = func(context.Context) ([]alerts.Burning, error) { return nil, nil }
	}
	if c.Troubles == nil {
		c.Troubles = func(context.Context) map[string]map[string]string { return nil }
	}
	if c.Filling == nil {
		c.Filling = func(context.Context) []alerts.Filling { return nil }
	}
	if c.Began == nil {
		c.Began = func(context.Context) (map[string]time.Time, error) { return nil, nil }
	}
	if c.Clients == nil {
		c.Clients = func() Clients { return nil }
	}
	if c.Portal.Channels == nil {
		c.Portal.Channels = DefaultPortalChannels()
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Source == nil {
		c.Source = access.Source(nil)
	}
	return c
}

// Validate returns an error that names the first missing field.
func (c Config) Validate() error {
	required := []struct {
		name    string
		missing bool
	}{
		{"Keys", c.Keys == nil},
		{"Publisher", c.Publisher == nil},
		{"History", c.History == nil},
		{"Members", c.Members == nil},
		{"Dead", c.Dead == nil},
		{"Integrations", c.Integrations == nil},
		{"Controls", c.Controls == nil},
		{"Mappings", c.Mappings == nil},
		{"Engine", c.Engine == nil},
		{"Auditor", c.Auditor == nil},
		{"Answers", c.Answers == nil},
		{"Drain", c.Drain == nil},
	}
	for _, field := range required {
		if field.missing {
			return fmt.Errorf("api: Config.%s is missing", field.name)
		}
	}
	if c.Contacts == nil && c.defaultContacts() == nil {
		return errors.New("api: Config.Contacts is missing")
	}
	return nil
}
