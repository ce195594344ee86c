package actors

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/quota"
	"github.com/wedsync/wedsync/actors/internal/reminders"
	"github.com/wedsync/wedsync/actors/internal/submit"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/actors/registry"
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
	valid := p.statement != nil && len(p.statement.Problems) == 0 && !ev.Undated // otherwise an adapter may refuse the event
	for _, match := range s.cfg.Registry.Resolve(ev) {
		route := s.router.Route
		if valid && weddings.IsPersonal(match.Entry.Integration.Category) { // its text depends on the wedding
			route = s.router.Address
		}
		d, skipped, err := route(match, ev, now)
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

// After a few messages in a row from one author, the next ones to the same person are held, and become a digest with
// their net result. The messages of other authors pass them.

// paceable is a message to a person that may have to wait.
type paceable struct {
	match    registry.Match
	delivery *event.Delivery
}

// attribute sets the author of a delivery, and notes whether it is subject to pacing.
func (p *plan) attribute(match registry.Match, d *event.Delivery) {
	reg, in := p.sys.cfg.Registry, &match.Entry.Integration
	combine := p.Event.Intent != nil && p.Event.Intent.Combine
	if d.Author = quota.AuthorOf(reg, p.Event); d.Author == "" && !combine || in.Limits.Unpaced || !adapter.ReachOf(in.Category).Personal() {
		return
	}
	conn, _ := match.Entry.Connection() // a misconfigured integration has no digests
	if _, ok := conn.(adapter.Digester); ok {
		p.paceable = append(p.paceable, paceable{match, d})
	}
}

// pace holds the messages that follow too many others. If the log fails, they are sent as usual.
func (p *plan) pace(ctx context.Context) error {
	for _, m := range p.paceable {
		d, now := m.delivery, p.sys.cfg.Now()
		if len(d.Digest) > 0 { // its mapping asks for a digest
			continue
		}
		if d.Author == "" { // one of many changes, as in an import
			wait := quota.LongBatchWait
			if p.Event.Intent.Together {
				wait = quota.ShortBatchWait
			}
			p.sys.reminders.Batch(ctx, m.match.Entry, d, p.sys.weddings.Describe(ctx, m.match, p.Event).Current, wait)
			d.Unencoded = d.Unencoded || d.Paced
			continue
		}
		until, err := p.sys.accounts.Pace(ctx, d, p.urgent(ctx, m, now))
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			p.sys.log.Warn().Err(err).Str("event_id", d.EventID).Msg("cannot check the pace of an author's messages; sending the event anyway")
			return nil
		}
		if until.IsZero() {
			continue
		}
		if !d.NotBefore.IsZero() {
			until = later(until, d.NotBefore.Add(time.Second)) // after the messages that the same quiet hours hold
		}
		d.Paced, d.NotBefore, d.Digest, d.Window = true, until, []uint64{d.EventSeq}, event.Duration(max(until.Sub(now), 0))
		d.Unencoded = true // the wedding may change while it waits
		p.sys.metrics.paced.Inc()
	}
	return nil
}

// urgent reports whether the longest wait would hold a message until shortly before its wedding.
func (p *plan) urgent(ctx context.Context, m paceable, now time.Time) bool {
	if m.delivery.Critical && !m.match.Critical(p.Event.Type) { // the wedding has found it urgent
		return true
	}
	current := p.sys.weddings.Describe(ctx, m.match, p.Event).Current
	return current != nil && wedding.Urgent(current, now.Add(wedding.LongestPaceWait), now)
}
