package alerts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/clock"
)

// WatchConfig configures [NewWatch]. Fields without a default are required, except Logger.
type WatchConfig struct {
	// Find returns the active incidents of the nodes and the log. It fails while their state is unknown.
	Find      func(ctx context.Context) ([]Incident, error)
	Ledger    Ledger
	Publisher Publisher
	// Direct sends a notice immediately, bypassing the log. It skips the recipients in told, and adds those
	// that it notifies.
	Direct func(ctx context.Context, n Notice, told map[string]bool) error
	// First reports whether this node is the one, among the connected nodes, that sends direct alerts.
	First  func() bool
	Memory Memory
	// AdminURL returns the address of the admin page, for links.
	AdminURL func() string

	Every        time.Duration // interval between checks; default 15 s
	TellAfter    time.Duration // how long an incident lasts before an alert is sent; default 1 min
	ResolveAfter time.Duration // how long an incident must be gone to be resolved; default 2 min

	Clock  *clock.Clock     // nil is the real time
	Now    func() time.Time // default Clock.Now
	Logger zerolog.Logger
}

// DefaultTellAfter is longer than a node takes to restart, so a restart causes no alert.
const DefaultTellAfter = time.Minute

// Memory stores a single value on this node, outside the log, across restarts.
type Memory interface {
	Read() ([]byte, error) // returns nil if there is no value
	Write(data []byte) error
	Remove() error
}

// Watch sends one alert for each incident of the nodes or the log, and one notice when it is resolved.
type Watch struct {
	mu  sync.Mutex // guards the settings that Change updates
	cfg WatchConfig

	told    *outageAlert // this node's direct alert, or nil
	writing sync.Mutex   // serializes this node's updates to the Ledger
}

// NewWatch returns a Watch.
func NewWatch(cfg WatchConfig) *Watch {
	cfg.Every = cmp.Or(cfg.Every, DefaultEvery)
	cfg.TellAfter = cmp.Or(cfg.TellAfter, DefaultTellAfter)
	cfg.ResolveAfter = cmp.Or(cfg.ResolveAfter, DefaultResolveAfter)
	if cfg.Now == nil {
		cfg.Now = cfg.Clock.Now
	}
	told, err := loadOutageAlert(cfg.Memory)
	if err != nil { // at worst, an alert is sent twice
		cfg.Logger.Warn().Err(err).Msg("cannot read the record of direct alerts; an alert may be sent twice")
	}
	return &Watch{cfg: cfg, told: told}
}

// Change updates Every, TellAfter and ResolveAfter. The new values apply from the next check.
func (w *Watch) Change(every, tellAfter, resolveAfter time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cfg.Every, w.cfg.TellAfter, w.cfg.ResolveAfter = every, tellAfter, resolveAfter
}

func (w *Watch) config() WatchConfig {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.cfg
}

// Lead publishes alerts through the log until ctx is done. Only one node should run it at a time, but running
// two is safe.
func (w *Watch) Lead(ctx context.Context) error {
	return repeat(ctx, w.cfg.Clock.NewLoop("incidents"), w.Look, w.every, &w.cfg.Logger, "cannot evaluate or send node alerts; retrying")
}

// Run sends direct alerts about log outages until ctx is done. Every node runs it all the time.
func (w *Watch) Run(ctx context.Context) error {
	return repeat(ctx, w.cfg.Clock.NewLoop("log-alerts"), w.LookAtLog, w.every, &w.cfg.Logger, "cannot send the log outage alert to every recipient; retrying")
}

func (w *Watch) every() time.Duration { return w.config().Every }

// repeat calls look immediately and then periodically, until ctx is done. It logs only the first of consecutive failures.
func repeat(ctx context.Context, loop *clock.Loop, look func(context.Context) error, every func() time.Duration, log *zerolog.Logger, says string) error {
	defer loop.End()
	for failing := false; ; {
		err := look(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil && !failing {
			log.Warn().Err(err).Msg(says)
		}
		failing = err != nil
		if !loop.Poll(ctx, every()) {
			return nil
		}
	}
}

// Look checks for incidents once and publishes any pending notices. If it fails, the next call retries the work.
func (w *Watch) Look(ctx context.Context) error {
	w.writing.Lock()
	defer w.writing.Unlock()
	before, revision, err := w.load(ctx)
	if err != nil {
		return err
	}
	found, err := w.cfg.Find(ctx)
	if err != nil {
		return fmt.Errorf("check node health: %w", err)
	}
	cfg := w.config()
	s, changed := before.next(found, cfg.Now().UTC(), &cfg)
	b := outbox{cfg.Ledger, cfg.Publisher, &cfg.Logger}
	return b.flush(ctx, &s, &s.Untold, changed, revision)
}

func (w *Watch) load(ctx context.Context) (s watchState, revision uint64, err error) {
	data, revision, err := w.cfg.Ledger.Load(ctx)
	if err != nil {
		return s, 0, fmt.Errorf("load incident state: %w", err)
	}
	s, err = decodeWatchState(data)
	return s, revision, err
}

// outbox stores a state and publishes its pending notices.
type outbox struct {
	ledger    Ledger
	publisher Publisher
	log       *zerolog.Logger
}

// flush stores the state if it changed, publishes its pending notices, and then stores the state without them.
func (b *outbox) flush(ctx context.Context, state any, untold *[]Notice, changed bool, revision uint64) (err error) {
	if changed {
		if revision, err = save(ctx, b.ledger, state, revision); err != nil {
			return err
		}
	}
	if len(*untold) == 0 {
		return nil
	}
	all := len(*untold)
	*untold, err = b.publish(ctx, *untold)
	if len(*untold) < all {
		_, failed := save(ctx, b.ledger, state, revision)
		err = errors.Join(err, failed)
	}
	return err
}

// publish publishes notices in order, and returns the unpublished ones. A failure blocks later notices on the
// same channel, but not on other channels.
func (b *outbox) publish(ctx context.Context, all []Notice) (left []Notice, err error) {
	var errs []error
	for _, n := range all {
		if !slices.ContainsFunc(left, func(before Notice) bool { return before.Channel == n.Channel }) {
			err := b.publisher.Publish(ctx, n)
			if err == nil {
				b.log.Warn().Str("event_id", n.ID).Str("channel", n.Channel).RawJSON("alert", n.Payload).Msg(n.Type)
				continue
			}
			errs = append(errs, fmt.Errorf("publishing %s on %s: %w", n.ID, n.Channel, err))
		}
		left = append(left, n)
	}
	return left, errors.Join(errs...)
}
