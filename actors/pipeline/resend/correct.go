package resend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/stream"
)

// correctionRun is the Run of a correction. Like a backfill, a correction does not count toward the SLO.
const correctionRun = origin.KindCorrection

// correctionEventID returns the event ID that a correction with a delivery ID has.
func correctionEventID(deliveryID string) string {
	return "evt_" + strings.TrimPrefix(deliveryID, "dlv_")
}

// Correct enqueues corrections. Their IDs depend on cause, so the call may be repeated. channel is where the outdated
// values came from.
func (s *Service) Correct(ctx context.Context, cause, channel string, all []tracking.Correction) error {
	for _, c := range all {
		entry, ok := s.Registry.Lookup(c.Integration)
		if !ok {
			continue
		}
		sent, err := s.repeatEvent(ctx, entry, cause, &c)
		if err == nil && !sent {
			err = s.announce(ctx, entry, cause, channel, &c)
		}
		if err != nil {
			return fmt.Errorf("enqueue a correction: %w", err)
		}
	}
	return nil
}

// repeatEvent sends the correction's own event again, and reports whether that is possible.
func (s *Service) repeatEvent(ctx context.Context, entry *registry.Entry, cause string, c *tracking.Correction) (bool, error) {
	ev, err := s.Journal.EventAt(ctx, c.Stamp.Seq)
	if errors.Is(err, stream.ErrNotFound) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	st := s.Weddings.Statement(ev)
	if st == nil || st.Stamp.Accepted != c.Stamp.Accepted { // a restored log has reused the position
		return false, nil
	}
	content, ok := c.Update(ev, st)
	if !ok {
		return false, nil
	}
	return s.enqueueCorrection(ctx, entry, cause, c, ev, content, nil)
}

// announce sends the owed values in events of their own.
func (s *Service) announce(ctx context.Context, entry *registry.Entry, cause, channel string, c *tracking.Correction) error {
	announcements, contents := c.Announcements()
	for i, a := range announcements {
		ev := &event.Event{
			V: event.Version, ID: fmt.Sprint(correctionRun, "-", c.Stamp.Seq, "-", i), Seq: c.Stamp.Seq, Channel: channel, Type: a.Type, Payload: a.Payload,
			OccurredAt: c.Stamp.Time(), AcceptedAt: c.Stamp.Time(), Source: event.SystemSource, WeddingID: cmp.Or(c.ID, facts.PublicID(c.Wedding)),
		}
		if _, err := s.enqueueCorrection(ctx, entry, cause, c, ev, contents[i], origin.UnmappedVars()); err != nil {
			return err
		}
	}
	return nil
}

// enqueueCorrection reports false if the recipient cannot receive the event.
func (s *Service) enqueueCorrection(ctx context.Context, entry *registry.Entry, cause string, c *tracking.Correction, ev *event.Event, content event.Content, vars map[string]string) (bool, error) {
	d := routing.NewDelivery(ev, &entry.Integration, vars, s.Now().UTC())
	if a, err := adapter.Lookup(d.Vendor); err == nil && !a.Describe().Internal {
		d.Recipient = c.To
	}
	match, err := s.Admission.AdmitTo(entry, d, ev)
	if err != nil {
		return false, nil //nolint:nilerr // it is a refusal
	}
	s.Registry.Basis.Set(d, match)
	if vars == nil {
		d.Vars = match.Vars
		keeper.Forward(keeper.Routed{Match: match, Delivery: d}, ev, s.Weddings.Statement(ev))
	}
	d.ID = event.AddressedID(d.ID, c.Key(cause))
	content.Correction = d.ID
	d.Kind = origin.KindCorrection
	d.Urgent, d.Bulk = s.Weddings.Imminent(d), false
	d.Run, d.Replay, d.Critical, d.Contents = correctionRun, 1, true, []event.Content{content}
	renamed := origin.AsCorrection(*ev)
	renamed.ID = correctionEventID(d.ID) // a receiver that deduplicates by event ID must not discard it
	d.EventID = renamed.ID
	d.Agency = s.Weddings.AgencyFor(c.Wedding, match, ev.Channel)
	if keeper.IsPersonal(d.Medium()) {
		err = s.Composer.WriteCorrection(ctx, d, &renamed, match)
	} else {
		d.Body, err = routing.EncodeFor(d.Agency, match, &renamed)
	}
	if err != nil {
		return false, nil //nolint:nilerr // the vendor has no format for it
	}
	b := s.Writer.NewBatch(ev)
	b.Deliveries = []*event.Delivery{d}
	s.Corrected.Inc()
	return true, s.Writer.Commit(ctx, &b)
}
