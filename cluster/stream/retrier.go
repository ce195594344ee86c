package stream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/internal/retrybudget"
)

const (
	// MaxWaiting limits the writes that wait while the log is unavailable; if exceeded: log_unavailable, immediately.
	MaxWaiting = 8192
	// MaxWaitingBytes limits the total size of the writes that wait for the log; if exceeded: log_unavailable, immediately.
	MaxWaitingBytes = 64 << 20
	// TryTimeout is how long an attempt waits before it may be repeated, because a stopped leader never responds.
	TryTimeout = time.Second
	// The pause between attempts doubles from minTryPause up to maxTryPause.
	minTryPause = 50 * time.Millisecond
	maxTryPause = 250 * time.Millisecond
)

var (
	errStopping = fmt.Errorf("%w: the node is stopping", ErrClosed)
	errPatience = errors.New("gave up waiting")
)

// Retrier retries operations while the log is unavailable because of a leader election or a reconnect.
//
// Events wait in a queue. The first event is retried until the log stores it, and the others then follow in
// arrival order. New events join the end of the queue. If an attempt succeeded but its response was lost, the
// message id prevents the retry from storing a duplicate.
//
// The retries of all other operations share a budget, so that a slow log does not get more requests.
type Retrier struct {
	out      *Publisher
	patience time.Duration
	lost     func() bool // reports that the log will not recover without a restart
	metrics  retryMetrics
	budget   *retrybudget.Budget
	turns    atomic.Uint64
	queued   atomic.Int32 // length of queue
	stopping chan struct{}
	running  sync.WaitGroup

	mu      sync.Mutex
	queue   []*waiter // in arrival order
	stalled bool      // the last attempt failed
	served  bool      // a goroutine is draining the queue
	over    bool      // stopping is closed
	count   int       // waiting writes, including those outside the queue
	bytes   int
	tries   map[*context.CancelFunc]bool // attempts in progress, and whether they are reads
}

// NewRetrier returns a Retrier that waits up to patience for an unavailable log. It does not wait if lost
// reports that the log cannot recover. If reg is not nil, the metrics are registered with it.
func NewRetrier(out *Publisher, patience time.Duration, lost func() bool, reg prometheus.Registerer) *Retrier {
	return &Retrier{
		out: out, patience: patience, lost: lost, metrics: newRetryMetrics(reg), budget: retrybudget.New(),
		stopping: make(chan struct{}), tries: map[*context.CancelFunc]bool{},
	}
}

// waiter is an event in the queue.
type waiter struct {
	ctx  context.Context
	turn uint64
	msg  *nats.Msg
	next chan step // buffered
}

// step is a waiter's progress: either the call that was started for it, or the final result.
type step struct {
	sent *Call
	at   Ack
	err  error
}

// Stop fails all waiting operations, and any later operation that would have to wait.
func (r *Retrier) Stop() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.over {
		r.over = true
		close(r.stopping)
	}
}

// Close calls Stop and waits for the queue goroutine to exit. Close the Publisher first.
func (r *Retrier) Close() {
	r.Stop()
	r.running.Wait()
}

type patience struct{}

// Patient returns a context in which several calls share one limit on waiting for the log, starting now.
func Patient(ctx context.Context) context.Context { return PatientSince(ctx, time.Now()) }

// PatientSince returns a context in which several calls share one limit on waiting for the log. The limit is
// measured from since.
func PatientSince(ctx context.Context, since time.Time) context.Context {
	return context.WithValue(ctx, patience{}, since)
}

// patientSince returns the time from which a call's wait is measured.
func patientSince(ctx context.Context) time.Time {
	if since, ok := ctx.Value(patience{}).(time.Time); ok {
		return since
	}
	return time.Now()
}

// Append is like Publisher.Publish, but waits while the log is unavailable. If repeated is true, the message may
// have been sent more than once, so at.Duplicate may refer to this call's own earlier attempt.
func (r *Retrier) Append(ctx context.Context, subject, id string, data []byte) (at Ack, repeated bool, err error) {
	turn, begun := r.turns.Add(1), patientSince(ctx)
	msg := NewMessage(subject, id, data)
	if r.queued.Load() == 0 {
		at, err = r.out.send(ctx, msg)
		if !r.retryable(ctx, err) {
			return at, false, err
		}
	}
	err = r.retryWrite(ctx, begun, len(data), err, func(ctx context.Context, failed error) error {
		at, err = r.enqueue(&waiter{ctx: ctx, turn: turn, msg: msg, next: make(chan step, 1)}, failed != nil)
		return err
	})
	return at, true, err
}

