package ingest

import (
	"context"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	// parallelAppends is the most groups that one call appends concurrently. It matches the log's batch size.
	parallelAppends = 128
	// parallelBytes bounds the payloads that one call has in flight.
	parallelBytes = 32 << 20
	// appendEvents is the number of events after which an append takes no further broadcast, so that other
	// publishers on these channels do not wait long.
	appendEvents = 128
	// maxAppendBytes limits the size of an event's payload times the number of its channels; if exceeded: it is stored in parts, and has the same
	// order on its channels only within each part.
	maxAppendBytes = 8 << 20
)

// channelCopy is one channel's copy of a broadcast event.
type channelCopy struct {
	ev      *event.Event
	outcome *Outcome // of the broadcast
	at      int      // index of the channel in the broadcast
}

// linkedGroups partitions the copies so that each channel and each broadcast is in one group. The groups keep the
// order of the copies, so a broadcast's copies stay adjacent. If there is a booking, all are one group, because it decides
// whom the later events reach.
func linkedGroups(copies []channelCopy) map[int][]channelCopy {
	if slices.ContainsFunc(copies, func(c channelCopy) bool { return strings.HasPrefix(c.ev.Type, "booking.") }) {
		return map[int][]channelCopy{0: copies}
	}
	parent := make([]int, len(copies)) // a union-find forest
	root := func(i int) int {
		for parent[i] != i {
			parent[i] = parent[parent[i]]
			i = parent[i]
		}
		return i
	}
	previous := map[string]int{} // by channel
	for i, c := range copies {
		parent[i] = i - c.at
		if p, ok := previous[c.ev.Channel]; ok {
			parent[root(i)] = root(p)
		}
		previous[c.ev.Channel] = i
	}
	groups := map[int][]channelCopy{}
	for i, c := range copies {
		groups[root(i)] = append(groups[root(i)], c)
	}
	return groups
}

// appendCopies appends the copies and fills in their outcomes. Groups that share no channel run concurrently.
func (in *Ingest) appendCopies(ctx context.Context, copies []channelCopy) {
	inFlight := semaphore.NewWeighted(parallelBytes)
	var running job.Group
	running.SetLimit(parallelAppends)
	for _, group := range linkedGroups(copies) {
		running.Go(func() error {
			in.appendGroup(ctx, group, inFlight)
			return nil
		})
	}
	_ = running.Wait() // the goroutines return no errors
}

// appendGroup appends a group in order. If the log does not confirm an event, the later ones are not attempted.
func (in *Ingest) appendGroup(ctx context.Context, group []channelCopy, inFlight *semaphore.Weighted) {
	for len(group) > 0 {
		n, err := in.appendNext(ctx, group, inFlight)
		if group = group[n:]; err == nil {
			continue
		}
		failed := group[0].outcome
		retryable := appendFailed(ctx, group[0].ev, err).RetryAfter > 0
		for len(group) > 0 && (retryable || group[0].outcome == failed) {
			group[0].outcome.Refused = appendFailed(ctx, group[0].ev, err)
			group = group[1:]
		}
	}
}

// appendNext appends the leading copies of a group, and returns how many are durable.
func (in *Ingest) appendNext(ctx context.Context, group []channelCopy, inFlight *semaphore.Weighted) (int, error) {
	events, size := nextAppend(group)
	weight := int64(min(size, parallelBytes))
	if err := inFlight.Acquire(ctx, weight); err != nil {
		return 0, err
	}
	defer inFlight.Release(weight)
	start := time.Now()
	stored, err := in.appendAll(ctx, events)
	took := time.Since(start)
	for i, at := range stored {
		c := group[i]
		c.outcome.Receipts[c.at] = Receipt{ID: c.ev.ID, Seq: at.Seq, Duplicate: at.Duplicate}
		in.metrics.appended(took, at.Duplicate)
	}
	return len(stored), err
}

// nextAppend returns the leading events that fit into one append, and the size of their payloads. It splits a
// broadcast only if the broadcast alone is too large.
func nextAppend(group []channelCopy) (events []*event.Event, size int) {
	for i, c := range group {
		needed := c.ev.Size()
		if c.at == 0 {
			needed *= len(c.outcome.Receipts)
		}
		full := size+needed > maxAppendBytes || c.at == 0 && i >= appendEvents
		if i > 0 && (full || c.at == 0 && c.ev.ID == group[i-1].ev.ID) { // the log would take a repeated ID for a further copy
			break
		}
		events, size = append(events, c.ev), size+c.ev.Size()
	}
	return events, size
}

// appendAll is like [Appender.AppendAll], but uses the cheaper Append for a single event.
func (in *Ingest) appendAll(ctx context.Context, events []*event.Event) ([]stream.Ack, error) {
	if len(events) > 1 {
		return in.cfg.Log.AppendAll(ctx, events)
	}
	at, err := in.cfg.Log.Append(ctx, events[0])
	if err != nil {
		return nil, err
	}
	return []stream.Ack{at}, nil
}
