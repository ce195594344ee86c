package recording

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/oklog/run"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"golang.org/x/sync/semaphore"

	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/job"
)

// Special values of Config.DSN.
const (
	Auto     = "auto"     // use the embedded engine if it is installed; otherwise records wait in the log
	Embedded = "embedded" // use the embedded engine, and fail if it cannot start
	Off      = "off"      // records wait in the log
)

// Config configures a Recording.
type Config struct {
	DSN     string // a ClickHouse DSN, or Auto, Embedded or Off
	Cluster string // name of the ClickHouse cluster; "" for a single server
	Library string // path of the embedded engine; "" searches for it
	Dir     string // data directory of the embedded engine
	Node    string
	Alone   bool // no other node shares the log
	Source  analytics.Source
	Busy    func() bool // see analytics.RecorderConfig
	// Weddings fills the views of weddings whenever the result of WeddingsRevision changes.
	Weddings         model.WeddingScan
	WeddingsRevision func(context.Context) (uint64, error)
	// Names returns the names and owners of the integrations by ID, which are copied with the weddings.
	Names func() map[string]analytics.Integration
	// Lead calls run while this node owns the named lease, so that only one node runs it at a time.
	Lead        func(ctx context.Context, name string, run func(ctx context.Context) error) error
	StopTimeout time.Duration // how long the embedded engine may take to stop
	Clock       *clock.Clock  // ends the windows of the burn rates; nil is the real time
	Metrics     prometheus.Registerer
	Tracer      *tracing.Tracer
	Logger      zerolog.Logger
	Jobs        *job.Supervisor // supervises the recorder and the copy of the weddings
}

// Recording copies records from the log to ClickHouse. Its methods are safe for concurrent use.
type Recording struct {
	cfg     Config
	copying *semaphore.Weighted

	state   atomic.Value          // a string that says why there is no recorder
	books   atomic.Pointer[Books] // nil until there is a recorder
	leading atomic.Bool           // this node owns the recorder lease
}

// New returns a Recording. Use AddTo to run it.
func New(cfg Config) *Recording {
	r := &Recording{cfg: cfg, copying: semaphore.NewWeighted(1)}
	r.state.Store(r.firstState())
	return r
}

const (
	stateStarting = "starting: records wait in the log"
	stateOff      = "off: records wait in the log, which keeps the newest"
	stateMissing  = "none: records wait in the log"
	stateShared   = "none: records wait in the log; set clickhouse.dsn to a ClickHouse server that all nodes of the cluster can reach"
)

// Current returns the store for queries, or nil if there is none or its schema is still being migrated.
func (r *Recording) Current() *analytics.Store {
	if b := r.Books(); b != nil {
		return b.Store
	}
	return nil
}

// Trouble returns the reason why records are not reaching ClickHouse, or "" if they are.
func (r *Recording) Trouble() string {
	b := r.books.Load()
	if b == nil {
		state, _ := r.state.Load().(string)
		return state
	}
	switch status := b.recorder.Status(); {
	case r.migrating(status):
		return stateStarting
	case status.Connected, !r.records():
		return ""
	default:
		return fmt.Sprintf("not connected since %s, %d records wait in the log: %s", status.Since.UTC().Format(time.RFC3339), status.Lag, status.LastError)
	}
}

// Starts reports whether ClickHouse is still starting.
func (r *Recording) Starts() bool { return r.Trouble() == stateStarting }

// records reports whether this node is the one that migrates the schema and records.
func (r *Recording) records() bool { return r.leading.Load() || r.cfg.Alone }

// migrating reports whether this node has yet to finish migrating the schema.
func (r *Recording) migrating(s analytics.RecorderStatus) bool {
	return r.records() && !s.Connected && s.LastError == ""
}

// AddTo adds the engine and the recorder to the group. The recorder is stopped before the engine.
func (r *Recording) AddTo(group *run.Group) {
	recorder, stopRecorder := context.WithCancel(context.Background())
	engine, stopEngine := context.WithCancel(context.Background())
	dsn := make(chan string, 1)
	recorded := make(chan struct{})
	group.Add(func() error {
		defer close(recorded)
		return r.record(recorder, dsn)
	}, func(error) { stopRecorder(); <-recorded })
	group.Add(func() error { return r.keepEngine(engine, dsn) }, func(error) { stopEngine() })
}

