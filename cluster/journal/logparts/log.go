// Package logparts has the parts of an open log, without the code that starts and stops them. The services depend on it
// instead of package journal, so that they and their tests are compiled and linked without the NATS server.
package logparts

import (
	"context"
	"sync"

	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/cluster/journal/clientsync"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/cluster/journal/internal/assets"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/cluster/journal/offsets"
	"github.com/wedsync/wedsync/cluster/journal/recordlog"
	"github.com/wedsync/wedsync/cluster/journal/retention"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Log is the view of a journal.Journal that the services use. It is safe for concurrent use.
type Log struct {
	*eventlog.EventStore   // Append, History, Live and the other methods for events
	*workqueue.DeadStore   // dead letters
	*recordlog.RecordStore // records for analytics

	Work      *workqueue.Store     // pending deliveries
	Routing   *offsets.Store       // how far the events are routed
	Buckets   *buckets.Set         // keys and values; see KV
	Clients   *clientsync.Store    // which client profiles the vendors have
	Bus       *bus.Bus             // messages between nodes
	Retention *retention.Enforcer  // how full the log is
	Eraser    *eraser.Eraser       // erasing a person's data
	Health    *nodehealth.Watchdog // this node's disk and replica

	in       Internals
	weddings WeddingStore

	mu     sync.Mutex
	leases *lease.Leases // nil until the first call of Leases
}

// Internals has the parts that only the methods of Log use.
type Internals struct {
	Alone    bool
	Catalog  *assets.Catalog
	Jet      *jsclient.Client
	Retrier  *stream.Retrier
	Space    *space.Manager
	Shards   *shards.Set
	Weddings *weddingstore.Store
	Leases   lease.Config
}

// Attach completes the log. Package journal calls it once, before it hands the log out.
func (l *Log) Attach(in Internals) {
	l.in, l.weddings = in, WeddingStore{in.Weddings, in.Jet}
}

// Epoch identifies the event log. Sequences are comparable only within one epoch.
func (l *Log) Epoch() string { return l.in.Catalog.Epoch() }

// Alone reports whether this node is the only one that can use the log.
func (l *Log) Alone() bool { return l.in.Alone }

// Shards returns the number of shards, which never changes.
func (l *Log) Shards() int { return l.in.Catalog.Marker.Shards }

// ShardOf returns the shard of a channel name or an integration id.
func (l *Log) ShardOf(id string) int { return l.in.Catalog.Shards().Of(id) }

// Gaps returns the gaps of all restores that the log has been through, oldest first. They do not change while the log
// is open.
func (l *Log) Gaps(ctx context.Context) (all []layout.Gap, err error) { return l.in.Catalog.Gaps(ctx) }

// Bounds returns the sequences of the oldest and newest stored event across all channels. In an empty log, first
// is last+1.
func (l *Log) Bounds(ctx context.Context) (first, last uint64, err error) {
	return l.in.Jet.ReadBounds(ctx, layout.Events)
}

// HasEvent reports whether the log still stores the event with the given sequence. It asks the stream's leader,
// which never lags.
func (l *Log) HasEvent(ctx context.Context, seq uint64) (bool, error) {
	return l.in.Space.HasEvent(ctx, seq)
}

// Repeat calls do once, when the node's retry budget allows it. Use it to repeat a call that has failed with ErrUnavailable.
func (l *Log) Repeat(ctx context.Context, do func(context.Context) error) error {
	return l.in.Retrier.Repeat(ctx, do)
}

// KV returns the named bucket, or ErrNotFound. The buckets are "config", "secrets", "seen" (entries expire after
// eight days) and "answers" (after one day). They keep only the latest value of each key. The buckets "clients"
// and "syncs" belong to Clients.
func (l *Log) KV(ctx context.Context, bucket string) (*buckets.Bucket, error) {
	return l.Buckets.KV(ctx, bucket)
}

// Shard takes over shard n under its lease. Work that was handed out earlier but not acknowledged is redelivered
// first, in order. Any earlier Shard for n from this journal is closed. It fails with ErrLost if the lease is
// not valid, and with ErrUnavailable if the log does not respond in time.
func (l *Log) Shard(ctx context.Context, n int, lease *lease.Lease) (*shards.Shard, error) {
	return l.in.Shards.TakeOver(ctx, n, lease)
}

// LastSeen returns a sequence that the event stream has recently reached, if this node has a shard. It makes no request.
func (l *Log) LastSeen() uint64 { return l.in.Shards.LastSeen() }

// Leases returns this node's lease manager. The first call starts it.
func (l *Log) Leases() *lease.Leases {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.leases == nil {
		l.leases = lease.New(l.in.Leases)
	}
	return l.leases
}

// CloseLeases stops the lease manager, if it has started. Package journal calls it when it closes the log.
func (l *Log) CloseLeases() {
	l.mu.Lock()
	leases := l.leases
	l.mu.Unlock()
	if leases != nil {
		leases.Close()
	}
}
