package actors

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/origin"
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

// handleLateFailure requeues a delivery that the vendor reported as failed. If that is not possible, only the receipt
// records the failure.
func (s *System) handleLateFailure(ctx context.Context, r *event.Receipt, ref *adapter.Reference) error {
	entry, ok := s.cfg.Registry.Lookup(r.Integration)
	if !ok || len(ref.Events) == 0 {
		return nil
	}
	conn, err := entry.Connection()
	if _, acts := conn.(adapter.Reporter); err != nil || !acts {
		return nil
	}
	lost := func(why string) error {
		s.log.Warn().Str("integration", r.Integration).Str("delivery_id", r.DeliveryID).Str("reason", r.Reason).
			Msg("the vendor reported a failed message that will not be resent: " + why)
		return nil
	}
	unmapped := false
	if verifier, signs := conn.(referenceVerifier); signs {
		if unmapped, ok = verifier.VerifyReference(r.Integration, ref); !ok {
			return lost("its reference was changed or belongs to another integration")
		}
	}
	ev, err := s.cfg.Journal.EventAt(ctx, ref.Events[len(ref.Events)-1])
	if errors.Is(err, journal.ErrNotFound) {
		return lost("its event is no longer in the log")
	}
	if err != nil {
		return err
	}
	matches, err := s.admit(entry, ev, unmapped)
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

// requeueFailed requeues the delivery, unless the recipient has since received a newer update on the same subject.
func (s *System) requeueFailed(ctx context.Context, match registry.Match, ev *event.Event, r *event.Receipt, ref *adapter.Reference) error {
	now := s.cfg.Now().UTC()
	d := routing.NewDelivery(ev, &match.Entry.Integration, match.Vars, now)
	d.ID, d.Recipient, d.Replay = r.DeliveryID, match.Recipient, ref.Replay+1
	d.Quiet, d.Critical = match.Quiet(ev.Type), match.Critical(ev.Type)
	d.Failed = &event.Failure{Code: r.Reason, Detail: r.Detail, Times: ref.Failed + 1}
	p := &plan{sys: s, event: ev, ordered: true}
	newer, err := s.supersededBetween(ctx, ev, d, ev.Seq, endOfLog)
	if err != nil {
		return err
	}
	if len(ref.Events) > 1 {
		d.Digest = ref.Events
	}
	if d.Body, err = s.encodeStored(ctx, match.Entry, d, ev); errors.Is(err, journal.ErrUnavailable) {
		return err
	}
	switch {
	case newer:
		p.end(d, event.Skipped, event.ReasonSuperseded, now)
	case err != nil:
		p.giveUp(d, err, now)
	default:
		p.deliveries = []*event.Delivery{d}
	}
	if err := p.commit(ctx); err != nil {
		return err
	}
	s.cameFirst(ctx, d.Integration)
	return nil
}

// lateFailureVerdict returns the verdict for a late failure. Each late failure uses up one retry, even if the vendor accepted
// the calls in between, so that the retries eventually stop.
func (in *integration) lateFailureVerdict(conn adapter.Connection, d *event.Delivery) (a event.Attempt, v adapter.Verdict) {
	v = adapter.Verdict{Kind: adapter.KindRetry, Reason: d.Failed.Code, Detail: d.Failed.Detail}
	if reporter, ok := conn.(adapter.Reporter); ok {
		v = reporter.ClassifyLater(d, d.Failed)
	}
	wait, more := in.sys.cfg.Retry.Next(d.Failed.Times, v.RetryAfter, rand.Float64())
	switch {
	case !more && v.Kind != adapter.KindDead:
		v = adapter.Verdict{Kind: adapter.KindDead, Reason: event.ReasonExhausted, Detail: told(v)}
	case v.Kind == adapter.KindPause:
		v.RetryAfter = wait // back off, because acceptance of the next message does not show that the problem is fixed
	}
	a = event.Attempt{StartedAt: in.sys.cfg.Now().UTC(), Verdict: v.Kind.String(), Reason: v.Reason, Detail: v.Detail}
	return a, v
}
