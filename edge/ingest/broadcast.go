package ingest

import (
	"context"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/tracing"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/problem"
)

// parallelAppends is the most channels that one call appends to concurrently. It matches the log's batch
// size, and bounds memory use with the largest payloads.
const parallelAppends = 128

// Broadcast is one event for several channels. The draft's own channel is not used.
type Broadcast struct {
	Draft
	Channels []string // at least one
}

// Outcome is the result of a broadcast: either one receipt per channel, in order, or a rejection.
type Outcome struct {
	ID       string // set even if the log did not confirm; "" if the draft was invalid
	Receipts []Receipt
	Refused  *Reject
}

// PublishAll publishes the broadcasts, and returns when each is durable or rejected. A rejected broadcast is
// on none of its channels, unless the log failed (status 503). In that case it may be on some, and publishing
// it again with the same id completes it.
//
// Events on the same channel are stored in the given order. If the log does not confirm an event, the
// channel's later events are not attempted, so that a retry preserves the order.
func (in *Ingest) PublishAll(ctx context.Context, all []Broadcast) []Outcome {
	ctx = journal.Patient(ctx)
	outcomes := make([]Outcome, len(all))
	spans := make([]tracing.Span, len(all))
	lanes := map[string][]channelCopy{}
	for i, b := range all {
		spans[i] = in.tracer.Start(b.TraceParent, "publish", tracing.Producer)
		b.TraceParent = spans[i].TraceParent()
		ev, rej := in.acceptFor(b)
		if rej != nil {
			outcomes[i].Refused = rej
			continue
		}
		outcomes[i] = Outcome{ID: ev.ID, Receipts: make([]Receipt, len(b.Channels))}
		for at, channel := range b.Channels {
			lanes[channel] = append(lanes[channel], channelCopy{ev: ev, of: i, at: at})
		}
	}
	var mu sync.Mutex // guards Outcome.Refused
	var running errgroup.Group
	running.SetLimit(parallelAppends)
	for channel, copies := range lanes {
		running.Go(func() error {
			in.appendInOrder(ctx, channel, copies, func(c channelCopy, r Receipt, rej *Reject) {
				if rej == nil {
					outcomes[c.of].Receipts[c.at] = r
					return
				}
				mu.Lock()
				defer mu.Unlock()
				outcomes[c.of].Refused = rej
			})
			return nil
		})
	}
	_ = running.Wait() // the goroutines return no errors
	for i := range outcomes {
		in.recordOutcome(&all[i], &outcomes[i], spans[i])
	}
	return outcomes
}

// channelCopy is one channel's copy of a broadcast event.
type channelCopy struct {
	ev *event.Event // shared by all copies
	of int          // index of the broadcast
	at int          // index of the channel in the broadcast
}

// acceptFor validates a broadcast and builds the event that its channels share.
func (in *Ingest) acceptFor(b Broadcast) (*event.Event, *Reject) {
	if len(b.Channels) == 0 {
		return nil, reject(problem.ChannelInvalid, "channels is empty; at least one channel is required")
	}
	for _, channel := range b.Channels {
		if rej := checkChannel(channel); rej != nil {
			return nil, rej
		}
		if rej := checkReserved(channel, b.Source); rej != nil {
			return nil, rej
		}
	}
	if rej := in.rateLimiter.take(b.Sender, in.now(), len(b.Channels)); rej != nil {
		return nil, rej
	}
	b.Channel = b.Channels[0]
	return in.accept(b.Draft)
}

// appendInOrder appends a channel's events one after the other.
func (in *Ingest) appendInOrder(ctx context.Context, channel string, copies []channelCopy, done func(channelCopy, Receipt, *Reject)) {
	var failed *Reject
	for _, c := range copies {
		ev := *c.ev
		ev.Channel = channel
		if failed != nil {
			done(c, Receipt{}, appendFailed(ctx, &ev, failed.Err))
			continue
		}
		r, rej := in.append(ctx, &ev)
		done(c, r, rej)
		if rej != nil && rej.RetryAfter > 0 {
			failed = rej
		}
	}
}

// recordOutcome records a broadcast's outcome in its span and the metrics, and ends the span.
func (in *Ingest) recordOutcome(b *Broadcast, o *Outcome, span tracing.Span) {
	defer span.End()
	if span.Recording() {
		span.Set(tracing.Channel.String(strings.Join(b.Channels, " ")), tracing.EventType.String(b.Type), tracing.EventSource.String(b.Source), tracing.EventID.String(o.ID))
	}
	if o.Refused != nil {
		o.Receipts = nil
		span.Fail(o.Refused.Code)
		in.metrics.refused(o.Refused.Code)
	}
}
