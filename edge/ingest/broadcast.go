package ingest

import (
	"context"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/problem"
)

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
	Warning  string // see [Guard.Check]
}

// PublishAll publishes the broadcasts, and returns when each is durable or rejected. A rejected broadcast is
// on none of its channels, unless the log failed (status 503). In that case it may be on some, and publishing
// it again with the same id completes it.
//
// Events on the same channel are stored in the given order. If the log has an AppendAll method like that of
// journal.Journal, concurrent broadcasts have the same order on all the channels that they share. If the log does
// not confirm an event, the later events that are linked to it by shared channels are not attempted, so that a
// retry preserves the order.
func (in *Ingest) PublishAll(ctx context.Context, all []Broadcast) []Outcome {
	ctx = stream.Patient(ctx)
	outcomes := make([]Outcome, len(all))
	spans := make([]tracing.Span, len(all))
	copies := make([]channelCopy, 0, len(all))
	var batch []*event.Event
	for i, b := range all {
		spans[i] = in.cfg.Tracer.Start(b.TraceParent, "publish", tracing.Producer)
		b.TraceParent = spans[i].TraceParent()
		a, rej := in.acceptFor(b)
		if rej != nil {
			outcomes[i].Refused = rej
			continue
		}
		a.event.UniqueID = true
		if len(b.Channels) > 1 && (a.statesWedding || a.event.WeddingID != "") {
			a.event.Copies = len(b.Channels)
		}
		events := make([]*event.Event, len(b.Channels))
		for at, channel := range b.Channels {
			events[at] = in.marked(&a, channel)
		}
		warning, rej := in.guard(ctx, &b.Draft, events, batch)
		if rej != nil {
			outcomes[i].Refused = rej
			continue
		}
		outcomes[i] = Outcome{ID: a.event.ID, Receipts: make([]Receipt, len(b.Channels)), Warning: warning}
		batch = append(batch, events...)
		for at, ev := range events {
			copies = append(copies, channelCopy{ev: ev, outcome: &outcomes[i], at: at})
		}
	}
	in.appendCopies(ctx, copies)
	for i := range outcomes {
		in.recordOutcome(&all[i], &outcomes[i], spans[i])
	}
	return outcomes
}

// acceptFor validates a broadcast and builds the event that its channels share.
func (in *Ingest) acceptFor(b Broadcast) (accepted, *Reject) {
	if len(b.Channels) == 0 {
		return accepted{}, reject(problem.ChannelInvalid, "channels is empty; at least one channel is required")
	}
	for _, channel := range b.Channels {
		if rej := checkChannel(channel); rej != nil {
			return accepted{}, rej
		}
		if rej := b.checkReserved(channel); rej != nil {
			return accepted{}, rej
		}
	}
	if rej := in.rateLimiter.take(b.Sender, in.cfg.Now(), len(b.Channels)); rej != nil {
		return accepted{}, rej
	}
	b.Channel = b.Channels[0]
	return in.accept(b.Draft)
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
		in.metrics.refused(o.Refused)
	}
}
