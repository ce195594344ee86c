package actors

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/tracing"
)

// plan is the result of routing one event: what is to be written into the log.
type plan struct {
	sys        *System
	event      *event.Event
	ordered    bool // it was looked whether deliveries are superseded
	span       tracing.Span
	deliveries []*event.Delivery
	admitted   int       // number of leading deliveries that fit their owners' shares of the work queue
	behind     []*direct // earlier deliveries of the channel, which must not be passed by these
	queued     uint64    // the last position of the deliveries in the work queue
	noneHeld   bool      // no delivery of the channel is held
	holds      func()    // is called before some are; nil: nobody wants to know
	released   uint64    // what was is in the work queue up to this position
	letters    []*event.DeadLetter
	records    []*event.DeliveryRecord // of those that have ended already
	receipt    *event.Receipt          // what the event says of an earlier delivery
	receiptID  string                  // under which that is recorded once
	receipted  bool                    // it is recorded
	reference  adapter.Reference       // to the delivery that the receipt is of
}

func (p *plan) empty() bool {
	return len(p.deliveries)+len(p.letters)+len(p.records) == 0 && p.receipt == nil
}

// leaveOut takes out the deliveries that need not be made again, and what is recorded already.
func (p *plan) leaveOut(ev *openEvent) {
	p.deliveries = slices.DeleteFunc(p.deliveries, func(d *event.Delivery) bool {
		return ev.Ended(d.ID) || slices.Contains(ev.handed, d.ID) // before the channel's actor was restarted
	})
	p.records = slices.DeleteFunc(p.records, func(r *event.DeliveryRecord) bool { return ev.Recorded(r.MessageID()) })
	p.receipted = p.receipt != nil && ev.Recorded(p.receiptID)
}

func (p *plan) commit(ctx context.Context) error {
	if err := p.supersede(ctx); err != nil {
		return err
	}
	if err := p.enqueue(ctx); err != nil {
		return err
	}
	for ; len(p.letters) > 0; p.letters = p.letters[1:] { // a retry must not make room for the same dead letter again
		if err := p.sys.addDeadLetter(ctx, p.letters[0]); err != nil {
			return fmt.Errorf("store the dead letter: %w", err)
		}
	}
	for _, r := range p.records {
		if err := p.sys.record(ctx, r); err != nil {
			return fmt.Errorf("record: %w", err)
		}
	}
	if p.receipt != nil {
		if !p.receipted {
			r := &event.Record{V: event.Version, Node: p.sys.cfg.Node, Receipt: p.receipt}
			if err := p.sys.cfg.Journal.Record(ctx, p.receiptID, r); err != nil {
				return fmt.Errorf("record a receipt: %w", err)
			}
		}
		if p.receipt.Status == event.ReceiptFailed {
			return p.sys.handleLateFailure(ctx, p.receipt, &p.reference)
		}
	}
	return nil
}

// enqueue writes the deliveries that their owners have room for to the work queue.
func (p *plan) enqueue(ctx context.Context) error {
	reserved, err := p.admit(ctx)
	defer func() {
		for _, r := range reserved {
			r.release(true) // after an error, a retry writes them
		}
	}()
	if err != nil || len(p.deliveries) == 0 {
		return err
	}
	if err := p.lineUp(ctx); err != nil {
		return err
	}
	if p.queued, err = p.sys.cfg.Journal.EnqueueAt(ctx, p.deliveries...); err != nil {
		return fmt.Errorf("enqueue: %w", err)
	}
	return nil
}

// lineUp has the deliveries that are not critical wait behind what is held of their lanes, whatever the
// rules are by now.
func (p *plan) lineUp(ctx context.Context) error {
	if !p.noneHeld {
		held, err := p.sys.cfg.Journal.HeldOn(ctx, p.deliveries[0].Channel)
		if err != nil {
			return err
		}
		p.noneHeld, p.released = held.None(), held.Last
		for _, d := range p.deliveries {
			if !d.Critical {
				d.NotBefore = held.Behind(d, p.sys.cfg.Now())
			}
		}
	}
	for _, d := range p.deliveries {
		p.noneHeld = p.noneHeld && d.NotBefore.IsZero()
	}
	if !p.noneHeld && p.holds != nil {
		p.holds()
	}
	return nil
}

// plan resolves the event's mappings and encodes a delivery for each integration they lead to.
func (s *System) plan(ev *event.Event) *plan {
	p := &plan{sys: s, event: ev, span: s.cfg.Tracer.Start(ev.TraceParent, "route", tracing.Consumer)}
	now := s.cfg.Now().UTC()
	if p.receipt, p.reference = s.router.ReceiptOf(ev); p.receipt != nil {
		p.receiptID = "receipt:" + ev.DedupKey()
	}
	for _, match := range s.cfg.Registry.Resolve(ev) {
		d, skipped, err := s.router.Route(match, ev, now)
		if err != nil && routing.Reason(err) == event.ReasonMisconfigured { // it waits until somebody completes the settings
			d.Unencoded, err = true, nil
		}
		d.TraceParent = p.span.TraceParent()
		switch {
		case err != nil:
			p.giveUp(d, err, now)
		case skipped != "":
			p.end(d, event.Skipped, skipped, now)
		default:
			p.deliveries = append(p.deliveries, d)
			d.NotBefore = match.Held(ev.Type, now)
			d.Quiet, d.Critical = match.Quiet(ev.Type), match.Critical(ev.Type)
			if match.Digests(ev.Type) {
				d.Digest, d.Window = []uint64{ev.Seq}, event.Duration(d.NotBefore.Sub(now))
			}
		}
	}
	if p.span.Recording() {
		p.span.Set(tracing.EventID.String(ev.ID), tracing.EventType.String(ev.Type), tracing.Channel.String(ev.Channel),
			tracing.Deliveries.Int(len(p.deliveries)))
	}
	return p
}

// giveUp ends a delivery that cannot be made.
func (p *plan) giveUp(d *event.Delivery, err error, now time.Time) {
	p.deadLetter(d, routing.Reason(err), err.Error(), now)
}

// deadLetter ends a delivery as a dead letter, without an attempt.
func (p *plan) deadLetter(d *event.Delivery, reason, detail string, now time.Time) {
	if d.Replay == 0 {
		d.Died = now
	}
	p.letters = append(p.letters, &event.DeadLetter{
		V: event.Version, Delivery: *d, Event: *p.event, EventSeq: p.event.Seq, Reason: reason, Detail: detail, DiedAt: now,
	})
	p.end(d, event.Dead, reason, now)
}

func (p *plan) end(d *event.Delivery, outcome event.Outcome, reason string, now time.Time) {
	r := event.RecordOf(d)
	r.Result = &event.Result{Outcome: outcome, Reason: reason, FinishedAt: now}
	p.records = append(p.records, r)
	p.sys.metrics.deliveries.WithLabelValues(d.Vendor, string(outcome)).Inc()
	p.sys.metrics.countLimit(reason)
}
