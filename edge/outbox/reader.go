package outbox

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/keeper/privacy"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

// Log reads the stored events. *journal.Journal implements it.
type Log interface {
	Bounds(ctx context.Context) (first, last uint64, err error)
	History(ctx context.Context, channel string, after uint64, limit int) ([]eventlog.Entry, error)
}

// Config configures [New].
type Config struct {
	Database *pgx.ConnConfig // from [ParseDSN]; only Run needs it
	Log      Log
	Ingest   *ingest.Ingest
	Mirror   func(context.Context, mirror.Writes) (refusals []error, err error) // see [mirror.Service.Apply]
	Receipts *buckets.Bucket
	Weddings *weddings.Client
	Now      func() time.Time                                  // decides which weddings are past
	ClassOf  func(...*event.Event) priority.Class              // optional; without it, all rows keep their order
	Erased   func(context.Context) (privacy.Tombstones, error) // optional
	HasRoom  func(context.Context) bool                        // optional; without it, writes that lacked room stay set aside
	Metrics  prometheus.Registerer                             // optional
	Logger   zerolog.Logger

	// Subjects returns the subjects that exist in wedsync and have been reconciled, sorted.
	Subjects func(context.Context) ([]string, error)
	// Reconfigured returns a channel that is replaced when the settings or the agencies change.
	Reconfigured func() <-chan struct{}
	// HasMessages reports whether messages to a supplier have yet to be sent.
	HasMessages func(ctx context.Context, supplier string) (bool, error)

	AutoApprove bool // no removal waits
}

const maxLag = 30 * time.Second // a longer lag is unhealthy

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
	waiting int64     // invalid rows that wait for approval
	today   string    // see Reader.Today
	loading int64     // pending rows of a first load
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
	metrics.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "wedsync_outbox_loading_rows", Help: "Rows of a first load that are left. 0 on nodes that are not reading the outbox.",
	}, func() float64 { return float64(r.current().loading) })
	return r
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
		return "its role lacks a grant on wedsync.outbox; see docs/build/database.md"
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
	switch s := r.current(); {
	case s.waiting > 0:
		return fmt.Sprintf(`%d set aside, %d of them with removals that may be an accident; restore the rows, or run "wedsync outbox approve"`,
			s.invalid, s.waiting)
	case s.invalid > 0:
		return fmt.Sprintf("%d set aside; the error column of wedsync.outbox has the reasons", s.invalid)
	}
	return ""
}

// Today describes the removals that wait although their weddings are imminent, or returns "". The text is public, so it names no couple.
func (r *Reader) Today(context.Context) string { return r.current().today }