// record waits for a DSN and then runs the recorder until ctx is done.
func (r *Recording) record(ctx context.Context, dsn <-chan string) error {
	var address string
	select {
	case address = <-dsn:
	case <-ctx.Done():
		return nil
	}
	store, err := analytics.Open(address, r.cfg.Cluster)
	if err != nil {
		return fmt.Errorf("clickhouse: %w", err)
	}
	defer func() { _ = store.Close() }()
	rec := analytics.NewRecorder(store, r.cfg.Source, analytics.RecorderConfig{
		Name: r.cfg.Node, Busy: r.cfg.Busy, Tracer: r.cfg.Tracer, Registerer: r.cfg.Metrics, Logger: r.cfg.Logger,
	})
	books := &Books{store, rec, r}
	r.books.Store(books)
	if !r.cfg.Alone {
		migration, migrating := job.WithContext(ctx)
		defer migration.Stop()
		migration.Go(func() error { return r.migrate(migrating, store) })
	}
	err = r.cfg.Lead(ctx, recorderLease, func(ctx context.Context) error {
		r.leading.Store(true)
		defer r.leading.Store(false)
		var copier sync.WaitGroup
		defer copier.Wait() // Run returns only when ctx is done
		copier.Go(func() { r.cfg.Jobs.Loop(ctx, "analytics-weddings", books.followWeddings) })
		return r.cfg.Jobs.Run(ctx, "analytics-recorder", rec.Run)
	})
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("recorder: %w", err)
	}
	return nil
}

// migrate tries until the schema is up to date. This node's reports need that even while a node of the previous release records.
func (r *Recording) migrate(ctx context.Context, store *analytics.Store) error {
	pauses := backoff.Backoff{First: time.Second, Max: time.Minute}
	for {
		err := store.Migrate(ctx)
		if err == nil {
			return nil
		}
		r.cfg.Logger.Debug().Err(err).Msg("cannot migrate ClickHouse; retrying") // the recorder reports outages
		if !pauses.Wait(ctx) {
			return nil
		}
	}
}

// recorderLease is the name of the lease that the recording node owns.
const recorderLease = "recorder"

// embeds reports whether the configuration asks for the embedded engine.
func (r *Recording) embeds() bool {
	return r.cfg.DSN == Auto || r.cfg.DSN == Embedded
}

// firstState returns the state before the engine starts, so that a node that will never record says so immediately.
func (r *Recording) firstState() string {
	switch {
	case r.cfg.DSN == Off:
		return stateOff
	case r.embeds() && !r.cfg.Alone:
		return stateShared
	default:
		return stateStarting
	}
}

// keepEngine sends the DSN for the recorder, after starting the embedded engine if needed. It blocks until ctx is done.
func (r *Recording) keepEngine(ctx context.Context, dsn chan<- string) error {
	switch {
	case r.firstState() != stateStarting:
	case r.embeds():
		return r.runEngine(ctx, dsn)
	default:
		dsn <- r.cfg.DSN
	}
	<-ctx.Done()
	return nil
}

// runEngine runs the embedded engine until ctx is done. The engine restarts automatically after a crash.
func (r *Recording) runEngine(ctx context.Context, dsn chan<- string) error {
	engine, err := embedded.Start(ctx, embedded.Config{Dir: r.cfg.Dir, Library: r.cfg.Library, Logger: r.cfg.Logger})
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return nil // stopped during startup
	case r.cfg.DSN == Embedded:
		return fmt.Errorf("clickhouse.dsn is embedded: %w", err)
	default:
		r.state.Store(stateMissing + ": " + err.Error())
		r.cfg.Logger.Warn().Err(err).Msg("ClickHouse is not available; records wait in the log")
		<-ctx.Done()
		return nil
	}
	r.cfg.Logger.Info().Str("version", engine.Version()).Msg("embedded ClickHouse started")
	dsn <- engine.DSN()
	select {
	case <-engine.Done():
		r.cfg.Logger.Error().Err(engine.Err()).Msg("embedded ClickHouse has exited; records wait in the log")
		<-ctx.Done()
		return nil
	case <-ctx.Done():
	}
	stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.cfg.StopTimeout)
	defer cancel()
	return engine.Stop(stop)
}
