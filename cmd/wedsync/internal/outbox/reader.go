package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/ingest"
)

// Log reads the stored events. [*journal.Journal] implements it.
type Log interface {
	Bounds(ctx context.Context) (first, last uint64, err error)
	History(ctx context.Context, channel string, after uint64, limit int) ([]journal.Entry, error)
}

// Config configures [New].
type Config struct {
	Database *pgx.ConnConfig // from [ParseDSN]; only Run needs it
	Log      Log
	Ingest   *ingest.Ingest
	Metrics  prometheus.Registerer // optional
	Logger   zerolog.Logger
}

const (
	pollEvery  = 50 * time.Millisecond // while the outbox is empty; LISTEN does not work through a pooler
	maxPause   = 5 * time.Second       // between failed attempts
	countEvery = time.Second           // how often the invalid rows are counted
	maxLag     = 30 * time.Second      // a longer lag is unhealthy
	searchPage = 256                   // events per read of the log
)

// Reader publishes an outbox. Its methods are safe for concurrent use, but only one call of Run may be active.
type Reader struct {
	cfg       Config
	published prometheus.Counter

	mu    sync.Mutex
	state state
}

// state is the health of a running reader. It is zero while the reader does not run.
type state struct {
	oldest  time.Time // when the oldest pending row was inserted; if there was none, when that was last checked
	invalid int64     // rows that are set aside
	err     error     // of the last attempt
}

// New returns a Reader and registers its metrics.
func New(cfg Config) *Reader {
	r, metrics := &Reader{cfg: cfg}, promauto.With(cfg.Metrics)
	r.published = metrics.NewCounter(prometheus.CounterOpts{
		Name: "wedsync_outbox_published_total", Help: "Rows of the outbox that this node has published.",
	})
	metrics.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "wedsync_outbox_lag_seconds",
		Help: "Age of the outbox's oldest pending row. It also grows while the database cannot be read. 0 on nodes that are not reading the outbox.",
	}, func() float64 { return r.current().lag().Seconds() })
	metrics.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "wedsync_outbox_invalid_rows", Help: "Rows of the outbox that are set aside. 0 on nodes that are not reading the outbox.",
	}, func() float64 { return float64(r.current().invalid) })
	return r
}

// Run publishes the outbox until ctx is done, and then returns nil. It retries after every error.
func (r *Reader) Run(ctx context.Context) error {
	t := &table{config: r.cfg.Database}
	defer t.close(ctx)
	r.update(func(s *state) { s.oldest = time.Now() })
	defer r.update(func(s *state) { *s = state{} })
	r.cfg.Logger.Info().Str("host", t.config.Host).Str("database", t.config.Database).Msg("reading the outbox")
	var (
		unsettled results // kept while the database is unavailable, so that these rows need no search
		counted   time.Time
	)
	step := func() (busy bool, err error) {
		if err := t.settle(ctx, unsettled); err != nil {
			return false, err
		}
		if unsettled = (results{}); time.Since(counted) >= countEvery {
			invalid, err := t.countInvalid(ctx)
			if err != nil {
				return false, err
			}
			counted = time.Now()
			r.update(func(s *state) { s.invalid = invalid })
		}
		unsettled, err = r.publishNext(ctx, t)
		return !unsettled.empty(), err
	}
	for pause := time.Duration(0); ; {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			_ = t.settle(ctx, unsettled) // otherwise, the next reader finds these rows in the log
			return nil
		}
		busy, err := step()
		if err != nil && ctx.Err() == nil && fmt.Sprint(r.current().err) != err.Error() {
			r.cfg.Logger.Error().Err(err).Msg("cannot publish the outbox; retrying")
		}
		r.update(func(s *state) { s.err = err })
		switch {
		case err != nil:
			pause = min(max(2*pause, pollEvery), maxPause)
		case busy:
			pause = 0
		default:
			pause = pollEvery
		}
	}
}

// publishNext publishes one batch. It returns the finished rows even if others have failed.
func (r *Reader) publishNext(ctx context.Context, t *table) (done results, err error) {
	rows, err := t.pending(ctx)
	if err != nil {
		return done, err
	}
	var age float64
	var keys rowKeys
	for _, row := range rows {
		age = max(age, row.Age)
		keys.add(row)
	}
	r.update(func(s *state) { s.oldest = time.Now().Add(-time.Duration(age * float64(time.Second))) })
	if len(rows) == 0 {
		return done, nil
	}
	_, position, err := r.cfg.Log.Bounds(ctx)
	if err != nil {
		return done, err
	}
	if err := t.claim(ctx, keys, position); err != nil {
		return done, err
	}
	return r.publish(ctx, rows)
}

