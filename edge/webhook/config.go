package webhook

import (
	"cmp"
	"context"
	"net/http"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
)

// Directory looks up integrations. It is safe for concurrent use.
type Directory interface {
	Find(id string) (Party, bool)
}

// Party is an integration and its connection. Connection returns an error if settings or secrets are incomplete.
type Party struct {
	Integration event.Integration
	Connection  func() (contract.Connection, error)
	// Strays returns a channel's owner, such as "supplierId 77", if it differs from the integration's owner, and ""
	// otherwise. If Strays is nil, the check is skipped.
	Strays func(channel string) string
}

// Registry adapts the integration registry to Directory.
type Registry struct{ From *registry.Registry }

// Find returns the integration with the given ID.
func (r Registry) Find(id string) (Party, bool) {
	e, ok := r.From.Lookup(id)
	if !ok {
		return Party{}, false
	}
	return Party{Integration: e.Integration, Connection: e.Connection, Strays: func(channel string) string {
		return r.From.OtherChannel(channel, &e.Integration, nil)
	}}, true
}

// Publisher appends events to the log. *ingest.Ingest implements it.
type Publisher interface {
	Publish(ctx context.Context, d ingest.Draft) (ingest.Receipt, error)
	// Prepare returns a draft's event without appending it.
	Prepare(d ingest.Draft) (*event.Event, error)
}

// Seen remembers event IDs for longer than the log's deduplication window. The journal's "seen" bucket
// implements it.
type Seen interface {
	// Claim reserves the ID of an event that is about to be appended. If the event is already in the log, Claim
	// returns its sequence number and true.
	Claim(ctx context.Context, id, channel string) (seq uint64, known bool, err error)
	// Put records the event's sequence number.
	Put(ctx context.Context, id string, seq []byte) (revision uint64, err error)
	// Get and Update read and replace the entry of a series of messages.
	Get(ctx context.Context, key string) (stream.Value, error)
	Update(ctx context.Context, key string, data []byte, revision uint64) (uint64, error)
}

// Inboxes stores the recent outcomes of each integration's webhooks. registry.Inboxes implements it.
type Inboxes interface {
	Get(ctx context.Context, id string) (*event.Inbox, error)
	Change(ctx context.Context, id string, change func(*event.Inbox)) error
}

// DeadLetters stores the webhooks that could not be used. *actors.System implements it.
type DeadLetters interface {
	KeepWebhook(ctx context.Context, l *event.DeadLetter) error
}

// Auditor accepts audit records and never blocks. *audit.Log implements it.
type Auditor interface{ Audit(a event.Audit) }

// Config configures a Handler. Directory, Publisher, Seen and Auditor are required.
type Config struct {
	Directory Directory
	Publisher Publisher
	Seen      Seen
	Auditor   Auditor

	Signals     Signals               // acts on answers and opt-outs; if nil, they are ignored
	Inboxes     Inboxes               // records webhook outcomes; optional
	DeadLetters DeadLetters           // optional
	Peers       Peers                 // shares rate limit counts between nodes; nil on a single node
	Now         func() time.Time      // default time.Now
	Metrics     prometheus.Registerer // optional

	// Decode, if it is set, decodes a verified webhook in place of its receiver, and withholds the echoes of deliveries.
	Decode func(context.Context, *event.Integration, contract.Receiver, *contract.Inbound) (contract.Reception, error)

	MaxBytes          int // size of a body; default 3 MiB, the largest that any vendor sends; if exceeded: body_too_large
	PerHour           int // an integration's verified webhooks per hour (settings delivery.webhooksPerHour, limits.webhooksPerHour); default 1000; if exceeded: rate_limited
	RefusalsPerMinute int // rejected webhooks that are audited, per address and minute; default 60; if exceeded: refusals_limited

	// Source returns the client address of a request. The default is the connection's remote address, so a node
	// behind a proxy must override it.
	Source func(r *http.Request) netip.Addr
}

// WithDefaults returns the configuration with zero fields filled in.
func (c Config) WithDefaults() Config {
	if c.Now == nil {
		c.Now = time.Now
	}
	c.MaxBytes = cmp.Or(c.MaxBytes, 3<<20)
	c.PerHour = cmp.Or(c.PerHour, 1000)
	c.RefusalsPerMinute = cmp.Or(c.RefusalsPerMinute, 60)
	if c.Source == nil {
		c.Source = access.Source(nil)
	}
	return c
}
