package records

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/recordsync"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Decode decodes a verified webhook, and changes nothing. If the system keeps records, its messages state only the changed values. A
// message that only echoes a write is withheld, and so is one that must wait until its record has been read.
func (s *Service) Decode(ctx context.Context, in *event.Integration, receiver contract.Receiver, r *contract.Inbound) (contract.Reception, error) {
	if booking, ok := receiver.(contract.Booking); ok {
		return s.decodeBooking(ctx, in, booking, r)
	}
	got, err := receiver.Decode(r)
	if writer, ok := receiver.(contract.RecordWriter); err != nil || !ok || writer.Format() == nil {
		return got, err
	}
	for i := range got.Messages {
		w, err := s.weddingOf(ctx, in, &got.Messages[i])
		if err != nil {
			return got, err
		}
		if w != nil && (cancelledByOthers(w, in.ID) || tracking.WasSent(w.Recipients.Peek(tracking.Address{Integration: in.ID}))) {
			s.screen(in.ID, w, &got.Messages[i], nil)
		}
	}
	return got, nil
}

// cancelledByOthers reports whether a wedding is cancelled, and not only by an integration's own system.
func cancelledByOthers(w *wedding.Wedding, integration string) bool {
	if w.Facts.Status() != facts.Cancelled {
		return false
	}
	for _, c := range w.Facts[facts.Status].Claims { // newest first
		if c.Value != facts.Cancelled {
			break
		}
		if c.Source != event.WebhookSource+integration {
			return true
		}
	}
	return false
}

// decodeBooking decodes a webhook that names its wedding only by the vendor's record.
func (s *Service) decodeBooking(ctx context.Context, in *event.Integration, booking contract.Booking, r *contract.Inbound) (contract.Reception, error) {
	got, change, err := booking.DecodeChange(r)
	if err != nil || len(got.Messages) == 0 {
		return got, err
	}
	m := &got.Messages[0]
	switch w, meant, err := s.bookedWedding(ctx, in, m, change.Record, booking.Format().Link.Default); {
	case err != nil, !meant:
		got.Messages = nil
		return got, err
	case w == nil:
	case s.canRead(w, in.ID, change):
		m.Withheld = true
		m.Stored = func(ctx context.Context, ev *event.Event) error {
			_, err := s.Do(ctx, w.Key(), &keeper.ReadRecord{Integration: in.ID, Event: ev, Facts: change.Facts})
			return err
		}
	default:
		s.screen(in.ID, w, m, &change)
	}
	return got, nil
}

// canRead reports whether a webhook can wait for a read of its record.
func (s *Service) canRead(w *wedding.Wedding, integration string, change record.Change) bool {
	if change.Created || change.Deleted {
		return false
	}
	return w.Records[integration] == change.Record && tracking.WasSent(w.Recipients.Peek(tracking.Address{Integration: integration}))
}

// bookedWedding returns the wedding of a booking, if any, and names it in the message. It reports false if the integration is not
// meant for that booking. configured is the record in its settings.
func (s *Service) bookedWedding(ctx context.Context, in *event.Integration, m *event.Message, id, configured string) (*wedding.Wedding, bool, error) {
	linked, err := s.RecordLinks().LinkedTo(ctx, in.ID, id)
	if err != nil {
		return nil, false, err
	}
	if len(linked) != 1 {
		w, err := s.weddingOf(ctx, in, m)
		if w != nil {
			if _, decided := w.Records[in.ID]; decided {
				return nil, false, nil
			}
		}
		return w, configured == "" || configured == id, err
	}
	w, err := s.At(ctx, linked[0].Key)
	if w == nil || !w.Admits(in.Principal()) {
		return nil, false, err
	}
	m.WeddingID = facts.PublicID(w.ID)
	recordsync.EditPayload(m, func(fields map[string]json.RawMessage) { fields["coupleId"] = fact.Text.Encode(w.CoupleID()) })
	return w, true, nil
}

// weddingOf returns the wedding that a message is about, or nil if the integration's owner works on no such wedding.
func (s *Service) weddingOf(ctx context.Context, in *event.Integration, m *event.Message) (*wedding.Wedding, error) {
	ev := event.Event{Channel: in.Channel, Payload: m.Payload, WeddingID: m.WeddingID}
	names := ev.WeddingNames(in.Owner)
	if m.Err != nil || len(names) == 0 {
		return nil, nil
	}
	at, err := s.Resolve(ctx, names[0].String())
	if errors.Is(err, stream.ErrUnavailable) {
		return nil, err
	}
	if at.Found == nil || !at.Found.Admits(in.Principal()) { // a damaged wedding must not stop webhooks
		return nil, ctx.Err()
	}
	return at.Found, nil
}

// screen amends a message by a copy of its wedding. The wedding itself learns of the message once that is stored.
func (s *Service) screen(integration string, w *wedding.Wedding, m *event.Message, change *record.Change) {
	system, hook := w.Systems().At(tracking.Address{Integration: integration}), recordsync.ReadWebhook(m, change)
	found := system.Screen(hook, s.Now())
	m.Withheld = !system.Amend(m, hook, found)
	if len(hook.Values) == 0 && !hook.Cancels {
		return
	}
	hook.Changes = found.Changes // the event may reach the wedding first
	m.Stored = func(ctx context.Context, _ *event.Event) error {
		_, err := s.Do(ctx, w.Key(), &keeper.ScreenWebhook{Integration: integration, Webhook: hook})
		if errors.Is(err, stream.ErrUnavailable) {
			return err
		}
		return ctx.Err() // a damaged wedding must not stop webhooks
	}
}
