package alerts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/analytics"
)

// Source tells how fast each vendor's budgets burn now, by all pairs of windows that it can tell of.
type Source interface {
	// Since is how far back it knows of all; zero: as far as anybody asks.
	Burn(ctx context.Context) (rows []analytics.BurnRow, since time.Time, err error)
}

// Ledger keeps one value over restarts.
type Ledger interface {
	// Load returns the value and its revision; nil and 0 where there is none.
	Load(ctx context.Context) (data []byte, revision uint64, err error)
	// Save sets the value if it still has that revision, and else fails.
	Save(ctx context.Context, data []byte, revision uint64) (uint64, error)
}

// Publisher publishes events. One of an id that it has published before changes nothing.
type Publisher interface {
	Publish(ctx context.Context, n Notice) error
}

// Config is what New needs. The first three are required.
type Config struct {
	Source    Source
	Ledger    Ledger
	Publisher Publisher
	// Incidents returns what is wrong now, with the budgets that burn; alerts tell of a vendor in its incident's words.
	// Default: there are none.
	Incidents func(ctx context.Context, burning []Burning) []Incident

	Every        time.Duration // between two looks; default 15 s
	ResolveAfter time.Duration // of no burning, until an alert is over; default 2 min
	MinFailures  uint64        // in the long window, below which nobody is told; default 5

	Now     func() time.Time      // default time.Now
	Metrics prometheus.Registerer // nil: none are kept
	Logger  zerolog.Logger
}

// The defaults.
const (
	DefaultEvery        = 15 * time.Second
	DefaultResolveAfter = 2 * time.Minute
	DefaultMinFailures  = 5
)

// Evaluator looks at what burns and tells of it. One should run on one node at a time; two do no harm.
type Evaluator struct {
	mu      sync.Mutex // of what Change changes
	cfg     Config
	metrics metrics
}

// New returns an Evaluator, or an error that names what is missing.
func New(cfg Config) (*Evaluator, error) {
	if cfg.Source == nil || cfg.Ledger == nil || cfg.Publisher == nil {
		return nil, errors.New("alerts: Source, Ledger and Publisher are required")
	}
	setDefault(&cfg.Every, DefaultEvery)
	setDefault(&cfg.ResolveAfter, DefaultResolveAfter)
	setDefault(&cfg.MinFailures, DefaultMinFailures)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Incidents == nil {
		cfg.Incidents = func(context.Context, []Burning) []Incident { return nil }
	}
	if cfg.Every < 0 || cfg.ResolveAfter < 0 {
		return nil, fmt.Errorf("alerts: Every (%v) and ResolveAfter (%v) must be positive", cfg.Every, cfg.ResolveAfter)
	}
	m, err := newMetrics(cfg.Metrics)
	if err != nil {
		return nil, fmt.Errorf("alerts: metrics: %w", err)
	}
	return &Evaluator{cfg: cfg, metrics: m}, nil
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// Change has other values of Config.Every, ResolveAfter and MinFailures count from the next look on.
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

// Run evaluates at once and then again and again, until ctx ends.
func (e *Evaluator) Run(ctx context.Context) error {
	defer e.metrics.open(nil) // what is open is another node's to tell
	every := e.config().Every
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	failing := false
	for {
		err := e.Evaluate(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil && !failing {
			e.cfg.Logger.Warn().Err(err).Msg("cannot evaluate burn rate alerts; retrying")
		}
		failing = err != nil
		e.metrics.evaluated(err)
		if now := e.config().Every; now != every {
			every = now
			ticker.Reset(every)
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil
		}
	}
}

// Evaluate looks once and publishes what is to be told. What fails is done by the next call.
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
	s, changed := before.next(rows, func(burning []Burning) []Incident { return cfg.Incidents(ctx, burning) }, since, cfg.Now().UTC(), &cfg)
	e.metrics.open(s.Alerts)
	b := book{cfg.Ledger, cfg.Publisher, &cfg.Logger}
	return b.settle(ctx, &s, &s.Untold, changed, revision)
}

// save keeps a state in a ledger, and returns its revision.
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
