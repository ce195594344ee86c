// Package node assembles a wedsync node from its components. [Start] runs the same node as "wedsync serve"
// inside any Go program. Build a [Config] in code, or use [ReadConfig] to read one from a file, the environment
// and flags.
package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/recording"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/fitness"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/access/audit"
	"github.com/wedsync/wedsync/edge/admin"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/outbox"
	"github.com/wedsync/wedsync/edge/portal"
	"github.com/wedsync/wedsync/edge/webhook"
	"github.com/wedsync/wedsync/edge/ws"
)

// Node is a running wedsync node. "wedsync serve", the demo and the tests all use this type.
//
//	        ┌─────────────────────── edge: http server ────────────────────────┐
//	        │ /healthz /readyz /metrics   /api/webhooks   /connection/websocket │
//	        └───────────────────────────────────┬──┬───────────────┬──┬────────┘
//	                          audit <── webhook ┘  │      ws ──────┘  │ live,
//	                            │         └──> ingest <───┘           │ history
//	                            │ record          │ append            │
//	                            v                 v                   v
//	registry <──── watch ──── j o u r n a l ──────────────────────────┘
//	   │ resolve            ^ │         │
//	   │     enqueue, record│ │ next    │ records
//	   └────────────────> actors     recorder ──> analytics store ──> ClickHouse server
//	                        │  ├─ placement: cluster ─┐               or embedded engine
//	                        │  └─ commands: peers ────┴─> other nodes
//	                     sender ──> vendors
//
// Start opens the components from the bottom up, and returns when the node is serving. All long-running tasks
// belong to one run group. When a task stops or Close is called, the group shuts down in this order: clients,
// HTTP, alerts, actors, recorder, ClickHouse engine, membership. The audit log, registry, journal and peers
// close last. A job that panics does not stop the group; its supervisor restarts it.
type Node struct {
	// These components are exported for programs that embed a node.
	Journal  *journal.Journal
	Registry *registry.Registry
	Ingest   *ingest.Ingest
	System   *actors.System
	Metrics  *prometheus.Registry // served at /metrics

	cfg   Config
	level *level
	jobs  *job.Supervisor

	ring      *cluster.Keyring // nil on a single node
	gossip    *cluster.Gossip  // nil on a single node
	peers     *peers.Peers     // nil on a single node
	fitness   *fitness.SelfCheck
	judge     *fitness.Judge
	rotation  *cluster.Rotation
	members   cluster.Membership
	buckets   struct{ config, secrets, seen, answers *buckets.Bucket } // set by openJournal
	proxies   []netip.Prefix                                           // the networks whose X-Forwarded-For header is trusted, on every kind of request
	tracer    *tracing.Tracer                                          // nil if tracing is off
	keys      nodeKeys
	sender    actors.Caller // makes the calls to vendors
	audit     *audit.Log
	types     *eventtypes.Catalogue
	webhooks  *webhook.Handler
	outbox    *outbox.Reader
	apiKeys   *access.Keyring
	api       *api.API
	sessions  *access.Sessions
	people    *access.People
	calendars *portal.Calendars
	portal    *portal.Portal
	admin     *admin.Admin
	clients   *ws.Server
	records   *recording.Recording
	alerts    *alerts.Evaluator
	watch     *alerts.Watch
	incidents *incidents.Finder
	server    *edge.Server
	addr      net.Addr // the address that the server listens on

	lifecycle
	stop     chan struct{} // closed by Close
	stopOnce sync.Once
	killed   atomic.Bool
	restart  atomic.Pointer[restart] // set before the node ends with ErrRestart
	done     chan struct{}           // closed when the node has stopped
	err      error                   // why the node stopped; set before done is closed
}

// Start starts a node and returns when it is serving requests. Unset fields of cfg get their defaults, and an
// invalid value causes an error that names its key. If Start fails, nothing is left running. ctx limits only
// the startup; use [Node.Close] to stop the node.
func Start(ctx context.Context, cfg Config) (*Node, error) {
	cfg = cfg.WithDefaults()
	var wrong []error
	for _, problem := range cfg.Validate() {
		wrong = append(wrong, problem)
	}
	if err := errors.Join(wrong...); err != nil {
		return nil, err
	}
	n := newNode(cfg)
	begun := time.Now()
	n.deadline = sync.OnceValue(n.shutdownDeadline)
	if err := n.openParts(ctx); err != nil {
		return nil, err
	}
	n.addParts()
	go func() {
		defer close(n.done)
		n.err = n.group.Run()
		n.closeParts()
		n.log.Info().Err(n.err).Msg("stopped")
	}()
	n.log.Info().Str("addr", n.URL()).Str("data", n.cfg.Data).Str("version", ReadVersion().Version).
		Dur("took", time.Since(begun)).Msg("serving")
	return n, nil
}

