package records

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/recordsync"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/stream"
)

// preparation works out what one attempt writes.
type preparation struct {
	*Service
	in       *event.Integration
	delivery *event.Delivery
	retry    bool // the delivery has had an earlier attempt
	attempt  *Attempt
}

func (p *preparation) address() tracking.Address {
	return tracking.Address{Integration: p.in.ID, To: p.delivery.Recipient}
}

// isCalendar reports whether the system has nothing but what wedsync writes. Its entries go when their wedding does.
func (p *preparation) isCalendar() bool { return p.in.Category == event.CalendarSync }

// run completes the attempt. It may be repeated.
func (p *preparation) run(ctx context.Context) error {
	d := p.delivery
	w, err := p.read(ctx)
	if _, damaged := errors.AsType[*keeper.UndecodableError](err); damaged && !p.isCalendar() {
		return p.link(ctx, nil) // the event is sent as it is
	} else if err != nil {
		return err
	}
	out := &record.Wedding{
		ID: d.WeddingID, Key: cmp.Or(d.RecordKey, d.WeddingID), Keys: []string{d.WeddingID}, Status: record.Removed,
		Values: map[string]string{}, Rewritten: map[string]bool{}, Omitted: map[string]string{}, Untouched: map[string]bool{},
	}
	if w != nil {
		out.ID, out.Key, out.Keys = facts.PublicID(w.ID), w.RecordKey(), PublicKeys(w)
		out.Couple = w.CoupleID()
	} else if len(d.Contents) > 0 {
		out.Keys[0] = facts.PublicID(d.Contents[0].Wedding)
	}
	p.identify(out, w)
	p.attempt.wedding = out
	switch duplicate, _ := origin.Removed(d); {
	case duplicate != "" && !p.isCalendar():
		out.ID, out.Key, out.Keys = duplicate, cmp.Or(d.RecordKey, duplicate), []string{duplicate}
		return p.link(ctx, nil)
	case w != nil && w.Admits(p.viewer(w)):
		p.fill(w)
	case p.isRemoval(w):
	case w != nil && p.hasLeft(w): // the event alone would overwrite what the record says
		if !record.Cancels(d.EventType) {
			return &origin.RefusalError{Reason: event.ReasonSuperseded, Detail: "the system's owner no longer works on the wedding"}
		}
	default:
		p.attempt.wedding = nil
	}
	return p.link(ctx, w)
}

// isRemoval reports whether the system must be notified that its owner has left the wedding. w may be nil.
func (p *preparation) isRemoval(w *wedding.Wedding) bool {
	switch {
	case p.isCalendar(), origin.KindOf(p.delivery) == origin.KindRemoval:
		return true
	case w == nil:
		return len(p.delivery.Contents) > 0 // it has been deleted since the event
	}
	return w.Recipients.Peek(p.address()).Dismissed
}

// hasLeft reports whether the record may have a wedding that no longer admits its owner.
func (p *preparation) hasLeft(w *wedding.Wedding) bool {
	return w.Participants.EverIncluding(p.viewer(w)) != nil && tracking.WasSent(w.Recipients.Peek(p.address()))
}

// read returns the delivery's wedding, or nil if there is none.
func (p *preparation) read(ctx context.Context) (*wedding.Wedding, error) {
	d := p.delivery
	if len(d.Contents) > 0 {
		return p.At(ctx, d.Contents[0].Wedding)
	}
	w, err := p.Get(ctx, d.WeddingID)
	switch {
	case errors.Is(err, facts.ErrNotFound) && p.isCalendar():
		return p.At(ctx, d.WeddingID) // the entries of another wedding with that key must stay
	case errors.Is(err, facts.ErrNotFound):
		return nil, nil
	case err != nil, origin.IsNotice(d):
		return w, err
	}
	// The event has no facts, or the wedding was unavailable when it was routed and may still lack them.
	ev, err := p.Journal.EventAt(ctx, d.EventSeq)
	if errors.Is(err, stream.ErrNotFound) {
		return w, nil
	} else if err != nil {
		return nil, err
	}
	st := p.Statement(ev)
	if st == nil || ev.ID != d.EventID {
		return w, nil
	}
	at, err := p.Resolve(ctx, st.Named()[0].String()) // a couple can have another wedding's number
	if w = at.Found; w != nil && !st.IsEmpty() && w.AdmitsAuthor(st) {
		w.Merge(p.Now(), st)
	}
	return w, err
}

