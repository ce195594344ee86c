package integration

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/metrics"
	"github.com/wedsync/wedsync/actors/pipeline/circuits"
	"github.com/wedsync/wedsync/actors/pipeline/egress"
	"github.com/wedsync/wedsync/actors/pipeline/exchange"
	"github.com/wedsync/wedsync/actors/pipeline/logsync"
	"github.com/wedsync/wedsync/actors/planning/compose"
	"github.com/wedsync/wedsync/actors/planning/records"
	"github.com/wedsync/wedsync/actors/queue/admission"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/actors/registry"
)

// Config has the dependencies of a node's integration actors. All fields but Tracer are required.
type Config struct {
	Settings

	Registry *registry.Registry
	Queues   *logsync.Services   // stores deliveries, their results and dead letters
	Gate     *delivery.Gate      // the node's call slots
	Window   *admission.Window   // admits requests to the work queue and to weddings
	Waits    *admission.Waits    // what the integrations are waiting for
	Shares   *quota.Shares       // the owners' room in the work queue
	Accounts *quota.Accounts     // the limits of shared accounts
	Circuits *circuits.Service   // their circuit breakers
	Egress   *egress.HostChecker // finds the failures that are this node's own
	Composer *compose.Composer   // writes messages, and charges their budgets
	Vendors  Vendors
	Rights   Rights
	Weddings Weddings
	Healths  Healths

	Erased         func(*event.Delivery) bool    // reports whether a delivery's data has been erased
	ErasureVersion func() uint64                 // grows after each erasure
	Delayed        func(*event.Integration) bool // see admission.BacklogMeter.Delayed
	Now            func() time.Time
	Metrics        *metrics.Set
	Tracer         *tracing.Tracer
}

// Settings apply to all integrations. actors.Config documents them.
type Settings struct {
	Direct        bool
	Capacity      int
	CapacityBytes int
	Timeout       time.Duration
	ParkLimit     time.Duration
	ProbeEvery    time.Duration
	Breaker       delivery.BreakerConfig
	Retry         delivery.RetryPolicy
}

// Vendors calls vendors and stores the results. *exchange.Service implements it, and documents the methods.
type Vendors interface {
	Prepare(_ context.Context, _ contract.Connection, _ *records.LastWrites, _ *event.Delivery, retry bool) (_ contract.Connection, values string)
	Deliver(ctx context.Context, conn contract.Connection, d *event.Delivery, timeout time.Duration, a *exchange.Result)
	Store(ctx context.Context, d *event.Delivery, result *exchange.Result) error
	Probe(ctx context.Context, id string, prober contract.Prober, conn contract.Connection) event.Probe
}

// Rights decides whether an integration may still receive a delivery. *exchange.Service implements it, and documents the methods.
type Rights interface {
	Entitled(entry *registry.Entry, d *event.Delivery) bool
	Recheck(ctx context.Context, d *event.Delivery) (*event.Delivery, *compose.Ending, error)
}

// Weddings is asked before each attempt. keeper.Reporter implements it, and documents the methods.
type Weddings interface {
	Begin(ctx context.Context, d *event.Delivery) (superseded bool, err error)
	Delivered(ctx context.Context, d *event.Delivery, left []string, told keeper.Told) (*keeper.Unsaved, error)
	Decline(ctx context.Context, d *event.Delivery) error
	Refused(ctx context.Context, d *event.Delivery) error
	NoteVerdict(ctx context.Context, d *event.Delivery, v contract.Verdict) error
	Failed(ctx context.Context, d *event.Delivery, outcome event.Outcome, reason string) error
}

// Healths keeps an integration's health beyond its actor. *health.Store implements it, and documents the methods.
type Healths interface {
	Last(ctx context.Context, id string) *event.Health
	Announce(ctx context.Context, h event.Health, before event.State, byAdmin bool)
	NoteFull(id string, err error)
	LogFull(id string) string
}
