package reminders

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/admission"
	"github.com/wedsync/wedsync/actors/internal/origin"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
)

// IsReminder reports whether a channel carries reminders.
func IsReminder(channel string) bool { return strings.HasPrefix(channel, event.RemindersChannel) }

// remind enqueues a reminder, and returns one of the results.
func (d *Dispatcher) remind(ctx context.Context, w *wedding.Wedding, n wedding.Notice) (result string, err error) {
	if !w.Awaits(n.Person, n.At, d.Now()) {
		return resultSkipped, nil
	}
	entry, ok := d.Registry.Lookup(n.To.Integration)
	if !ok || !reaches(entry, w.ParticipantsOf(n.Person)) {
		return resultFailed, nil
	}
	id := noticeID(w, n)
	if allowed, err := d.Accounts.ChargeReminder(ctx, n.Person, id, d.Weddings.Reminders.PerDay); !allowed || err != nil {
		return resultOverBudget, err
	}
	ev, content, err := d.reminder(w, n.Person, n.To.To, id)
	if err != nil {
		return "", err
	}
	stored := *ev
	stored.Current = nil // it has the person's token
	at, err := d.Journal.Append(ctx, &stored)
	if err != nil {
		return "", err
	}
	ev.Seq, stored.Seq = at.Seq, at.Seq
	dl := routing.NewDelivery(ev, &entry.Integration, origin.UnmappedVars(), ev.AcceptedAt)
	dl.Recipient, dl.ID, dl.Critical = n.To.To, event.AddressedID(dl.ID, n.To.To), true
	dl.News = n.News
	b := d.Writer.NewBatch(&stored)
	if err := fill(dl, entry, ev, content); err != nil {
		b.Fail(dl, err, ev.AcceptedAt)
		return resultFailed, d.Writer.Commit(ctx, &b)
	}
	b.Deliveries = []*event.Delivery{dl}
	return resultSent, d.Writer.Commit(ctx, &b)
}

// reaches reports whether an integration may still carry the reminders of a person with the given roles.
func reaches(entry *registry.Entry, roles []*wedding.Participant) bool {
	in := &entry.Integration
	active := len(roles) > 0 && !in.Disabled
	return active && (len(in.Owner) == 0 || roles[0].Owner.Includes(in.Principal()))
}

// reminder returns the event of a reminder to a participant, with the wedding's current facts.
func (d *Dispatcher) reminder(w *wedding.Wedding, person, to, id string) (*event.Event, event.Content, error) {
	sum, content := w.Reminder(person, d.Now())
	sum.Token = w.TokenAt(person, to)
	sum.Link = d.Weddings.Link(sum.Token)
	payload := map[string]string{"coupleName": sum.Couple, "ceremonyTime": sum.Start, "endTime": sum.End, "venue": sum.Place}
	maps.Copy(payload, w.ParticipantsOf(person)[0].Owner)
	maps.DeleteFunc(payload, func(_, value string) bool { return value == "" })
	payload["coupleId"] = w.CoupleID()
	ev, err := d.newEvent(w, id, event.RemindersChannel, event.WeddingReminder, payload)
	ev.Current = sum
	return ev, content, err
}

// fill sets the body and the contents of a reminder's delivery.
func fill(dl *event.Delivery, entry *registry.Entry, ev *event.Event, content event.Content) (err error) {
	content.Correction = dl.ID // like a correction, it can be in flight together with the change that it repeats
	dl.Contents = []event.Content{content}
	dl.Body, err = routing.Encode(registry.Match{Entry: entry}, ev)
	return err
}

// Rebuild gives the replay of a reminder or an update the wedding's current facts. It returns admission.ErrSuperseded if the reminder
// is no longer needed, and an *origin.RefusalError if the integration no longer reaches the person.
func (d *Dispatcher) Rebuild(ctx context.Context, entry *registry.Entry, dl *event.Delivery) error {
	if dl.EventType != event.WeddingReminder && len(dl.Contents) > 0 {
		return d.rebuildUpdates(ctx, dl)
	}
	w, err := weddings.NewClient(d.Weddings).Get(ctx, dl.WeddingID)
	if errors.Is(err, wedding.ErrNotFound) {
		return admission.ErrSuperseded
	}
	if err != nil {
		return err
	}
	if dl.EventType != event.WeddingReminder { // a removal, which has no newer values
		if w.Admits(w.Peek(wedding.Address{Integration: dl.Integration, To: dl.Recipient}).Owner) {
			return admission.ErrSuperseded
		}
		return nil
	}
	person := w.PersonKey(w.Peek(wedding.Address{Integration: dl.Integration, To: dl.Recipient}))
	if !w.Awaits(person, dl.AcceptedAt, d.Now()) {
		return admission.ErrSuperseded
	}
	if !reaches(entry, w.ParticipantsOf(person)) {
		return &origin.RefusalError{Reason: event.ReasonOther, Detail: "the integration is disabled or no longer belongs to the participant"}
	}
	ev, content, err := d.reminder(w, person, dl.Recipient, dl.EventID)
	if err != nil {
		return err
	}
	ev.Seq = dl.EventSeq
	return fill(dl, entry, ev, content)
}

// Lost handles a vendor's report that the reminder ev did not arrive. The reminder is not repeated: the person's next
// contact method is used instead. Before that, it calls found with the reminder's recipient.
func (d *Dispatcher) Lost(ctx context.Context, ev *event.Event, r *event.Receipt, found func(recipient string) error) error {
	w, err := weddings.NewClient(d.Weddings).Get(ctx, ev.WeddingID)
	if errors.Is(err, wedding.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	id := event.DeliveryID(ev.Channel, ev.ID, r.Integration)
	for _, to := range w.Recipients {
		if to.Integration == r.Integration && event.AddressedID(id, to.To) == r.DeliveryID {
			if err := found(to.To); err != nil {
				return err
			}
			_, err = d.Weddings.Wake(ctx, w.Key(), weddings.Wake{Lost: &weddings.Lost{To: to.Address, Reason: cmp.Or(r.Reason, string(r.Status))}})
			break
		}
	}
	return err
}
