package reminders

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/admission"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/origin"
	"github.com/wedsync/wedsync/actors/internal/quota"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
)

// update is a notice's message, prepared for its recipient.
type update struct {
	wedding.Message
	match registry.Match
	// event is on the channel and has the values that the recipient sees. It has no ID and no position yet.
	event *event.Event
}

// prepare returns the update of a notice. Its event is nil if the mappings no longer let it through.
func (d *Dispatcher) prepare(w *wedding.Wedding, n wedding.Notice) (u update) {
	u.Message = w.Message(n, d.Now())
	for _, role := range u.Roles {
		if u.match, u.event = d.Weddings.MatchFor(w, role, n.To, u.Announcement); u.event != nil {
			break
		}
	}
	entry, ok := d.Registry.Lookup(n.To.Integration)
	unmapped := u.event == nil && u.Summary != nil && len(u.Roles) > 0
	if unmapped && ok && reaches(entry, u.Roles) {
		// Each of its facts has passed, although no mapping takes them as one event.
		u.match, u.event = registry.Match{Entry: entry}, &event.Event{V: event.Version, Payload: u.Payload, WeddingID: wedding.PublicID(w.ID)}
	}
	if u.event == nil {
		return u
	}
	if u.event.Source = event.SystemSource; u.Summary != nil {
		u.Summary.Token = w.TokenAt(n.Person, n.To.To)
		u.Summary.Link, u.event.Type, u.event.Current = d.Weddings.Link(u.Summary.Token), event.WeddingUpdate, u.Summary
	}
	return u
}

// update enqueues the update of a notice, or reports to the wedding why it cannot.
func (d *Dispatcher) update(ctx context.Context, w *wedding.Wedding, n wedding.Notice) error {
	u := d.prepare(w, n)
	var contents []event.Content
	if len(u.Content.Facts) > 0 {
		contents = []event.Content{u.Content}
	}
	if u.event == nil {
		dropped := &event.Delivery{ID: noticeID(w, n), Integration: n.To.Integration, Recipient: n.To.To, Contents: contents}
		return d.Weddings.Failed(ctx, dropped, event.Skipped, routing.ReasonNoMapping)
	}
	stored, err := d.newEvent(w, noticeID(w, n), event.RemindersChannel, u.event.Type, u.Payload)
	if err != nil {
		return err
	}
	if n.News != nil && len(n.News.Causes) > 0 {
		stored.Intent = &event.Intent{Relay: &event.Relay{Causes: n.News.Causes, Integration: n.To.Integration, Delivery: deliveryID(w, n)}}
	}
	at, err := d.Journal.Append(ctx, stored)
	if err != nil {
		return err
	}
	stored.Seq = at.Seq
	dl := routing.NewDelivery(stored, &u.match.Entry.Integration, origin.UnmappedVars(), stored.AcceptedAt)
	dl.ID, dl.Recipient = deliveryID(w, n), n.To.To
	dl.Contents, dl.Agency, dl.News = contents, w.Agency, n.News
	d.hold(dl, &u)
	d.batch(ctx, dl, &u, n.Update)
	b := d.Writer.NewBatch(stored)
	outcome, reason := event.Outcome(""), ""
	switch dl.Body, err = encodeAll(dl, []*update{&u}); {
	case errors.Is(err, adapter.ErrUnsupported), err != nil && u.Undated:
		outcome, reason = event.Skipped, event.ReasonUnsupported
		b.End(dl, outcome, reason, stored.AcceptedAt)
	case err != nil:
		outcome, reason = event.Dead, routing.Reason(err)
		b.Fail(dl, err, stored.AcceptedAt)
	default:
		b.Deliveries = []*event.Delivery{dl}
	}
	if err := d.Writer.Commit(ctx, &b); err != nil || outcome == "" {
		return err
	}
	return d.Weddings.Failed(ctx, dl, outcome, reason)
}

// deliveryID returns the ID of the delivery of a notice's update.
func deliveryID(w *wedding.Wedding, n wedding.Notice) string {
	return event.AddressedID(event.DeliveryID(channelOf(event.RemindersChannel, w.ID), noticeID(w, n), n.To.Integration), n.To.To)
}

