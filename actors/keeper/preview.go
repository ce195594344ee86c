package keeper

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/progress"
)

// Notification is a delivery that a patch would cause, for one recipient.
type Notification struct {
	tracking.Address
	Owner   facts.Owner // of the integration
	Channel string
	Type    string
	// Message returns what a person would read. It is nil for a system, and for an event that an earlier message includes.
	Message func() *routing.Message
}

// Previewer shows what a change would do. It publishes and stores nothing.
type Previewer struct{ s *Service }

// Previewer returns the Service's previews.
func (s *Service) Previewer() Previewer { return Previewer{s} }

// Patch applies the events of a [Patch] to w, which is the caller's copy of the wedding, and returns the
// deliveries that the current mappings would send. It publishes and stores nothing.
func (pv Previewer) Patch(w *wedding.Wedding, events []*event.Event, channels []string) (all []Notification) {
	now := pv.s.Now()
	copies := (&Keeper{Service: pv.s, w: w}).copies(&Patch{Events: events, Channels: channels})
	w.Merge(now, pv.s.admitted(w, copies)...)
	together := map[tracking.Address][]*event.Event{}
	dir := pv.s.Directory()
	for _, ev := range copies {
		st := pv.s.Statement(ev)
		for _, match := range pv.s.Registry.Resolve(ev) {
			d, skipped, err := pv.s.Router.Route(match, ev, now)
			if err != nil || skipped != "" {
				continue
			}
			r := Routed{Match: match, Delivery: d}
			toPerson := st != nil && IsPersonal(d.Medium())
			if toPerson && !pv.route(w, dir, r, st) {
				continue
			}
			for _, to := range pv.s.Addresses(d) {
				n := Notification{Address: to, Owner: match.Entry.Integration.Principal(), Channel: ev.Channel, Type: ev.Type}
				together[to] = append(together[to], ev)
				if toPerson && len(together[to]) == 1 { // the person's first message says everything
					n.Message = func() *routing.Message {
						return pv.s.Router.Message(match, pv.s.Compose(w, r, together[to], previewToken))
					}
				}
				all = append(all, n)
			}
		}
	}
	for _, to := range w.DelayRecipients(pv.s.Directory()) {
		n := Notification{Address: to, Owner: w.Recipients.Peek(to).Owner, Type: event.WeddingUpdate}
		if p := w.Participants.ParticipantOf(n.Owner); p != nil && len(p.ChannelsOrDefault()) > 0 {
			n.Channel = p.ChannelsOrDefault()[0]
		}
		all = append(all, n)
	}
	return all
}

// previewToken leads nowhere, because a real one could answer for the person.
const previewToken = "personal-link"

// route routes a delivery to a person in a copy of a wedding, and reports whether the person needs it.
func (pv Previewer) route(w *wedding.Wedding, dir wedding.Directory, r Routed, st *facts.Statement) bool {
	due := pv.s.Intake().due(r, st)
	verdict := w.Route(dir, due.To, due.Owner, st, pv.s.Now())
	r.Delivery.Contents = []event.Content{verdict.Content}
	return verdict.Skip == ""
}

// Event returns an event with the wedding that it alone describes, for the preview of a message to a person. It reads
// no wedding, because the caller may not be allowed to see one.
func (pv Previewer) Event(ev *event.Event, integration string) *event.Event {
	entry, ok := pv.s.Registry.Lookup(integration)
	if !ok || !IsPersonal(entry.Integration.Medium()) {
		return ev
	}
	st := pv.s.Statement(ev)
	if st == nil || len(st.Facts) == 0 {
		return ev
	}
	w := &wedding.Wedding{ID: firstKey(st)}
	w.Merge(pv.s.Now(), st)
	r := Routed{Match: registry.Match{Entry: entry}, Delivery: &event.Delivery{Integration: integration, Contents: []event.Content{st.Content(w.ID)}}}
	return pv.s.Compose(w, r, []*event.Event{ev}, "")[0]
}

// Updates returns the events with which the wedding would pass on a new event's change. It returns none unless sees accepts the wedding.
func (pv Previewer) Updates(ctx context.Context, ev *event.Event, sees func(*wedding.Entry) bool) ([]*event.Event, error) {
	ev = new(*ev)
	ev.Seq = cmp.Or(ev.Seq, math.MaxUint64)
	st := pv.s.Statement(ev)
	if !mayBePassedOn(st) {
		return nil, nil
	}
	at, err := pv.s.place(ctx, st)
	w := at.Found
	if w == nil || err != nil || !w.AdmitsAuthor(st) || !sees(w.Entry()) {
		return nil, err
	}
	w.Merge(pv.s.Now(), st)
	return pv.s.owedFor(w, ev), nil
}

// Unapplied reports whether an event may still be applied to a wedding, by routing or from the backlog.
func (pv Previewer) Unapplied(ctx context.Context, ev *event.Event) (bool, error) {
	if pv.s.Statement(ev) == nil {
		return false, nil
	}
	oldest, err := pv.s.Journal.Routing.Unrouted(ctx, []string{ev.Channel}, 1)
	if err != nil || len(oldest) > 0 && oldest[0].Seq <= ev.Seq {
		return true, err
	}
	backlog, err := pv.s.Journal.Routing.Backlog(ctx)
	return slices.ContainsFunc(backlog, func(span progress.Span) bool { return span.From <= ev.Seq && ev.Seq <= span.To }), err
}

// Relayed returns the stored event of an update as a system's mapping takes it now. It returns nil if the update was for another
// integration or for a person, or if no mapping takes it.
func (pv Previewer) Relayed(ctx context.Context, stored *event.Event, integration string) *event.Event {
	relay := stored.OwnIntent().Relay
	if relay == nil || relay.Integration != integration {
		return nil
	}
	w, err := pv.s.Get(ctx, stored.WeddingID)
	if err != nil {
		return nil
	}
	to := tracking.Address{Integration: integration}
	r := w.Recipients.Peek(to)
	if r.Personal || stored.Type == event.WeddingUpdate || stored.Type == event.WeddingReminder {
		return nil
	}
	p := cmp.Or(w.Participants.EverIncluding(r.Owner), &team.Participant{})
	_, ev := pv.s.Policy().MatchFor(w, p, to, facts.Announcement{Type: stored.Type, Payload: stored.Payload})
	if ev != nil {
		ev.ID, ev.Seq, ev.CorrelationID, ev.Source = stored.ID, stored.Seq, stored.CorrelationID, stored.Source
		ev.OccurredAt, ev.AcceptedAt = stored.AcceptedAt, stored.AcceptedAt
	}
	return ev
}
