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

// atOnce is to how many channels one call appends at the same time: as many as the log stores together, and no more
// than fit into memory with the largest payload.
const atOnce = 128

// Broadcast is one event for several channels. The draft's own channel is not used.
type Broadcast struct {
	Draft
	Channels []string // at least one
}

// Outcome is what became of a broadcast: receipts in the order of its channels, or a refusal.
type Outcome struct {
	ID       string // also of one that the log did not confirm; "" where it was refused before it had one
	Receipts []Receipt
	Refused  *Reject
}

// PublishAll publishes each broadcast, and returns when all are durable or refused. One that is refused is on none of its
// channels, unless the log failed (status 503): then it may be on some, and publishing it again with its id completes it.
//
// Events of one channel are stored in the order in which they are given. After one that the log did not confirm, the
// channel's later ones are not tried, so that the order holds when they are all published again.
func (in *Ingest) PublishAll(ctx context.Context, all []Broadcast) []Outcome {
	ctx = journal.Patient(ctx)
	outcomes := make([]Outcome, len(all))
	spans := make([]tracing.Span, len(all))
	lanes := map[string][]copyOf{}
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
			lanes[channel] = append(lanes[channel], copyOf{ev: ev, of: i, at: at})
		}
	}
	var mu sync.Mutex // of the outcomes' refusals
	var running errgroup.Group
	running.SetLimit(atOnce)
	for channel, copies := range lanes {
		running.Go(func() error {
			in.appendInOrder(ctx, channel, copies, func(c copyOf, r Receipt, rej *Reject) {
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
	_ = running.Wait() // none fails
	for i := range outcomes {
		in.ended(&all[i], &outcomes[i], spans[i])
	}
	return outcomes
}

// copyOf is an event for one of its channels.
type copyOf struct {
	ev *event.Event // which all its copies share
	of int          // which broadcast
	at int          // which of its channels
}

// acceptFor makes the event that goes to all channels of a broadcast.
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
	if rej := in.pace.take(b.Sender, in.now(), len(b.Channels)); rej != nil {
		return nil, rej
	}
	b.Channel = b.Channels[0]
	return in.accept(b.Draft)
}

// appendInOrder appends a channel's events one after the other.
func (in *Ingest) appendInOrder(ctx context.Context, channel string, copies []copyOf, done func(copyOf, Receipt, *Reject)) {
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

// ended tells metrics and traces what became of a broadcast.
func (in *Ingest) ended(b *Broadcast, o *Outcome, span tracing.Span) {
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
