package exchange

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/pipeline/circuits"
	"github.com/wedsync/wedsync/actors/planning/compose"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

// Result is the result of one attempt.
type Result struct {
	Entry   *registry.Entry // whose connection makes the attempt; if it is nil, the attempt gets no destination
	Attempt event.Attempt
	Verdict contract.Verdict
	Called  bool                  // a request was sent to the vendor
	Heard   bool                  // the result says something about the vendor's health
	Blocked error                 // see BlameNode
	Shared  *circuits.Attempt     // what the breaker of a shared account made of the result
	Record  *event.DeliveryRecord // if the delivery succeeded, its record, which is not stored yet
	Told    keeper.Told           // what a message to a person has said
	// Unreported is set if the delivery has reached all its recipients, and the caller must report that to its wedding.
	Unreported bool
	// Repeated is set if a write was skipped because it equals the last one. Its wedding learns of that as of a success.
	Repeated bool
}

// Skipped reports whether the adapter has found nothing to send. That is no failure.
func (a *Result) Skipped() bool {
	reasons := []string{event.ReasonUnsupported, event.ReasonSuperseded, record.ReasonNotLinked, event.ReasonNoWedding, event.ReasonNoParticipant}
	return a.Verdict.Kind == contract.KindDead && slices.Contains(reasons, a.Verdict.Reason)
}

// BlameNode notes that the attempt has failed because of this node's network, so it says nothing about the vendor.
func (a *Result) BlameNode(cause error) {
	a.Blocked = cause
	a.Heard = false
	a.Verdict.Detail += "; " + cause.Error()
	a.Attempt.Detail = a.Verdict.Detail[:min(len(a.Verdict.Detail), MaxDetail)]
}

// Store reports a failed or partial attempt to the delivery's wedding, and records a failed one. After a success, it
// completes the record and enqueues the deliveries to the recipients that were not reached.
func (s *Service) Store(ctx context.Context, d *event.Delivery, a *Result) error {
	if a.Repeated {
		a.Unreported = true
		return nil
	}
	if a.Skipped() {
		return s.Persist(ctx, "reporting to the wedding", func(ctx context.Context) error { return s.Weddings.Reporter().Refused(ctx, d) })
	}
	delivered := a.Verdict.Kind == contract.KindDelivered
	if a.Blocked == nil {
		s.Live.Attempted(d.Vendor, d.Integration, delivered)
	}
	a.Record.Attempts = []event.Attempt{a.Attempt}
	// Without a response from the vendor itself, the attempt may have arrived.
	answered := a.Attempt.Status != 0 && a.Attempt.Status != http.StatusBadGateway && a.Attempt.Status != http.StatusGatewayTimeout
	certain := delivered || answered || a.Attempt.Reason == delivery.ReasonBusy
	a.Unreported = len(d.Contents) > 0 && delivered && len(a.Verdict.Left) == 0
	if len(d.Contents) > 0 && certain && !a.Unreported {
		if err := s.Persist(ctx, "reporting to the wedding", func(ctx context.Context) (err error) {
			switch {
			case delivered:
				_, err = s.Weddings.Reporter().Delivered(ctx, d, a.Verdict.Left, a.Told)
			case a.Shared.Refused:
				err = s.Weddings.Reporter().Retrying(ctx, d, a.Verdict)
			default:
				err = s.Weddings.Reporter().Refused(ctx, d)
			}
			return err
		}); err != nil {
			return err
		}
	}
	if !delivered {
		return s.Persist(ctx, "recording an attempt", func(ctx context.Context) error { return s.Writer.Record(ctx, a.Record) })
	}
	a.Record.Result = &event.Result{Outcome: event.Delivered, FinishedAt: a.Attempt.StartedAt.Add(time.Duration(a.Attempt.Duration)), Attempts: a.Attempt.Number}
	return s.enqueueUnreached(ctx, d, a)
}

// enqueueUnreached enqueues a separate delivery for each recipient that d did not reach.
func (s *Service) enqueueUnreached(ctx context.Context, d *event.Delivery, a *Result) error {
	left := a.Verdict.Left
	if len(left) == 0 {
		return nil
	}
	rest := compose.Remainder(d, a.Told)
	own := collect.Map(left, func(r string) *event.Delivery {
		one := rest
		one.ID = event.AddressedID(d.ID, r)
		one.Recipient = r
		one.Queued = 0
		one.Sequenced = false
		return &one
	})
	return s.Persist(ctx, "queuing a delivery to each recipient that was not reached", func(ctx context.Context) error {
		return s.Writer.Enqueue(ctx, own...)
	})
}
