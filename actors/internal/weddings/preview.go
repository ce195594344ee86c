package weddings

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Notification is a delivery that a patch would cause, for one recipient.
type Notification struct {
	wedding.Address
	Owner   wedding.Owner // of the integration
	Channel string
	Type    string
	// Message returns what a person would read. It is nil for a system, and for an event that an earlier message includes.
	Message func() *routing.Message
}

// PreviewPatch applies the events of a [Client.Patch] to w, which is the caller's copy of the record, and returns the
// deliveries that the current mappings would send. It publishes and stores nothing.
func (c *Client) PreviewPatch(w *wedding.Wedding, events []*event.Event, channels []string) (all []Notification) {
	now := c.s.Now()
	copies := (&Keeper{Service: c.s, w: w}).copies(&Patch{Events: events, Channels: channels})
	w.Merge(now, c.s.admitted(w, copies)...)
	together := map[wedding.Address]*[]*event.Event{}
	for _, ev := range copies {
		for _, match := range c.s.Registry.Resolve(ev) {
			d, skipped, err := c.s.Router.Route(match, ev, now)
			if err != nil || skipped != "" {
				continue
			}
			personal, unaffected := c.s.imagine(w, ev, Routed{Match: match, Delivery: d})
			if unaffected {
				continue
			}
			for _, to := range c.s.addresses(d) {
				n, joins := Notification{Address: to, Owner: match.Entry.Integration.Principal(), Channel: ev.Channel, Type: ev.Type}, ev.OwnIntent().Together && !d.Critical
				if earlier := together[to]; earlier != nil && joins {
					*earlier = append(*earlier, personal)
				} else if personal != nil {
					events := []*event.Event{personal}
					if n.Message = func() *routing.Message { return c.s.Router.Message(match, events) }; joins {
						together[to] = &events
					}
				}
				all = append(all, n)
			}
		}
	}
	for _, to := range w.DelayRecipients(c.Directory()) {
		n := Notification{Address: to, Owner: w.Peek(to).Owner, Type: event.WeddingUpdate}
		if p := w.ParticipantOf(n.Owner); p != nil && len(p.ChannelsOrDefault()) > 0 {
			n.Channel = p.ChannelsOrDefault()[0]
		}
		all = append(all, n)
	}
	return all
}

// imagine returns an event as a person would get it from a wedding that has merged it, and whether the wedding would skip
// the delivery instead. The event is nil for a system. Its link leads nowhere, because it could answer for the person.
func (s *Service) imagine(w *wedding.Wedding, ev *event.Event, r Routed) (_ *event.Event, unaffected bool) {
	st := s.Statement(ev)
	if st == nil || !IsPersonal(r.Delivery.Category) {
		return nil, false
	}
	due := s.due(r, st)
	found := DueResult{Withdrawn: w.Withdrawn(due.Viewer), Token: "personal-link", Restated: w.Restated(st, due.To), Decline: declineOf(w, due)}
	personalize(w, st, due, event.Content{}, &found)
	return s.withSummary(ev, *w.Summary(st), found, s.Now()), found.Unaffected
}

// EachClash calls found for each of the participants who works on another wedding on one of their days at w. there is their entry
// in that wedding. Cancelled weddings and bookings do not count.
func (c *Client) EachClash(ctx context.Context, w *wedding.Wedding, participants []*wedding.Participant,
	found func(p *wedding.Participant, other *wedding.Entry, there *wedding.Participant),
) error {
	own := w.Entry()
	if own.Day() == "" || own.Cancelled {
		return nil
	}
	if err := c.s.Index.Await(ctx); err != nil {
		return err
	}
	entries := c.s.Index.sharingDates(own, func(e *wedding.Entry) bool {
		return !e.Cancelled && slices.ContainsFunc(participants, func(p *wedding.Participant) bool { return e.Admits(p.Owner) })
	})
	for _, e := range entries {
		other, err := c.s.At(ctx, e.Key)
		if err != nil {
			return err
		}
		for _, p := range participants {
			bookedThere := other != nil && other.ParticipantOf(p.Owner) != nil && !other.Withdrawn(p.Owner)
			if !bookedThere || w.Withdrawn(p.Owner) {
				continue
			}
			there := other.ParticipantOf(p.Owner)
			if dates := other.WorkDates(there); slices.ContainsFunc(w.WorkDates(p), func(date string) bool { return slices.Contains(dates, date) }) {
				found(p, other.Entry(), there)
			}
		}
	}
	return nil
}
