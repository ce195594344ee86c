package actors

import (
	"context"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/reminders"
	"github.com/wedsync/wedsync/actors/internal/submit"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/tracing"
	"github.com/wedsync/wedsync/actors/wedding"
)

// plan is the result of routing one event.
type plan struct {
	submit.Batch
	sys       *System
	span      tracing.Span
	statement *wedding.Statement // nil if the event is not about a wedding
	routed    []weddings.Routed  // the deliveries that its wedding must know about
	paceable  []paceable         // the messages to people that may have to wait
	receipt   *event.Receipt     // set if the event reports the status of an earlier delivery
	reference adapter.Reference  // identifies that delivery
}

func (p *plan) empty() bool { return p.Empty() && p.receipt == nil }

// leaveOut removes the deliveries that were settled before a takeover, or offered before the channel's actor restarted.
func (p *plan) leaveOut(ev unrouted) {
	done := func(d *event.Delivery) bool { return ev.offered || ev.Ended(d.ID) }
	p.Deliveries = slices.DeleteFunc(p.Deliveries, done)
	p.routed = slices.DeleteFunc(p.routed, func(r weddings.Routed) bool { return done(r.Delivery) })
	p.paceable = slices.DeleteFunc(p.paceable, func(m paceable) bool { return done(m.delivery) })
}

// skipUnaffected ends the deliveries that the wedding has found needless.
func (p *plan) skipUnaffected() {
	for _, r := range p.routed {
		if r.Reason == event.ReasonUnaffected {
			p.Deliveries = slices.DeleteFunc(p.Deliveries, func(d *event.Delivery) bool { return d == r.Delivery })
			p.paceable = slices.DeleteFunc(p.paceable, func(m paceable) bool { return m.delivery == r.Delivery })
			p.End(r.Delivery, event.Skipped, r.Reason, p.sys.cfg.Now().UTC())
		}
	}
}

// commit stores the plan's dead letters, records and receipt. It may be repeated.
func (p *plan) commit(ctx context.Context) error {
	if err := p.sys.writer.Store(ctx, &p.Batch); err != nil || p.receipt == nil {
		return err
	}
	r := &event.Record{V: event.Version, Node: p.sys.cfg.Node, Receipt: p.receipt}
	if err := p.sys.cfg.Journal.Record(ctx, "receipt:"+p.Event.DedupKey(), r); err != nil {
		return fmt.Errorf("record a receipt: %w", err)
	}
	if p.receipt.Status == event.ReceiptFailed {
		return p.sys.resend.HandleLateFailure(ctx, p.receipt, &p.reference)
	}
	return nil
}

// plan resolves the event's mappings and encodes a delivery for each integration they lead to.
func (s *System) plan(ev *event.Event) *plan {
	p := &plan{Batch: s.writer.NewBatch(ev), sys: s, span: s.cfg.Tracer.Start(ev.TraceParent, "route", tracing.Consumer)}
	now := s.cfg.Now().UTC()
	p.receipt, p.reference = s.router.ReceiptOf(ev)
	p.statement = s.weddings.Statement(ev)
	for _, match := range s.cfg.Registry.Resolve(ev) {
		d, skipped, err := s.router.Route(match, ev, now)
		if err != nil && routing.Reason(err) == event.ReasonMisconfigured { // it stays pending until an admin completes the settings
			d.Unencoded, err = true, nil
		}
		d.TraceParent = p.span.TraceParent()
		r := weddings.Routed{Match: match, Delivery: d}
		switch {
		case err != nil:
			r.Outcome, r.Reason = event.Dead, routing.Reason(err)
			p.Fail(d, err, now)
		case skipped != "":
			r.Outcome, r.Reason = event.Skipped, skipped
			p.End(d, event.Skipped, skipped, now)
		default:
			p.Deliveries = append(p.Deliveries, d)
			d.Sequenced, d.NotBefore = true, match.Held(ev.Type, now)
			d.Quiet, d.Critical = match.Quiet(ev.Type), match.Critical(ev.Type)
			if match.Digests(ev.Type) {
				d.Digest, d.Window = []uint64{ev.Seq}, event.Duration(d.NotBefore.Sub(now))
			}
			if reminders.Urgent(ev) {
				d.SendNow()
			}
			p.attribute(match, d)
		}
		if p.statement != nil && skipped != event.ReasonOther {
			weddings.Forward(r, ev, p.statement)
			p.routed = append(p.routed, r)
		}
	}
	if p.span.Recording() {
		p.span.Set(tracing.EventID.String(ev.ID), tracing.EventType.String(ev.Type), tracing.Channel.String(ev.Channel),
			tracing.Deliveries.Int(len(p.Deliveries)))
	}
	return p
}