// Write calls do, and retries while the log is unavailable. do must be idempotent.
func (r *Retrier) Write(ctx context.Context, do func(context.Context) error) error {
	return r.WriteBatch(ctx, TryTimeout, 0, do)
}

// WriteBatch is like Write, but an attempt is overdue after within, and counts size toward MaxWaitingBytes.
func (r *Retrier) WriteBatch(ctx context.Context, within time.Duration, size int, do func(context.Context) error) error {
	a := r.newAttempts(ctx, within)
	err := a.try(ctx, do)
	if !r.retryable(ctx, err) {
		return err
	}
	again := func(ctx context.Context) error { return undecided(do(ctx)) }
	return r.retryWrite(ctx, a.begun, size, err, a.repeat(again))
}

// Read is like Write, but an attempt is overdue after within. Reads use no memory while they wait, so they do not
// count toward MaxWaiting.
func (r *Retrier) Read(ctx context.Context, within time.Duration, do func(context.Context) error) error {
	ctx = context.WithValue(ctx, reading{}, true)
	a := r.newAttempts(ctx, within)
	err := a.try(ctx, do)
	if !r.retryable(ctx, err) {
		return err
	}
	return r.retry(ctx, a.begun, err, a.repeat(do))
}

// Try calls do once, with the timeout within. It fails with ErrUnavailable as soon as the log elects a new
// leader, because the old leader may never respond.
func (r *Retrier) Try(ctx context.Context, within time.Duration, do func(context.Context) error) error {
	try, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	r.mu.Lock()
	r.tries[&cancel] = ctx.Value(reading{}) != nil
	r.mu.Unlock()
	err := do(try)
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.tries, &cancel)
	if err != nil && ctx.Err() == nil && errors.Is(try.Err(), context.Canceled) {
		return fmt.Errorf("%w: its leader changed", ErrUnavailable)
	}
	return err
}

// Moved cancels the attempts in progress. Call it when the log has elected a new leader.
func (r *Retrier) Moved() {
	r.budget.Waive()
	r.mu.Lock()
	defer r.mu.Unlock()
	for cancel := range r.tries {
		(*cancel)()
	}
}

// reading marks the context of a Read.
type reading struct{}

// RepeatReads cancels the attempts of Read that are in progress. Call it when any replica may have stopped responding.
func (r *Retrier) RepeatReads() {
	r.budget.Waive()
	r.mu.Lock()
	defer r.mu.Unlock()
	for cancel, read := range r.tries {
		if read {
			(*cancel)()
		}
	}
}

// retryable reports whether err means that the log is temporarily unavailable.
func (r *Retrier) retryable(ctx context.Context, err error) bool {
	if err == nil || ctx.Err() != nil {
		return false
	}
	unavailable := errors.Is(err, ErrUnavailable) || errors.Is(KindOf(err), ErrUnavailable)
	return unavailable && !r.lost()
}

// retryWrite is like retry, but counts the write toward MaxWaiting and MaxWaitingBytes.
func (r *Retrier) retryWrite(ctx context.Context, begun time.Time, size int, cause error, try func(context.Context, error) error) (err error) {
	if full := r.countWaiting(1, size); full != nil {
		r.metrics.waited.WithLabelValues("refused").Inc()
		return full
	}
	defer func() {
		_ = r.countWaiting(-1, -size)
		r.metrics.observe(err)
	}()
	return r.retry(ctx, begun, cause, try)
}

// retry calls try, passing the previous error, until the log responds or the time limit is reached.
func (r *Retrier) retry(ctx context.Context, begun time.Time, cause error, try func(context.Context, error) error) (err error) {
	while, cancel := context.WithDeadlineCause(ctx, begun.Add(r.patience), errPatience)
	defer cancel()
	for {
		switch err = try(while, cause); {
		case r.retryable(while, err):
			cause = err
		case errors.Is(err, context.DeadlineExceeded) && errors.Is(context.Cause(while), errPatience):
			return fmt.Errorf("%w: %w after %v: %w", ErrUnavailable, errPatience, r.patience, cmp.Or(cause, err))
		default:
			return err
		}
	}
}

