package audit

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/job"
)

// Recorder is the record log. Record returns once the record is durable, and deduplicates by msgID.
// Implementations must be safe for concurrent use.
type Recorder interface {
	Record(ctx context.Context, msgID string, r *event.Record) error
}

// Config configures [New].
type Config struct {
	Log     Recorder // required
	Node    string   // name of this node, for the records
	Queue   int      // maximum number of queued records; default 8192
	Writers int      // number of writer goroutines; default 4
	Logger  zerolog.Logger
	Jobs    *job.Supervisor       // optional; supervises the writers
	Clock   *clock.Clock          // nil is the real time
	Metrics prometheus.Registerer // optional
}

const defaultQueue = 8192 // queued audit records; if exceeded: further ones appear only in the node's log output

// retryAfter is how long a writer waits before it retries a failed write.
const retryAfter = 500 * time.Millisecond

// Log writes audit records asynchronously. It is safe for concurrent use.
type Log struct {
	cfg     Config
	queue   chan queued
	prefix  string // prefix of message ids
	count   atomic.Uint64
	stop    context.CancelFunc
	writers sync.WaitGroup

	written prometheus.Counter
	dropped prometheus.Counter

	mu     sync.RWMutex
	closed bool
}

// queued is a record that waits for a writer.
type queued struct {
	audit event.Audit
	end   func() // see clock.Clock.Begin
}

// New returns a Log and starts its writers.
func New(cfg Config) *Log {
	l := &Log{cfg: cfg, queue: make(chan queued, cmp.Or(cfg.Queue, defaultQueue)), prefix: "aud_" + rand.Text() + ":"}
	l.register(promauto.With(cfg.Metrics))
	ctx, cancel := context.WithCancel(context.Background())
	l.stop = cancel
	for range cmp.Or(cfg.Writers, 4) {
		l.writers.Go(func() { cfg.Jobs.Loop(ctx, "audit", l.write) })
	}
	return l
}

func (l *Log) register(auto promauto.Factory) {
	l.written = auto.NewCounter(prometheus.CounterOpts{
		Name: "wedsync_audit_records_total", Help: "Audit records written to the record log.",
	})
	l.dropped = auto.NewCounter(prometheus.CounterOpts{
		Name: "wedsync_audit_dropped_total", Help: "Audit records lost because the record log was unavailable and the queue was full. Should be 0.",
	})
	auto.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "wedsync_audit_waiting", Help: "Audit records queued for writing.",
	}, func() float64 { return float64(len(l.queue)) })
}

// Audit queues a record and never blocks. A zero At is set to the current time.
func (l *Log) Audit(a event.Audit) {
	if a.At.IsZero() {
		a.At = l.cfg.Clock.Now()
	}
	a.At = a.At.UTC()
	end := l.cfg.Clock.Begin("writing an audit record")
	l.mu.RLock()
	defer l.mu.RUnlock()
	if !l.closed {
		select {
		case l.queue <- queued{a, end}:
			return
		default:
		}
	}
	l.lose(a, nil)
	end()
}

// lose handles a record that cannot be written: it counts the loss and prints the record in the node's own log.
func (l *Log) lose(a event.Audit, err error) {
	l.dropped.Inc()
	l.cfg.Logger.Error().Err(err).Time("at", a.At).Str("actor", a.Actor).Str("action", a.Action).Str("target", a.Target).
		Str("outcome", a.Outcome).Str("from", a.From).Msg("an audit record could not be written")
}

// write moves records to the record log until the queue is closed and empty, or ctx is done.
func (l *Log) write(ctx context.Context) {
	for q := range l.queue {
		if err := job.Try(ctx, func() error { return l.record(ctx, &q.audit) }); err != nil {
			l.lose(q.audit, err)
		}
		q.end()
	}
}

// record writes one record, and retries until ctx is done.
func (l *Log) record(ctx context.Context, a *event.Audit) error {
	id := l.prefix + strconv.FormatUint(l.count.Add(1), 10) // retries reuse the id, in case an ack was lost
	for {
		err := l.cfg.Log.Record(ctx, id, &event.Record{V: event.Version, Node: l.cfg.Node, Audit: a})
		if err == nil {
			l.written.Inc()
			return nil
		}
		if !backoff.Sleep(ctx, retryAfter) {
			return err
		}
	}
}

// Close writes the queued records and stops the writers. If ctx is done first, the remaining records are
// counted and logged as lost, and Close returns ctx's error. It is safe to call more than once.
func (l *Log) Close(ctx context.Context) error {
	l.mu.Lock()
	if !l.closed {
		l.closed = true
		close(l.queue)
	}
	l.mu.Unlock()
	defer l.stop()
	interrupt := context.AfterFunc(ctx, l.stop)
	if l.writers.Wait(); !interrupt() {
		return fmt.Errorf("audit: closed before all records were written: %w", ctx.Err())
	}
	return nil
}