func newNode(cfg Config) *Node {
	least := &level{}
	least.set(cfg.Logging.Level)
	return &Node{
		cfg: cfg.withExternalRoles(), log: cfg.Logger.Hook(least).Sample(least), level: least,
		Metrics: prometheus.NewRegistry(), stop: make(chan struct{}), done: make(chan struct{}),
	}
}

// URL returns the node's base URL, such as http://127.0.0.1:8080.
func (n *Node) URL() string { return "http://" + n.addr.String() }

// Config returns the configuration that the node was started with, including defaults.
func (n *Node) Config() Config {
	c := n.cfg
	c.restart = n.restart.Load()
	return c
}

// APIKey returns the admin API key.
func (n *Node) APIKey() event.Secret { return n.keys.api }

// Analytics returns the store of delivery records, or nil while ClickHouse is unavailable.
func (n *Node) Analytics() *analytics.Store { return n.records.Current() }

// Ready blocks until /readyz would return 200 and ClickHouse, if there is one, has finished starting. It
// returns an error if the node stops or ctx is done first.
func (n *Node) Ready(ctx context.Context) error {
	for {
		ready := n.server.Readiness(ctx)
		if ready.Serves() && !n.records.Starts() {
			return nil
		}
		select {
		case <-time.After(10 * time.Millisecond):
		case <-n.done:
			return fmt.Errorf("the node has stopped: %w", n.err)
		case <-ctx.Done():
			return fmt.Errorf("the node is not ready: %s: %w", strings.Join(ready.Troubles(), "; "), ctx.Err())
		}
	}
}

// Done returns a channel that is closed when the node has stopped, either through Close or because an essential
// component failed.
func (n *Node) Done() <-chan struct{} { return n.done }

// Close shuts the node down gracefully within Config.Shutdown. It returns nil unless a component failed. It is
// safe to call more than once.
func (n *Node) Close() error {
	n.stopOnce.Do(func() { close(n.stop) })
	<-n.done
	return n.err
}

// addParts adds the long-running tasks to the run group. The group interrupts them one at a time in the order
// they were added, and each interrupt waits for its task to stop. A task must therefore come before its
// dependencies.
func (n *Node) addParts() {
	n.addJob("health", n.watchHealth) // first, so that an orderly shutdown is not logged as unhealthy
	n.group.Add(func() error { <-n.stop; return nil }, func(err error) {
		n.log.Info().AnErr("because", err).Msg("stopping")
		n.drain()
		n.server.Drain()
		n.stopOnce.Do(func() { close(n.stop) })
		// Requests that are waiting for the log, as during a leader election, would wait on any other node too. Give
		// them some time to succeed before rejecting them.
		grace := time.AfterFunc(n.cfg.Shutdown*2/5, n.Journal.StopWaiting)
		// The timer would keep a stopped node in memory. It stops last, because closing components may wait for the log too.
		n.closers = slices.Insert(n.closers, 0, func(context.Context) { grace.Stop() })
	})
	n.addShutdown("admin page", n.admin.Shutdown) // before the HTTP server, which would wait for the page's live streams
	n.addShutdown("clients", n.clients.Shutdown)  // likewise for WebSocket clients
	n.group.Add(n.server.Wait, func(error) {
		// Limit slow requests to half of the shutdown time, so that vendor calls get at least the other half.
		end, _ := n.deadline().Deadline()
		ctx, cancel := context.WithDeadline(n.deadline(), end.Add(-n.cfg.Shutdown/2))
		defer cancel()
		n.warn("http", n.server.Shutdown(ctx))
	})
	n.addOutbox()
	n.addLeaderJob(alertsLease, n.alerts.Run)
	n.addLeaderJob(incidentsLease, n.watch.Lead)
	n.addJob("log-alerts", n.watch.Run) // every node checks whether it can store events
	n.addLeaderJob(noticesLease, n.System.TellFailures)
	n.addLeaderJob(outagesLease, n.System.TellOutages)
	n.addLeaderJob(calendarsLease, n.System.WatchCalendars)
	n.addLeaderJob(mailboxesLease, func(ctx context.Context) error { return n.System.ReadMailboxes(ctx, n.webhooks.ReceiveMail) })
	n.addMigration()
	n.addShutdown("actors", n.System.Stop)
	n.records.AddTo(&n.group)
	n.addTask(n.runFitness)
	if n.gossip != nil {
		n.group.Add(n.gossip.Wait, func(error) { n.gossip.Leave(n.deadline()) })
	}
}

func (n *Node) part(name string) zerolog.Logger { return n.log.With().Str("part", name).Logger() }

// DataFiles returns the names of the files and folders that a node may create in its data folder.
func DataFiles() []string {
	const embeddedClickHouse = "clickhouse"
	return []string{LogFolder, APIKeyFile, TokenKeyFile, MasterKeyFile, clusterKeysFile, notifiedFile, embeddedClickHouse}
}
