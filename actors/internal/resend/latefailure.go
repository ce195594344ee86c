package resend

import (
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/origin"
	"github.com/wedsync/wedsync/actors/internal/reminders"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/journal"
)

// A vendor may accept a message and later report by webhook that it did not arrive. By then the delivery has been
// removed from the log. It is rebuilt from its events and requeued as a replay that carries the vendor's report.
// The integration's actor first handles that report as if it were the response to a call.

// referenceVerifier is a connection that signs the references that it sends.
type referenceVerifier interface {
	VerifyReference(integration string, ref *adapter.Reference) (unmapped, ok bool)
}

// HandleLateFailure requeues a delivery that the vendor reported as failed. If that is not possible, only the receipt
// records the failure.
func (s *Service) HandleLateFailure(ctx context.Context, r *event.Receipt, ref *adapter.Reference) error {
	entry, ok := s.Registry.Lookup(r.Integration)
	if !ok || len(ref.Events) == 0 {
		return nil
	}
	conn, err := entry.Connection()
	if _, acts := conn.(adapter.Reporter); err != nil || !acts {
		return nil
	}
	lost := func(why string) error {
		s.Log.Warn().Str("integration", r.Integration).Str("delivery_id", r.DeliveryID).Str("reason", r.Reason).
			Msg("the vendor reported a failed message that will not be resent: " + why)
		return nil
	}
	unmapped := false
	if verifier, signs := conn.(referenceVerifier); signs {
		if unmapped, ok = verifier.VerifyReference(r.Integration, ref); !ok {
			return lost("its reference was changed or belongs to another integration")
		}
	}
	ev, err := s.Journal.EventAt(ctx, ref.Events[len(ref.Events)-1])
	if errors.Is(err, journal.ErrNotFound) {
		return lost("its event is no longer in the log")
	}
	if err != nil {
		return err
	}
	if reminders.IsReminder(ev.Channel) {
		return s.Reminders.Lost(ctx, ev, r)
	}
	matches, err := s.Admission.Admit(entry, ev, unmapped)
	if err != nil {
		return lost(err.Error())
	}
	id := event.DeliveryID(ev.Channel, ev.ID, r.Integration)
	at := slices.IndexFunc(matches, func(m registry.Match) bool { return event.AddressedID(id, m.Recipient) == r.DeliveryID })
	if at < 0 {
		return lost("no mapping routes its event to its recipient any more")
	}
	match := matches[at]
	if unmapped {
		match.Vars = origin.UnmappedVars()
	}
	return s.requeueFailed(ctx, match, ev, r, ref)
}

// requeueFailed requeues the delivery, unless later events have replaced it.
func (s *Service) requeueFailed(ctx context.Context, match registry.Match, ev *event.Event, r *event.Receipt, ref *adapter.Reference) error {
	now := s.Now().UTC()
	d := routing.NewDelivery(ev, &match.Entry.Integration, match.Vars, now)
	d.ID, d.Recipient, d.Replay = r.DeliveryID, match.Recipient, ref.Replay+1
	d.Quiet, d.Critical = match.Quiet(ev.Type), match.Critical(ev.Type)
	d.Failed = &event.Failure{Code: r.Reason, Detail: r.Detail, Times: ref.Failed + 1}
	b := s.Writer.NewBatch(ev)
	var err error
	if len(ref.Events) > 1 {
		d.Digest = ref.Events
	}
	if d.Body, err = s.Admission.Encode(ctx, match.Entry, d, ev); errors.Is(err, journal.ErrUnavailable) {
		return err
	}
	switch {
	case err != nil:
		b.Fail(d, err, now)
	case s.Weddings.Resend(ctx, ev, weddings.Routed{Match: match, Delivery: d}, weddings.Resend{Lost: true}):
		b.End(d, event.Skipped, event.ReasonSuperseded, now)
	default:
		b.Deliveries = []*event.Delivery{d}
	}
	return s.Writer.Commit(ctx, &b)
}