// publish publishes claimed rows on the channels that do not have them yet.
func (r *Reader) publish(ctx context.Context, rows []row) (done results, err error) {
	setAside := func(invalid row, reason error) {
		r.cfg.Logger.Warn().Int64("row", invalid.Seq).Msg("setting an invalid row of the outbox aside; its error column has the reason")
		done.invalid.add(invalid)
		done.reasons = append(done.reasons, strings.ToValidUTF8(reason.Error(), "?"))
	}
	stored, err := r.search(ctx, rows)
	if err != nil {
		return done, err
	}
	var sent []row
	var broadcasts []ingest.Broadcast
	for _, row := range rows {
		b, err := row.broadcast()
		b.Channels = slices.DeleteFunc(b.Channels, func(channel string) bool { return stored[placement{row.ID, channel}] })
		switch {
		case err != nil:
			setAside(row, err)
		case len(b.Channels) == 0:
			done.published.add(row)
		default:
			sent, broadcasts = append(sent, row), append(broadcasts, b)
		}
	}
	passed := false // a later row is published
	for i, o := range slices.Backward(r.cfg.Ingest.PublishAll(ctx, broadcasts)) {
		switch {
		case o.Refused == nil:
			done.published.add(sent[i])
			passed = true
			r.published.Inc()
		// Later events do not wait for one that fails unexpectedly, so an automatic retry could break the order.
		case o.Refused.RetryAfter == 0 && (o.Refused.Status < http.StatusInternalServerError || passed):
			setAside(sent[i], o.Refused)
		default:
			err = fmt.Errorf("storing events: %w", o.Refused.Err)
		}
	}
	return done, err
}

// placement is an event on one channel.
type placement struct{ id, channel string }

// search reports which channels have the events of the rows that were claimed before.
func (r *Reader) search(ctx context.Context, rows []row) (map[placement]bool, error) {
	stored, from := map[placement]bool{}, map[string]uint64{}
	for _, row := range rows {
		if row.Position == nil {
			continue
		}
		b, _ := row.broadcast() // an invalid row has no channels
		for _, channel := range b.Channels {
			stored[placement{row.ID, channel}] = false
			if _, ok := from[channel]; !ok && event.CheckChannel(channel) == nil {
				from[channel] = *row.Position // the lowest, because the rows are sorted by it
			}
		}
	}
	for channel, after := range from {
		for more := true; more; {
			entries, err := r.cfg.Log.History(ctx, channel, after, searchPage)
			if err != nil {
				return nil, err
			}
			for _, e := range entries {
				var ev struct{ ID string }
				_ = json.Unmarshal(e.Data, &ev) // an unreadable entry matches no row
				if _, wanted := stored[placement{ev.ID, channel}]; wanted {
					stored[placement{ev.ID, channel}] = true
				}
				after = e.Seq
			}
			more = len(entries) == searchPage
		}
	}
	return stored, nil
}

func (r *Reader) update(change func(*state)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.state)
}

func (r *Reader) current() state {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.state
}

func (s state) lag() time.Duration {
	if s.oldest.IsZero() {
		return 0
	}
	return time.Since(s.oldest)
}

// PostgreSQL's error codes.
const (
	undefinedTable        = "42P01"
	insufficientPrivilege = "42501"
)

// Trouble says why rows are delayed, or returns "". The text is public, so it names no host and no user.
func (r *Reader) Trouble(context.Context) string {
	s := r.current()
	switch refusal, ok := errors.AsType[*pgconn.PgError](s.err); {
	case ok && refusal.Code == undefinedTable:
		return `the table wedsync.outbox does not exist; create it with the SQL from "wedsync outbox init"`
	case ok && refusal.Code == insufficientPrivilege:
		return "its role lacks a grant on wedsync.outbox; see docs/backend.md"
	case errors.Is(s.err, errRowSecurity):
		return s.err.Error()
	case s.err != nil:
		return "its rows cannot be read or published, and the node's log says why"
	case s.lag() > maxLag:
		return fmt.Sprintf("its oldest row has been pending for %v", s.lag().Round(time.Second))
	}
	return ""
}

// Invalid describes the rows that are set aside, or returns "".
func (r *Reader) Invalid(context.Context) string {
	if n := r.current().invalid; n > 0 {
		return fmt.Sprintf("%d set aside; the error column of wedsync.outbox has the reasons", n)
	}
	return ""
}
