package actors

import (
	"context"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/admission"
	"github.com/wedsync/wedsync/actors/internal/submit"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/tracing"
)

// plan is the result of routing one event: what is to be written into the log.
type plan struct {
	submit.Batch
	sys       *System
	ordered   bool // it was looked whether deliveries are superseded
	span      tracing.Span
	behind    []*direct         // earlier deliveries of the channel, which must not be passed by these
	receipt   *event.Receipt    // what the event says of an earlier delivery
	receiptID string            // under which that is recorded once
	receipted bool              // it is recorded
	reference adapter.Reference // to the delivery that the receipt is of
}

func (p *plan) empty() bool {
	return p.Empty() && p.receipt == nil
}

// leaveOut takes out the deliveries that need not be made again, and what is recorded already.
func (p *plan) leaveOut(ev *openEvent) {
	p.Deliveries = slices.DeleteFunc(p.Deliveries, func(d *event.Delivery) bool {
		return ev.Ended(d.ID) || slices.Contains(ev.handed, d.ID) // before the channel's actor was restarted
	})
	p.Records = slices.DeleteFunc(p.Records, func(r *event.DeliveryRecord) bool { return ev.Recorded(r.MessageID()) })
	p.receipted = p.receipt != nil && ev.Recorded(p.receiptID)
}

// late reports whether the deliveries must still be checked against newer events.
func (p *plan) late() bool { return !p.ordered && len(p.Deliveries) > 0 && admission.Late(p.Event) }

func (p *plan) commit(ctx context.Context) error {
	if p.late() {
		if err := p.sys.admission.SkipSuperseded(ctx, &p.Batch); err != nil {
			return err
		}
		p.ordered = true
	}
	if err := p.sys.writer.Store(ctx, &p.Batch); err != nil {
		return err
	}
	if p.receipt != nil {
		if !p.receipted {
			r := &event.Record{V: event.Version, Node: p.sys.cfg.Node, Receipt: p.receipt}
			if err := p.sys.cfg.Journal.Record(ctx, p.receiptID, r); err != nil {
				return fmt.Errorf("record a receipt: %w", err)
			}
		}
		if p.receipt.Status == event.ReceiptFailed {
			return p.sys.resend.HandleLateFailure(ctx, p.receipt, &p.reference)
		}
	}
	return nil
}

// plan resolves the event's mappings and encodes a delivery for each integration they lead to.
func (s *System) plan(ev *event.Event) *plan {
	p := &plan{Batch: s.writer.NewBatch(ev), sys: s, span: s.cfg.Tracer.Start(ev.TraceParent, "route", tracing.Consumer)}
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
			p.Fail(d, err, now)
		case skipped != "":
			p.End(d, event.Skipped, skipped, now)
		default:
			p.Deliveries = append(p.Deliveries, d)
			d.NotBefore = match.Held(ev.Type, now)
			d.Quiet, d.Critical = match.Quiet(ev.Type), match.Critical(ev.Type)
			if match.Digests(ev.Type) {
				d.Digest, d.Window = []uint64{ev.Seq}, event.Duration(d.NotBefore.Sub(now))
			}
		}
	}
	if p.span.Recording() {
		p.span.Set(tracing.EventID.String(ev.ID), tracing.EventType.String(ev.Type), tracing.Channel.String(ev.Channel),
			tracing.Deliveries.Int(len(p.Deliveries)))
	}
	return p
}
