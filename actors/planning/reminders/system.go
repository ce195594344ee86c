package reminders

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// A system gets an update as one of the usual events, which is encoded when it is enqueued.

// encode sets the body of a delivery to a system.
func (m *message) encode(dl *event.Delivery) (err error) {
	ev := *m.matched
	ev.ID, ev.Seq, ev.CorrelationID = dl.EventID, dl.EventSeq, dl.CorrelationID
	ev.OccurredAt, ev.AcceptedAt = dl.AcceptedAt, dl.AcceptedAt
	ev.Source = event.SystemSource
	if dl.Body, err = routing.Encode(m.match, &ev); err != nil && m.Undated {
		return contract.ErrUnsupported
	}
	return err
}

// noteRemoved adds the affected record to the delivery of a removal.
func noteRemoved(dl *event.Delivery, w *wedding.Wedding, n messaging.Notice) {
	switch {
	case dl.Kind != origin.KindRemoval:
	case n.Update.Job != nil:
		origin.NoteRemoved(dl, n.Update.Job.Wedding, n.Update.Job.Record)
		dl.RecordKey = n.Update.Job.Key
	default:
		origin.NoteRemoved(dl, "", w.Records[dl.Integration])
		dl.RecordKey = w.RecordKey()
	}
}

// Renew gives the replay of an update to a system the wedding's current facts. It fails like [compose.Composer.Render].
func (d *Dispatcher) Renew(ctx context.Context, dl *event.Delivery) error {
	to := tracking.Address{Integration: dl.Integration, To: dl.Recipient}
	if len(dl.Contents) == 0 { // a removal has no facts to renew
		return d.checkRemoved(ctx, dl.WeddingID, to)
	}
	content := dl.Contents[0]
	w, err := d.Weddings.At(ctx, content.Wedding)
	if w == nil {
		return cmp.Or(err, submit.ErrSuperseded)
	}
	n, needed := w.Messenger().Redo(to, content, d.Now())
	if !needed {
		return submit.ErrSuperseded
	}
	m := d.messageOf(w, n)
	if m.matched == nil {
		return &origin.RefusalError{Reason: routing.ReasonNoMapping, Detail: "no mapping routes the wedding's changes to the recipient"}
	}
	content.Facts, content.Events = m.Content.Facts, slices.Concat(content.Events, m.Content.Events)
	dl.Contents = []event.Content{content} // it keeps the key of its pending entry
	return m.encode(dl)
}

// checkRemoved returns submit.ErrSuperseded unless a recipient's removal from a wedding still holds, as it does after a deletion.
func (d *Dispatcher) checkRemoved(ctx context.Context, id string, to tracking.Address) error {
	w, err := d.Weddings.Get(ctx, id)
	if errors.Is(err, facts.ErrNotFound) {
		return nil
	}
	if err == nil && w.Admits(w.Recipients.Peek(to).Owner) {
		return submit.ErrSuperseded
	}
	return err
}
