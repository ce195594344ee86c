package reminders

import (
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/planning/compose"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// These methods rebuild the delivery of a notice that the vendor accepted, and later reported as failed.

// Identify sets the recipient, the kind and the agency of dl, which has the ID of the delivery of a notice's event. claimed is the
// recipient according to the vendor. Identify reports false if no address fits the ID.
func (d *Dispatcher) Identify(ctx context.Context, dl *event.Delivery, ev *event.Event, claimed string) (bool, error) {
	w, err := d.weddingOf(ctx, ev)
	if err != nil {
		return false, err
	}
	dl.Kind = origin.NoticeKind(ev)
	addresses := append(d.Weddings.AddressBook().DefaultRecipients(dl.Integration), claimed, address.Key(claimed))
	if w != nil {
		dl.Agency = w.Agency
		for _, r := range w.Recipients {
			addresses = append(addresses, r.To)
		}
	}
	id := event.DeliveryID(ev.Channel, ev.ID, dl.Integration)
	for _, to := range addresses {
		if event.AddressedID(id, to) == dl.ID {
			dl.Recipient = to
			return true, nil
		}
	}
	return false, nil
}

// Reopen reports the failure of dl to the wedding of one of its notices' events. It adds that wedding's pending message to
// the contents of dl, unless later messages have replaced it. It may be repeated with an equal delivery.
func (d *Dispatcher) Reopen(ctx context.Context, dl *event.Delivery, ev *event.Event) error {
	w, err := d.weddingOf(ctx, ev)
	if err != nil {
		return err
	}
	if w == nil {
		if dl.Kind == origin.KindRemoval { // she must still hear that she is not needed
			dl.Contents = []event.Content{{Wedding: ev.WeddingID, Correction: dl.ID}}
		}
		return nil
	}
	lost := keeper.LoseNotice{To: tracking.Address{Integration: dl.Integration, To: dl.Recipient}, Number: noticeNumber(ev.ID), By: dl.EventSeq}
	n, err := d.Weddings.LoseNotice(ctx, w.Key(), lost)
	if n == nil || err != nil {
		return err
	}
	m := d.messageOf(w, *n)
	scheduled := *dl
	scheduled.Contents = []event.Content{m.Content}
	d.Composer.Schedule(&scheduled, compose.Timing{Match: m.match, Type: m.Type, Deadline: m.Deadline})
	if !dl.Critical { // one urgent wedding makes the whole message urgent
		dl.Quiet, dl.Critical = scheduled.Quiet, scheduled.Critical
	}
	dl.Urgent = dl.Urgent || scheduled.Urgent
	dl.Contents = append(dl.Contents, m.Content)
	return nil
}

// weddingOf returns the wedding of a notice's event, or nil if it has been deleted.
func (d *Dispatcher) weddingOf(ctx context.Context, ev *event.Event) (*wedding.Wedding, error) {
	w, err := d.Weddings.Get(ctx, ev.WeddingID)
	if errors.Is(err, facts.ErrNotFound) {
		return nil, nil
	}
	return w, err
}