// viewer returns the owner who reads the record, or nil if only the product's own people do.
func (p *preparation) viewer(w *wedding.Wedding) facts.Owner {
	if owner := p.in.Principal(); len(owner) > 0 {
		return owner
	}
	if owner := w.Recipients.Peek(p.address()).Owner; owner != nil || p.isCalendar() {
		return owner
	}
	owner, _ := p.Registry.Owners.Of(p.delivery.Channel)
	return owner
}

// fill gives the attempt the values that the system may know.
func (p *preparation) fill(w *wedding.Wedding) {
	a, d, owner := p.attempt, p.delivery, p.viewer(w)
	role := &team.Participant{Owner: owner}
	if !origin.IsNotice(d) {
		role.Channels = []string{d.Channel}
	}
	for _, participant := range w.Participants.Active() {
		if participant.Owner.Includes(owner) {
			role.Channels = collect.AppendNew(role.Channels, participant.ChannelsOrDefault()...)
		}
	}
	request := recordsync.Request{
		Format: a.Format(), Owner: owner, Rewritten: p.Registry.RewrittenFields(p.in, slices.Concat(role.Channels, w.Channels)),
		Route: func(announcement facts.Announcement) json.RawMessage {
			match, ev := p.Policy().MatchFor(w, role, p.address(), announcement)
			if ev, err := match.Event(ev); ev != nil && err == nil {
				return ev.Payload
			}
			return nil
		},
	}
	if len(d.Contents) > 0 {
		request.Content = d.Contents[0]
	}
	system := w.Systems().At(p.address())
	written := system.Fill(a.wedding, request)
	a.wedding.Unwritten = system.Recipient.DeliveredAt.IsZero()
	if p.in.Chat { // what it has been told is in its message
		return
	}
	a.system = system
	a.written = &tracking.Written{Facts: written, Version: w.Version, TwoWay: p.in.Channel != "", Destination: keeper.DestinationOf(p.in)}
	a.wedding.Marked = system.Recipient.Record.Marked
	a.written.Marked = a.wedding.Status != record.Planned
	if p.retry {
		p.allowForEarlierAttempts(w)
	}
	if _, ok := a.RecordWriter.(contract.Booking); ok {
		a.written.Compared = system.Compare(a.wedding, d.AcceptedAt)
		a.written.Webhooks = system.Recipient.Record.Received
	}
}

// allowForEarlierAttempts handles the changes since a delivery was routed. An attempt may have written the values before them.
func (p *preparation) allowForEarlierAttempts(w *wedding.Wedding) {
	a, routed := p.attempt, p.delivery.RoutedAt.UnixMicro()
	resumed := slices.ContainsFunc(w.History, func(c facts.Change) bool {
		calledOff := c.Previous == facts.Cancelled || c.Fact == facts.Start && c.Previous == ""
		return calledOff && c.Stamp.Accepted > routed
	})
	a.wedding.Marked = a.wedding.Marked || resumed
	a.written.Retry = true
	if a.Format().DropsRepeats {
		a.written.Marked = a.written.Marked || resumed
		a.written.Version = 0
		a.written.Facts = slices.DeleteFunc(a.written.Facts, func(f event.Fact) bool { return f.Stamp.Accepted > routed })
	}
}

// PublicKeys returns a wedding's keys. A private copy has the shared wedding's keys, so that its owner keeps the record after joining.
func PublicKeys(w *wedding.Wedding) []string { return collect.Map(w.Keys(), facts.PublicID) }