// hold makes an update wait for the end of its recipient's quiet hours, unless the wedding is near.
func (d *Dispatcher) hold(dl *event.Delivery, u *update) {
	if dl.Quiet = u.match.Quiet(u.Type); dl.Quiet != nil {
		dl.NotBefore = u.match.Held(u.Type, d.Now())
	}
	if u.Summary == nil || u.Summary.Occasion == event.Delayed || wedding.Urgent(u.Summary, dl.Due(), d.Now()) {
		dl.SendNow()
	}
	if dl.News != nil && !dl.NotBefore.IsZero() { // creating it sooner would not have sent it sooner
		dl.News = &event.News{Since: dl.AcceptedAt, Causes: dl.News.Causes}
	}
}

// batch holds an update to a person for her updates about other weddings. A removal needs a message of its own, to withdraw
// the invitation. It joins the batch only to cancel an introduction that may still be there.
func (d *Dispatcher) batch(ctx context.Context, dl *event.Delivery, u *update, about *wedding.Update) {
	announcesRemoval := about.Removed != nil && !about.Unheard
	if u.Summary == nil || about.Occasion == event.Delayed || announcesRemoval {
		return
	}
	first := quota.ShortBatchWait
	if len(d.Weddings.Upcoming(u.Roles[0].Owner)) < 2 { // there is nothing to wait for
		first = 0
	}
	d.Batch(ctx, u.match.Entry, dl, u.Summary, first)
}

// encodeAll returns the body of a delivery with one update for each of its weddings.
func encodeAll(dl *event.Delivery, parts []*update) ([]byte, error) {
	return admission.EncodeDigest(parts[0].match.Entry, collect.Map(parts, func(u *update) admission.Part {
		ev := *u.event
		ev.ID, ev.Seq, ev.CorrelationID, ev.OccurredAt, ev.AcceptedAt = dl.EventID, dl.EventSeq, dl.CorrelationID, dl.AcceptedAt, dl.AcceptedAt
		ev.Channel = cmp.Or(ev.Channel, dl.Channel)
		if ev.Current != nil {
			ev.Current.At = dl.Due()
		}
		return admission.Part{Event: &ev, Match: u.match}
	}))
}

// refresh returns one update in place of earlier ones about one wedding, and gives their contents its values. It fails like
// [Dispatcher.Rebuild].
func (d *Dispatcher) refresh(ctx context.Context, dl *event.Delivery, contents []event.Content) (*update, error) {
	w, err := d.Weddings.At(ctx, contents[0].Wedding)
	if w == nil {
		return nil, cmp.Or(err, admission.ErrSuperseded)
	}
	n, needed := w.Redo(wedding.Address{Integration: dl.Integration, To: dl.Recipient}, wedding.Join(nil, contents, true)[0], d.Now())
	if !needed {
		return nil, admission.ErrSuperseded
	}
	u := d.prepare(w, n)
	if u.event == nil {
		return nil, &origin.RefusalError{Reason: routing.ReasonNoMapping, Detail: "no mapping routes the wedding's changes to the recipient"}
	}
	for i := range contents { // each keeps the key of its pending entry
		contents[i].Facts, contents[i].Events = u.Content.Facts, slices.Concat(contents[i].Events, u.Content.Events)
	}
	return &u, nil
}

// rebuildUpdates is Rebuild for a delivery with contents. It leaves out the weddings that need no update or are refused, unless that
// is all of them.
func (d *Dispatcher) rebuildUpdates(ctx context.Context, dl *event.Delivery) (err error) {
	var parts []*update
	var contents []event.Content
	var none error
	for rest := slices.Clone(dl.Contents); len(rest) > 0; {
		size := slices.IndexFunc(rest, func(c event.Content) bool { return c.Wedding != rest[0].Wedding })
		if size < 0 {
			size = len(rest)
		}
		switch u, err := d.refresh(ctx, dl, rest[:size]); {
		case err == nil:
			parts, contents = append(parts, u), append(contents, rest[:size]...)
		case errors.Is(err, admission.ErrSuperseded), admission.RefusalOf(err) != nil:
			none = err
		default:
			return err
		}
		rest = rest[size:]
	}
	if len(parts) == 0 {
		return none
	}
	dl.Contents = contents
	dl.Body, err = encodeAll(dl, parts)
	return err
}
