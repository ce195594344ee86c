package actors

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Caller makes calls to vendors. Do never returns nil, and must return when ctx is done.
type Caller interface {
	Do(ctx context.Context, call *event.Call) *event.Answer
}

// Placement assigns shards to nodes. Its methods may be called concurrently.
type Placement interface {
	// Owner returns the name of the node that should own the shard, or "" if no node can.
	Owner(shard int) string
	// Subscribe arranges for changed to be called whenever the assignment may have changed. changed must not block.
	Subscribe(changed func()) (stop func())
}

// Config configures a System. Node, Journal, Registry, Caller and Placement are required.
type Config struct {
	Node      string             // stable name of this node; must match the journal's
	Journal   *journal.Journal   // the log
	Registry  *registry.Registry // integrations and mappings
	Caller    Caller             // makes the calls to vendors
	Placement Placement          // assigns shards to nodes
	Peers     Peers              // the other nodes; nil if there are none

	// Connect and Successors are optional, and enable [System.EgressFault]. Connect is like [delivery.Sender.Connect], and must use the
	// same network as Caller. Successors returns the nodes that would take over this node's shards.
	Connect    func(ctx context.Context, address string) error
	Successors func() []string

	// Dial connects to the mail servers whose mailboxes are read, and must apply a guard; see [delivery.Sender.Dial]. The default
	// allows only public addresses.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)

	Logger  zerolog.Logger
	Metrics prometheus.Registerer // if nil, metrics are not exported
	Tracer  *tracing.Tracer       // if nil, nothing is traced
	Clock   *clock.Clock          // nil is the real time
	Now     func() time.Time      // default Clock.Now

	// Direct lets deliveries that can be sent immediately bypass the work queue, which saves a write for each. If it
	// is set, an event can reach an integration twice when both a mapping and Deliver send it there. If it is not, the
	// work queue discards such a duplicate for ten minutes.
	Direct bool

	// FactOwners names, by fact, the source that alone may change it; see facts.Owns. Other sources raise conflicts.
	FactOwners map[string]string
	// Publishers returns the owners whose API keys could publish on a channel at a given time. Events of earlier releases
	// do not name their author, so they count as such an owner's. If it is nil, they are the product's.
	Publishers func(channel string, at time.Time) []map[string]string
	// LinkPrefix, followed by a token, is the URL of the page on which people confirm changes. If it is empty, messages
	// have no link.
	LinkPrefix string
	Reminders  messaging.Reminders // off by default
	Preflight  readiness.PreflightSchedule

	MaxInFlight     int // a node's concurrent calls, each of which needs an open file (setting delivery.maxConcurrentWebhooks); default 4,000; if exceeded: the others wait
	CallsPerHost    int // concurrent calls to one host; see delivery.Gate
	MailConnections int // the connections that Caller opens for one mail account; default 3

	Buffer         int                    // deliveries that an integration keeps in memory; default 256
	BufferBytes    int                    // it may keep more while their total size is below this; default 2 MiB if Buffer is not set, otherwise 0
	MaxHops        int                    // length of a chain of deliveries that cause each other (setting delivery.maxHops); default 8; if exceeded: skipped with hop_limit
	Timeout        time.Duration          // time per call (settings delivery.timeout, limits.timeout); default 30 s; if exceeded: it is retried
	ParkLimit      time.Duration          // how long a delivery may stay pending, unless the integration sets a limit; default 48 h
	PassivateAfter time.Duration          // idle time after which an actor is stopped; default 1 min
	ProbeEvery     time.Duration          // interval between health probes of an active integration; default 1 min
	Breaker        delivery.BreakerConfig // see BreakerConfig for defaults
	Retry          delivery.RetryPolicy   // see RetryPolicy for defaults
	Owners         event.OwnerLimits      // see OwnerLimits for defaults
	Restart        job.RestartPolicy      // see RestartPolicy for defaults

	// Jobs supervises the background jobs, and [System.Actors] lists all of its jobs. By default, the System has its own.
	Jobs *job.Supervisor
}

// WithDefaults returns the config with each zero field set to its default.
func (c Config) WithDefaults() Config {
	if c.Metrics == nil {
		c.Metrics = prometheus.NewRegistry()
	}
	if c.Dial == nil {
		c.Dial = (&net.Dialer{ControlContext: delivery.NewGuard(nil).Control}).DialContext
	}
	if c.Now == nil {
		c.Now = c.Clock.Now
	}
	c.MaxInFlight = cmp.Or(c.MaxInFlight, delivery.NodeCalls)
	if c.Buffer == 0 {
		c.BufferBytes = cmp.Or(c.BufferBytes, 2<<20)
	}
	c.Buffer = cmp.Or(c.Buffer, 256)
	c.MaxHops = cmp.Or(c.MaxHops, 8)
	c.Timeout = cmp.Or(c.Timeout, 30*time.Second)
	c.ParkLimit = cmp.Or(c.ParkLimit, 48*time.Hour)
	c.PassivateAfter = cmp.Or(c.PassivateAfter, time.Minute)
	c.ProbeEvery = cmp.Or(c.ProbeEvery, time.Minute)
	c.Reminders = c.Reminders.WithDefaults()
	c.Breaker = c.Breaker.WithDefaults()
	c.Owners = c.Owners.WithDefaults()
	c.Retry = c.Retry.WithDefaults()
	c.Restart = c.Restart.WithDefaults()
	return c
}

// Validate returns an error that names a field that is missing or out of range.
func (c *Config) Validate() error {
	placed := c.Node != "" && c.Placement != nil
	connected := c.Journal != nil && c.Registry != nil && c.Caller != nil
	if !placed || !connected {
		return errors.New("actors: Node, Journal, Registry, Caller and Placement are required")
	}
	if c.Peers == nil && c.Journal.Shared() {
		return errors.New("actors: Peers is required, because several nodes share the log")
	}
	if c.MaxInFlight < 1 || c.Buffer < 1 || c.MaxHops < 1 {
		return fmt.Errorf("actors: MaxInFlight %d, Buffer %d and MaxHops %d must be at least 1", c.MaxInFlight, c.Buffer, c.MaxHops)
	}
	if c.CallsPerHost < 0 || c.MailConnections < 0 {
		return fmt.Errorf("actors: CallsPerHost %d and MailConnections %d must not be negative", c.CallsPerHost, c.MailConnections)
	}
	for name, d := range map[string]time.Duration{
		"Timeout": c.Timeout, "ParkLimit": c.ParkLimit, "PassivateAfter": c.PassivateAfter,
		"ProbeEvery": c.ProbeEvery,
	} {
		if d <= 0 {
			return fmt.Errorf("actors: %s is %v; it must be greater than zero", name, d)
		}
	}
	if err := facts.CheckOwners(c.FactOwners); err != nil {
		return fmt.Errorf("actors: FactOwners: %w", err)
	}
	if err := c.Reminders.WithDefaults().Validate(); err != nil {
		return fmt.Errorf("actors: Reminders: %w", err)
	}
	if err := c.Preflight.WithDefaults().Validate(); err != nil {
		return fmt.Errorf("actors: Preflight: %w", err)
	}
	if err := c.Breaker.Validate(); err != nil {
		return fmt.Errorf("actors: breaker: %w", err)
	}
	if err := c.Retry.Validate(); err != nil {
		return fmt.Errorf("actors: retry: %w", err)
	}
	return nil
}
