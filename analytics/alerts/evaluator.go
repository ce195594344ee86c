package alerts

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster/clock"
)

// Source reports each vendor's current burn rates, for all window pairs that it has data for.
type Source interface {
	// Burn also returns the time since which its data is complete, or the zero time if it covers every window.
	Burn(ctx context.Context) (rows []model.BurnRow, since time.Time, err error)
}

// Ledger stores a single value durably.
type Ledger interface {
	// Load returns the value and its revision, or nil and 0 if there is none.
	Load(ctx context.Context) (data []byte, revision uint64, err error)
	// Save stores the value and returns the new revision. It fails if the current revision is not the given one.
	Save(ctx context.Context, data []byte, revision uint64) (uint64, error)
}

// Publisher publishes notices as events. Publishing the same id again has no effect.
type Publisher interface {
	Publish(ctx context.Context, n Notice) error
}

// Config configures [New]. Fields without a default are required, except Metrics, Vendors and Logger.
type Config struct {
	Source    Source
	Ledger    Ledger
	Publisher Publisher
	// Incidents returns the active incidents, given the burning budgets. An alert includes the text
	// of its incident, and a vendor that is down or rejects requests alerts whatever its burn rate.
	Incidents func(ctx context.Context, burning []Burning) []Incident
	// Recent returns the outcomes of each integration's deliveries in the last window, including those that are pending and late.
	Recent func(ctx context.Context, window time.Duration) []Outcome
	// Delays returns the work that wedsync's own limits make late, for which no vendor gets a latency alert.
	Delays func() []Delay
	// Outcomes checks whether everything arrived after an outage.
	Outcomes Outcomes
	// AdminURL returns the address of the admin page, for links.
	AdminURL func() string

	Every        time.Duration // interval between evaluations; default 15 s
	ResolveAfter time.Duration // time without burning before an alert is resolved; default 2 min
	MinFailures  uint64        // failures in the long window needed for an alert; default 5

	Clock   *clock.Clock     // nil is the real time
	Now     func() time.Time // default Clock.Now
	Metrics prometheus.Registerer
	Vendors []string // those that the metrics have a series for
	Logger  zerolog.Logger
}

// Defaults for [Config].
const (
	DefaultEvery        = 15 * time.Second
	DefaultResolveAfter = 2 * time.Minute
	DefaultMinFailures  = 5
)

// Evaluator checks burn rates and publishes alerts. Only one node should run it at a time, but running two is safe.
type Evaluator struct {
	mu      sync.Mutex // guards the settings that Change updates
	cfg     Config
	metrics metrics
}

// New returns an Evaluator.
func New(cfg Config) *Evaluator {
	cfg.Every = cmp.Or(cfg.Every, DefaultEvery)
	cfg.ResolveAfter = cmp.Or(cfg.ResolveAfter, DefaultResolveAfter)
	cfg.MinFailures = cmp.Or(cfg.MinFailures, DefaultMinFailures)
	if cfg.Now == nil {
		cfg.Now = cfg.Clock.Now
	}
	return &Evaluator{cfg: cfg, metrics: newMetrics(cfg.Metrics, cfg.Vendors)}
}

// Change updates Every, ResolveAfter and MinFailures. The new values apply from the next evaluation.
func (e *Evaluator) Change(every, resolveAfter time.Duration, minFailures uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.cfg.Every, e.cfg.ResolveAfter, e.cfg.MinFailures = every, resolveAfter, minFailures
}

func (e *Evaluator) config() Config {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.cfg
}

// Run evaluates immediately and then periodically, until ctx is done.
func (e *Evaluator) Run(ctx context.Context) error {
	defer e.metrics.open(&state{}) // another node reports the active alerts from now on
	evaluate := func(ctx context.Context) error {
		err := e.Evaluate(ctx)
		if ctx.Err() == nil {
			e.metrics.evaluated(err)
		}
		return err
	}
	loop := e.cfg.Clock.NewLoop("alerts")
	return repeat(ctx, loop, evaluate, func() time.Duration { return e.config().Every }, &e.cfg.Logger, "cannot evaluate burn rate alerts; retrying")
}

// Evaluate checks the burn rates once and publishes any pending notices. If it fails, the next call retries
// the work.
func (e *Evaluator) Evaluate(ctx context.Context) error {
	data, revision, err := e.cfg.Ledger.Load(ctx)
	if err != nil {
		return fmt.Errorf("load burn alert state: %w", err)
	}
	before, err := decodeState(data)
	if err != nil {
		return err
	}
	rows, since, err := e.cfg.Source.Burn(ctx)
	if err != nil {
		return fmt.Errorf("read burn rates: %w", err)
	}
	cfg := e.config()
	s, err := before.next(ctx, rows, since, cfg.Now().UTC(), &cfg)
	if err != nil {
		return err
	}
	e.metrics.open(&s)
	b := outbox{cfg.Ledger, cfg.Publisher, &cfg.Logger}
	return b.flush(ctx, &s, &s.Untold, !s.equal(&before), revision)
}

// save stores a state in a ledger and returns the new revision.
func save(ctx context.Context, to Ledger, state any, revision uint64) (uint64, error) {
	data, err := json.Marshal(state)
	if err != nil {
		return 0, err
	}
	if revision, err = to.Save(ctx, data, revision); err != nil {
		return 0, fmt.Errorf("save alert state: %w", err)
	}
	return revision, nil
}
