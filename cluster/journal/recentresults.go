package journal

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/stream"
)

// A delivery that has ended is recorded at once. Some time later its event is noted as routed, or it leaves the work queue. Of a
// node that was killed in between, the records tell the next owner of a shard what need not be made again.

const (
	// endedFor is how long before the newest record those begin that a take-over reads. Another node takes over from one that was
	// killed after some 2 s, while the others go on.
	endedFor = 5 * time.Second
	// endedMost is how many it reads at most, and endedTry how long that may take. What is not found is made again.
	endedMost = 20_000
	endedTry  = 500 * time.Millisecond
	// endedKept is how long the last take-over needs them.
	endedKept = 30 * time.Second
)

// ended are the deliveries that ended lately, and what else was recorded.
type ended struct {
	reading sync.Mutex // held by learnEnded

	mu      sync.RWMutex
	records map[string]struct{} // by their ids
	upTo    uint64              // the newest record that was read
	forget  *time.Timer
}

// has reports whether a delivery, replayed so many times, had ended when a shard was taken over last.
func (e *ended) has(delivery string, replay int) bool {
	return e.knows(event.ResultID(delivery, replay))
}

// knows reports whether there was a record of that id then.
func (e *ended) knows(record string) bool {
	e.mu.RLock()
	defer e.mu.RUnlock()
	_, ok := e.records[record]
	return ok
}

// add keeps ids for a while from now on.
func (e *ended) add(ids []string, upTo uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.records == nil {
		e.records = make(map[string]struct{}, len(ids))
	}
	for _, id := range ids {
		e.records[id] = struct{}{}
	}
	e.upTo = max(e.upTo, upTo)
	if e.forget != nil {
		e.forget.Stop()
	}
	e.forget = time.AfterFunc(endedKept, func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		e.records, e.upTo = nil, 0
	})
}

// learnEnded reads the records that are new since it was last called, or the latest ones.
func (j *Journal) learnEnded(ctx context.Context) {
	j.ended.reading.Lock()
	defer j.ended.reading.Unlock()
	j.ended.mu.RLock()
	after := j.ended.upTo
	j.ended.mu.RUnlock()
	var ids []string
	err := stream.Bounded(ctx, j.cfg.resultsTimeout, func(ctx context.Context) (err error) {
		if after, err = j.recordsFrom(ctx, after); err != nil {
			return err
		}
		_, last, err := j.scanHere(ctx, streamRecords, recordSubject, after, endedMost, func(m *jetstream.RawStreamMsg) {
			ids = append(ids, recordIDs(m)...)
		})
		after = max(after, last)
		return err
	})
	if err != nil {
		j.log.Warn().Err(err).Msg("failed to read recent delivery results; some deliveries may be sent twice")
	}
	j.ended.add(ids, after)
}

// recordsFrom returns the sequence behind which the records begin that are to be read, where those up to another one are known.
func (j *Journal) recordsFrom(ctx context.Context, known uint64) (uint64, error) {
	newest, err := j.getFromLeader(ctx, streamRecords, `"last_by_subj":"`+recordSubject+`"`)
	switch {
	case errors.Is(stream.KindOf(err), ErrNotFound):
		return known, nil
	case err != nil:
		return known, err
	}
	if known == 0 {
		first, err := j.since(ctx, streamRecords, recordSubject, newest.Time.Add(-endedFor))
		if err != nil {
			return 0, err
		}
		known = max(first, 1) - 1
	}
	return max(known, newest.Seq-min(newest.Seq, endedMost)), nil
}
