package logsync

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/cluster/journal/logops"
)

// How long the Recorder collects records before it writes them. A write costs more in a shared log. The wait must stay short,
// because an integration cannot read its queue meanwhile.
const (
	lingerAlone  = 10 * time.Millisecond
	lingerShared = 50 * time.Millisecond
)

// Recorder writes the records of all of a node's integrations in batches.
type Recorder struct {
	writer   *submit.Writer
	persist  logops.RetryFunc
	failed   func(integration string, err error)
	requests chan request
	hurry    chan struct{} // signals an urgent request
	batch    []request     // taken from requests, but not finished; only Run uses it
}

type request struct {
	records   []*event.DeliveryRecord
	cancelled <-chan struct{}
	done      func() // called when the records are stored; must not block
	end       func() // called after done; see clock.Clock.Begin
}

// NewRecorder returns a Recorder. It calls failed for the integrations whose records the log refused.
func NewRecorder(w *submit.Writer, persist logops.RetryFunc, failed func(integration string, err error)) *Recorder {
	return &Recorder{writer: w, persist: persist, failed: failed, requests: make(chan request, 4*submit.RecordBatch), hurry: make(chan struct{}, 1)}
}

// Record returns when the records are stored and their results are counted, or when ctx is done. Urgent records
// do not wait for others.
func (r *Recorder) Record(ctx context.Context, records []*event.DeliveryRecord, urgent bool) error {
	if len(records) == 0 {
		return nil
	}
	stored := make(chan struct{})
	select {
	case r.requests <- request{records, ctx.Done(), func() { close(stored) }, func() {}}:
	case <-ctx.Done():
		return ctx.Err()
	}
	if urgent {
		waits.Signal(r.hurry)
	}
	return waits.Await(ctx, stored)
}

// start is like Record, but calls done instead of waiting. It returns false if too many requests are waiting.
func (r *Recorder) start(ctx context.Context, records []*event.DeliveryRecord, done func()) bool {
	end := r.writer.Clock.BeginUntil(ctx, "recording deliveries")
	select {
	case r.requests <- request{records: records, cancelled: ctx.Done(), done: done, end: end}:
		return true
	default:
		end()
		return false
	}
}

// Run writes records until ctx is done. After a panic, the next call writes the same batch again.
func (r *Recorder) Run(ctx context.Context) {
	for ctx.Err() == nil {
		if len(r.batch) == 0 {
			r.batch = r.collect(ctx)
		}
		stored := r.write(ctx, r.batch)
		for len(r.batch) > 0 {
			req := r.batch[0]
			r.batch = r.batch[1:] // first, so that a panic in done does not repeat the call
			if stored {
				req.done()
				req.end()
			}
		}
	}
}

// collect waits for a request, and returns it with those that arrive while it lingers.
func (r *Recorder) collect(ctx context.Context) (batch []request) {
	select {
	case req := <-r.requests:
		batch = append(batch, req)
	case <-ctx.Done():
		return nil
	}
	linger := lingerShared
	if r.writer.Journal.Alone() {
		linger = lingerAlone
	}
	if len(r.requests) < submit.RecordBatch {
		select { // not on r.requests, so that each request does not wake this goroutine
		case <-time.After(r.writer.Clock.Slack(linger)):
		case <-r.hurry:
		case <-ctx.Done():
		}
	}
	for range len(r.requests) {
		batch = append(batch, <-r.requests)
	}
	return batch
}

// write stores a batch, and reports whether it did. It gives up when no caller is waiting any more: the next owners
// of their shards send and record those deliveries again.
func (r *Recorder) write(ctx context.Context, batch []request) bool {
	var all []*event.Record
	for _, req := range batch {
		for _, d := range req.records {
			r.writer.Erased.Anonymize(d)
			all = append(all, &event.Record{V: event.Version, Node: r.writer.Node, Delivery: d})
		}
	}
	for chunk := range slices.Chunk(all, submit.RecordBatch) {
		left := chunk
		err := r.persist(ctx, "recording deliveries", func(ctx context.Context) (err error) {
			if !slices.ContainsFunc(batch, request.waiting) {
				return nil
			}
			if left, err = r.writer.Journal.RecordDeliveries(ctx, left); err != nil {
				for _, record := range left {
					r.failed(record.Delivery.Integration, err)
				}
			}
			return err
		})
		if err != nil || len(left) > 0 {
			return false
		}
		for _, record := range chunk {
			if record.Delivery.Result != nil {
				r.writer.Finished(record.Delivery)
			}
		}
	}
	return true
}

func (r request) waiting() bool { return !waits.IsClosed(r.cancelled) }