// countWaiting adds writes to those that wait, or subtracts them. It fails if that would exceed the limits.
func (r *Retrier) countWaiting(writes, size int) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.count+writes > MaxWaiting || r.bytes+size > MaxWaitingBytes {
		return fmt.Errorf("%w: %d writes (%d bytes) are already waiting for it", ErrUnavailable, r.count, r.bytes)
	}
	r.count, r.bytes = r.count+writes, r.bytes+size
	r.metrics.waiting.Set(float64(r.count))
	r.metrics.bytes.Set(float64(r.bytes))
	return nil
}

// enqueue waits in the queue until the event is sent, and returns the log's response. failed is true if the
// caller's own attempt has just failed.
func (r *Retrier) enqueue(w *waiter, failed bool) (Ack, error) {
	r.mu.Lock()
	if r.over {
		r.mu.Unlock()
		return Ack{}, errStopping
	}
	at, _ := slices.BinarySearchFunc(r.queue, w.turn, func(o *waiter, turn uint64) int { return cmp.Compare(o.turn, turn) })
	r.queue = slices.Insert(r.queue, at, w)
	r.queued.Store(int32(len(r.queue)))
	r.stalled = r.stalled || failed
	if !r.served {
		r.served = true
		r.running.Go(r.serve)
	}
	r.mu.Unlock()
	select {
	case s := <-w.next:
		return r.finish(w, s)
	case <-w.ctx.Done():
	case <-r.stopping:
	}
	if r.remove(w) {
		if w.ctx.Err() != nil {
			return Ack{}, w.ctx.Err()
		}
		return Ack{}, errStopping
	}
	return r.finish(w, <-w.next)
}

func (r *Retrier) finish(w *waiter, s step) (Ack, error) {
	if s.sent != nil {
		return r.out.Wait(w.ctx, s.sent)
	}
	return s.at, s.err
}

// remove removes a waiter from the queue and reports whether it was queued.
func (r *Retrier) remove(w *waiter) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	at := slices.Index(r.queue, w)
	if at >= 0 {
		r.queue = slices.Delete(r.queue, at, at+1)
		r.queued.Store(int32(len(r.queue)))
	}
	return at >= 0
}

// serve drains the queue.
func (r *Retrier) serve() {
	pauses := backoff.Backoff{First: minTryPause, Max: maxTryPause}
	for {
		w, stalled := r.first()
		switch {
		case w == nil:
			return
		case !stalled: // send it without waiting for the response
			c, err := r.out.Start(w.ctx, w.msg)
			w.next <- step{sent: c, err: err}
			pauses.Reset()
		case r.pause(context.Background(), pauses.Next()) != nil:
			return // the retrier has stopped: the waiters remove themselves, and no more arrive
		default:
			r.try(w)
		}
	}
}

// first returns the first waiter. It also dequeues the waiter, unless the last attempt failed.
func (r *Retrier) first() (w *waiter, stalled bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.queue) == 0 {
		r.served, r.stalled = false, false
		return nil, false
	}
	w = r.queue[0]
	if !r.stalled {
		r.queue[0] = nil
		r.queue = r.queue[1:]
		r.queued.Store(int32(len(r.queue)))
	}
	return w, r.stalled
}

// try sends the first event and waits for the response, to find out whether the log has recovered.
func (r *Retrier) try(w *waiter) {
	ctx, cancel := context.WithTimeout(w.ctx, TryTimeout)
	defer cancel()
	at, err := r.out.send(ctx, w.msg)
	if w.ctx.Err() != nil || r.retryable(w.ctx, err) {
		return // a cancelled waiter removes itself; any other stays queued
	}
	r.mu.Lock()
	r.stalled = false
	r.mu.Unlock()
	if r.remove(w) {
		w.next <- step{at: at, err: err}
	}
}

// pause waits for d. It returns an error if ctx is done or the retrier stops first.
func (r *Retrier) pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-r.stopping:
		return errStopping
	}
}

// Bounded calls do with a context that times out after d.
func Bounded(ctx context.Context, d time.Duration, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	return do(ctx)
}
