package keeper

import (
	"context"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// isProposal reports whether an event only proposes a change.
func isProposal(ev *event.Event) bool { return strings.HasPrefix(ev.Channel, event.ProposalsChannel) }

// Screener finds the wedding against which an event from outside is checked, before the event is accepted.
type Screener struct{ s *Service }

// Screener returns the checks for events from outside.
func (s *Service) Screener() Screener { return Screener{s} }

// Screen returns the result of [wedding.Screener.Screen]. It leaves a stranger's event as it is. If the wedding cannot be
// read, every value that the sender may not set counts as a change.
func (sc Screener) Screen(ctx context.Context, ev *event.Event) *event.Event {
	hasOwners := len(sc.s.factOwners("")) > 0 || sc.s.Index.HasAgencies()
	if !facts.StatesFacts(ev) || !hasOwners && isProducts(ev) {
		return nil
	}
	st := sc.s.Statement(ev)
	if st == nil || !st.Disputes() && !facts.BySupplier(st) {
		return nil
	}
	w, err := sc.current(ctx, ev, st)
	if err != nil {
		w = new(wedding.Wedding)
	}
	if w == nil {
		return nil
	}
	return w.Screener().Screen(ev, st)
}

// isProducts reports whether an event is known to come from the product, without looking for its wedding.
func isProducts(ev *event.Event) bool { return ev.Author != nil && len(ev.Author) == 0 }

// current is like Latest, but takes the stored wedding if that admits the author of an event that leaves the date alone.
func (sc Screener) current(ctx context.Context, ev *event.Event, st *facts.Statement) (*wedding.Wedding, error) {
	if ev.Type != event.TypeWeddingDateChanged {
		if w, err := sc.Saved(ctx, st); w != nil || err != nil {
			return w, err
		}
	}
	return sc.Latest(ctx, ev, st, nil)
}

// Saved returns a copy of the stored wedding that a statement is about to change, which is empty if the statement would create it. It
// returns nil if the author may do neither.
func (sc Screener) Saved(ctx context.Context, st *facts.Statement) (*wedding.Wedding, error) {
	return sc.after(ctx, st, nil)
}

// Latest is like Saved, but adds the events that have just been accepted, and those that precede the event in its batch.
func (sc Screener) Latest(ctx context.Context, ev *event.Event, st *facts.Statement, batch []*event.Event) (*wedding.Wedding, error) {
	channels := collect.AppendNew((&team.Participant{Owner: st.Author}).ChannelsOrDefault(), ev.Channel)
	for _, name := range st.Named() {
		if event.ValidSegment(name.ID) {
			channels = collect.AppendNew(channels, "couple:updates:"+name.ID)
		}
	}
	unrouted, err := sc.s.Journal.Routing.Unrouted(ctx, channels, replayPage)
	if err != nil {
		return nil, err
	}
	batch = slices.DeleteFunc(slices.Clone(batch), func(other *event.Event) bool {
		return other.WeddingID != ev.WeddingID && !slices.Contains(channels, other.Channel)
	})
	return sc.after(ctx, st, append(unrouted, batch[max(0, len(batch)-replayPage):]...))
}

// after returns the result of Saved, given the events that the stored wedding may still lack.
func (sc Screener) after(ctx context.Context, st *facts.Statement, unrouted []*event.Event) (*wedding.Wedding, error) {
	at, err := sc.s.place(ctx, st)
	if err != nil {
		return nil, err
	}
	w := at.Found
	if w == nil {
		w = wedding.New(at.name.String())
		w.SetPolicy(sc.s.Policy())
	}
	if earlier := slices.DeleteFunc(sc.s.admitted(w, unrouted), func(other *facts.Statement) bool { return !w.Takes(other) }); len(earlier) > 0 {
		w.Merge(sc.s.Now(), earlier...)
	}
	if w.Admits(st.Author) && (at.Found != nil || w.Version > 0 || mayCreate(st, at.name)) {
		return w, nil
	}
	return nil, nil
}
