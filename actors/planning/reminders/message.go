package reminders

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/planning/compose"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/loop"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
)

// IsNotice reports whether an event stands for one of a wedding's own messages.
func IsNotice(ev *event.Event) bool { return strings.HasPrefix(ev.Channel, event.RemindersChannel) }

// kindOf returns the kind of a notice's delivery.
func kindOf(n messaging.Notice) string {
	switch {
	case n.Kind == messaging.NoticeReminder:
		return origin.KindReminder
	case n.Update.Removed != nil:
		return origin.KindRemoval
	}
	return origin.KindUpdate
}

// message is an update, a reminder or a removal, with the way to its recipient.
type message struct {
	messaging.Message
	match   registry.Match // without an entry if the recipient may no longer get it
	matched *event.Event   // the announcement on the channel on which a mapping takes it, if any
}

func (m *message) toPerson() bool { return m.Summary != nil }

// messageOf returns the message of a notice. A person needs no mapping, because each of its facts has passed one.
func (d *Dispatcher) messageOf(w *wedding.Wedding, n messaging.Notice) *message {
	m := &message{Message: w.Messenger().Message(n, d.Now())}
	for _, role := range m.Roles {
		if m.match, m.matched = d.Weddings.Policy().MatchFor(w, role, n.To, m.Announcement); m.matched != nil {
			return m
		}
	}
	entry, ok := d.Registry.Lookup(n.To.Integration)
	participant := m.toPerson() && len(m.Roles) > 0
	if ok && participant && compose.Reaches(entry, m.Roles[0].Owner) {
		m.match.Entry = entry
	}
	return m
}

// remind enqueues a reminder, and returns one of the results.
func (d *Dispatcher) remind(ctx context.Context, w *wedding.Wedding, n messaging.Notice) (result string, err error) {
	if !w.Book().Awaits(n.Person, n.At, d.Now()) {
		return resultSkipped, nil
	}
	m := d.messageOf(w, n)
	if m.match.Entry == nil || !m.toPerson() {
		return resultFailed, nil
	}
	if allowed, err := d.Accounts.ChargeReminder(ctx, n.Person, noticeID(w, n), d.Weddings.Reminders.PerDay); !allowed || err != nil {
		return resultOverBudget, err
	}
	return resultSent, d.enqueue(ctx, w, n, m)
}

// enqueue adds the delivery of a notice to the work queue, or reports to the wedding why it cannot.
func (d *Dispatcher) enqueue(ctx context.Context, w *wedding.Wedding, n messaging.Notice, m *message) error {
	var contents []event.Content
	if len(m.Content.Facts) > 0 || m.toPerson() {
		contents = []event.Content{m.Content}
	}
	if m.match.Entry == nil {
		if _, exists := d.Registry.Lookup(n.To.Integration); !exists && n.News != nil {
			if err := d.recordUnsent(ctx, w, n, event.ReasonDeleted); err != nil {
				return err
			}
		}
		dropped := &event.Delivery{ID: noticeID(w, n), Integration: n.To.Integration, Recipient: n.To.To, Contents: contents}
		return d.Weddings.Reporter().Failed(ctx, dropped, event.Skipped, routing.ReasonNoMapping)
	}
	ev, err := d.appendEvent(ctx, w, n, m)
	if err != nil {
		return err
	}
	dl := routing.NewDelivery(ev, &m.match.Entry.Integration, origin.UnmappedVars(), ev.AcceptedAt)
	dl.ID, dl.Recipient = deliveryID(w, n), n.To.To
	dl.Contents, dl.Agency, dl.News = contents, w.Agency, n.News
	dl.Kind = kindOf(n)
	dl.Unencoded = m.toPerson()
	if n.Kind == messaging.NoticeReminder || w.Recovery.Delays(n.At) {
		dl.AcceptedAt = n.At // see messaging.PendingMessage.Reminder and keeper.ReviewCheck
	}
	if m.toPerson() && continuesLoop(n.Update, w.Loop.Facts(d.Now())) {
		dl.Author = loop.Author
	}
	timing := d.timingOf(n, m)
	timing.Urgent = d.Weddings.Imminent(dl)
	if d.Composer.Schedule(dl, timing) {
		if err := d.Composer.Prepare(ctx, dl, timing); err != nil {
			return err
		}
	}
	d.Registry.Basis.Set(dl, m.match)
	if m.matched != nil && (dl.Quiet != nil || !m.toPerson()) {
		origin.NoteRoute(dl, m.matched)
	}
	switch {
	case !m.toPerson():
		noteRemoved(dl, w, n)
		err = m.encode(dl)
	case dl.Kind == origin.KindRemoval: // the wedding may be about to be deleted
		err = d.Composer.Render(ctx, dl)
	}
	return d.commit(ctx, ev, dl, err)
}

