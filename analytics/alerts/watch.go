package alerts

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"
)

// WatchConfig is what NewWatch needs. All are required, but for those with a default.
type WatchConfig struct {
	// Find returns what is wrong with the nodes and the log now. It fails while that cannot be known.
	Find      func(ctx context.Context) ([]Incident, error)
	Ledger    Ledger
	Publisher Publisher
	// Direct tells people at once, without the log. told has whom it need not tell any more, and gets those that it told.
	Direct func(ctx context.Context, n Notice, told map[string]bool) error
	// First reports whether it is for this node to do so, of those that see each other.
	First  func() bool
	Memory Memory

	Every        time.Duration // between two looks; default 15 s
	TellAfter    time.Duration // for how long something is wrong until people are told; default 1 min
	ResolveAfter time.Duration // for how long it is not wrong any more until people are told so; default 2 min

	Now    func() time.Time // default time.Now
	Logger zerolog.Logger
}

// DefaultTellAfter is longer than the restart of a node takes.
const DefaultTellAfter = time.Minute

// Memory keeps one value of this node over restarts, outside the log.
type Memory interface {
	Read() ([]byte, error) // nil: there is none
	Write(data []byte) error
	Remove() error
}

// Watch tells people of what is wrong with the nodes and the log, and that it is over, each once.
type Watch struct {
	mu  sync.Mutex // of what Change changes
	cfg WatchConfig

	told    *toldLoss  // of this node; nil: none
	writing sync.Mutex // of the Ledger's value, by this node
}

// NewWatch returns a Watch, or an error that names what is missing.
func NewWatch(cfg WatchConfig) (*Watch, error) {
	if cfg.Find == nil || cfg.Ledger == nil || cfg.Publisher == nil || cfg.Direct == nil || cfg.First == nil || cfg.Memory == nil {
		return nil, errors.New("alerts: Find, Ledger, Publisher, Direct, First and Memory are required")
	}
	setDefault(&cfg.Every, DefaultEvery)
	setDefault(&cfg.TellAfter, DefaultTellAfter)
	setDefault(&cfg.ResolveAfter, DefaultResolveAfter)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	told, err := recallLoss(cfg.Memory)
	if err != nil { // people may be told again
		cfg.Logger.Warn().Err(err).Msg("cannot read the record of direct alerts; an alert may be sent twice")
	}
	return &Watch{cfg: cfg, told: told}, nil
}

// Change has other values of WatchConfig.Every, TellAfter and ResolveAfter count from the next look on.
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

// Lead tells people by the log, until ctx ends. One node should do so at a time; two do no harm.
func (w *Watch) Lead(ctx context.Context) error {
	return w.repeat(ctx, w.Look, "cannot evaluate or send node alerts; retrying")
}

// Run tells people that nothing can be stored, until ctx ends. All nodes do so at any time.
func (w *Watch) Run(ctx context.Context) error {
	return w.repeat(ctx, w.LookAtLog, "cannot send the log outage alert to every recipient; retrying")
}

// repeat calls look again and again, and logs the first failure of several.
func (w *Watch) repeat(ctx context.Context, look func(context.Context) error, says string) error {
	failing := false
	for {
		err := look(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil && !failing {
			w.cfg.Logger.Warn().Err(err).Msg(says)
		}
		failing = err != nil
		next := time.NewTimer(w.config().Every)
		select {
		case <-next.C:
		case <-ctx.Done():
			next.Stop()
			return nil
		}
	}
}

// Look looks once, and publishes what is to be told. What fails is done by the next call.
func (w *Watch) Look(ctx context.Context) error {
	w.writing.Lock()
	defer w.writing.Unlock()
	data, revision, err := w.cfg.Ledger.Load(ctx)
	if err != nil {
		return fmt.Errorf("load incident state: %w", err)
	}
	before, err := decodeWatched(data)
	if err != nil {
		return err
	}
	found, err := w.cfg.Find(ctx)
	if err != nil {
		return fmt.Errorf("check node health: %w", err)
	}
	cfg := w.config()
	s, changed := before.next(found, cfg.Now().UTC(), &cfg)
	b := book{cfg.Ledger, cfg.Publisher, &cfg.Logger}
	return b.settle(ctx, &s, &s.Untold, changed, revision)
}

// book writes a state and tells what it says is untold.
type book struct {
	ledger    Ledger
	publisher Publisher
	log       *zerolog.Logger
}

// settle keeps a state if it has changed, publishes what is untold of it, and keeps what is left then.
func (b *book) settle(ctx context.Context, state any, untold *[]Notice, changed bool, revision uint64) (err error) {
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

// publish returns what could not be published, and what is of the same channel behind it; other channels do not wait for it.
func (b *book) publish(ctx context.Context, all []Notice) (left []Notice, err error) {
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