// continuesLoop reports whether an update, which may be nil, passes on a fact that is in a loop. An introduction, a removal
// or a cancellation does not wait because of such a fact.
func continuesLoop(u *messaging.Update, looping []string) bool {
	if u == nil || u.Occasion == event.Introduction || u.Removed != nil {
		return false
	}
	if slices.Contains(u.Facts, facts.Status) {
		return slices.Contains(looping, facts.Status)
	}
	return slices.ContainsFunc(u.Facts, func(name string) bool { return slices.Contains(looping, name) })
}

// appendEvent stores the event of a notice's delivery.
func (d *Dispatcher) appendEvent(ctx context.Context, w *wedding.Wedding, n messaging.Notice, m *message) (*event.Event, error) {
	eventType, payload := m.Type, m.Payload
	if n.Kind == messaging.NoticeReminder {
		eventType, payload = event.WeddingReminder, compose.ReminderPayload(m.Summary, m.Roles[0].Owner, w.CoupleID())
	} else if m.toPerson() {
		eventType = event.WeddingUpdate
	}
	ev, err := d.newEvent(w, noticeID(w, n), event.RemindersChannel, eventType, payload)
	if err != nil {
		return nil, err
	}
	relay := &event.Relay{Causes: []event.Cause{}, Integration: n.To.Integration, Delivery: deliveryID(w, n), Kind: kindOf(n), Repeat: n.News == nil}
	if n.News != nil {
		relay.Causes = append(relay.Causes, n.News.Causes...)
	}
	ev.Bulk = n.Kind == messaging.NoticeReminder || n.Update != nil && n.Update.Bulk
	ev.Intent = &event.Intent{Relay: relay}
	at, err := d.Journal.Append(ctx, ev)
	ev.Seq = at.Seq
	return ev, err
}

// deliveryID returns the ID of the delivery of a notice.
func deliveryID(w *wedding.Wedding, n messaging.Notice) string {
	return event.AddressedID(event.DeliveryID(keeper.ChannelOf(event.RemindersChannel, w.ID), noticeID(w, n), n.To.Integration), n.To.To)
}

// timingOf says how long the delivery of a notice may wait. The wedding has already chosen the time of a reminder. A removal
// needs a message of its own, to withdraw the invitation. Any other update may bring a single change, so only introductions and bulk
// work are batched.
func (d *Dispatcher) timingOf(n messaging.Notice, m *message) compose.Timing {
	t := compose.Timing{Match: m.match, Type: m.Type, Deadline: m.Deadline, Now: !m.toPerson() || n.Kind == messaging.NoticeReminder}
	t.Batch = !t.Now && n.Update.Removed == nil && (n.Update.Occasion == event.Introduction || n.Update.Bulk)
	if t.Batch && d.Weddings.HasSeveralUpcoming(m.Roles[0].Owner) { // otherwise there is nothing to wait for
		t.FirstWait = quota.ShortBatchWait
	}
	return t
}

// commit enqueues a delivery, or ends it if its body has failed with an error.
func (d *Dispatcher) commit(ctx context.Context, ev *event.Event, dl *event.Delivery, failure error) error {
	b := d.Writer.NewBatch(ev)
	switch {
	case failure == nil, dl.Unencoded && errors.Is(failure, submit.ErrSuperseded): // its attempt decides that again
		b.Deliveries = []*event.Delivery{dl}
	case keeper.IsTransient(failure):
		return failure
	case errors.Is(failure, contract.ErrUnsupported):
		b.End(dl, event.Skipped, event.ReasonUnsupported, ev.AcceptedAt)
		if err := d.Weddings.Reporter().Failed(ctx, dl, event.Skipped, event.ReasonUnsupported); err != nil {
			return err
		}
	default:
		b.Fail(dl, failure, ev.AcceptedAt)
	}
	return d.Writer.Commit(ctx, &b)
}
