package keeper

import (
	"bytes"
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/stream"
)

// passedOnWithin is the number of a channel's events after a cause that are searched for those that pass it on.
const passedOnWithin = 4 * replayPage

// mayBePassedOn reports whether the wedding may publish events because of a statement, which may be nil.
func mayBePassedOn(st *facts.Statement) bool {
	return st != nil && !st.PassedOn && (len(st.Facts) > 0 || facts.MayHaveNote(st))
}

// PassedOn returns the events with which a wedding has passed on an event's change or note, and those with which it has yet to.
func (pv Previewer) PassedOn(ctx context.Context, cause *event.Event) (published, due []*event.Event, err error) {
	w, err := pv.applied(ctx, cause)
	if w == nil || err != nil {
		return nil, nil, err
	}
	// The wedding owes an event until that is in the log, so reading them in this order misses none.
	for _, channel := range w.ChannelUpdates().Followed() {
		found, err := pv.s.findPassedOn(ctx, channel, cause.ID, cause.Stamp())
		if err != nil {
			return nil, nil, err
		}
		published = append(published, found...)
	}
	due = slices.DeleteFunc(pv.s.owedFor(w, cause), func(owed *event.Event) bool {
		return slices.ContainsFunc(published, func(ev *event.Event) bool { return ev.Channel == owed.Channel })
	})
	return published, due, nil
}

// applied returns a copy of an event's wedding, as it is or will be once the event has been applied. It returns nil if there is none,
// or if the event has nothing to pass on.
func (pv Previewer) applied(ctx context.Context, ev *event.Event) (*wedding.Wedding, error) {
	st := pv.s.Statement(ev)
	if !mayBePassedOn(st) {
		return nil, nil
	}
	at, err := pv.s.place(ctx, st)
	w := at.Found
	if w == nil && err == nil && mayCreate(st, at.name) {
		w = wedding.New(at.name.String())
		w.SetPolicy(pv.s.Policy())
	}
	if w == nil || err != nil || !w.AdmitsAuthor(st) {
		return nil, err
	}
	owed := len(pv.s.owedFor(w, ev))
	w.Merge(pv.s.Now(), st)
	if len(pv.s.owedFor(w, ev)) == owed {
		return w, nil
	}
	if pending, err := pv.Unapplied(ctx, ev); pending || err != nil {
		return w, err
	}
	at, err = pv.s.place(ctx, st) // it has been applied since, or belongs to a deleted wedding with the same ID
	return at.Found, err
}

// owedFor returns the events that the caller's copy of a wedding has yet to publish because of an event.
func (s *Service) owedFor(w *wedding.Wedding, cause *event.Event) []*event.Event {
	_, events, _ := s.dueEvents(w, s.Now().Add(wedding.ProductWait), func(stamp event.Stamp) (*event.Event, error) {
		if !facts.SamePublish(stamp, cause.Stamp()) {
			return nil, stream.ErrNotFound
		}
		own := *cause
		own.Seq = stamp.Seq // the wedding may know another copy
		return &own, nil
	})
	return collect.Filter(events, func(ev *event.Event) bool { return ev.Intent.Cause != nil })
}

// findPassedOn returns the events on a channel that pass on the change or the note of the event with an ID and a stamp.
func (s *Service) findPassedOn(ctx context.Context, channel, id string, cause event.Stamp) (found []*event.Event, err error) {
	for after, read := cause.Seq, 0; read < passedOnWithin; read += replayPage {
		entries, err := s.Journal.History(ctx, channel, after, replayPage)
		if err != nil {
			return nil, err
		}
		for _, entry := range entries {
			after = entry.Seq
			ev := &event.Event{Seq: entry.Seq}
			if !bytes.Contains(entry.Data, []byte(passedOnPrefix)) || event.Decode(entry.Data, ev) != nil {
				continue
			}
			if ev.Intent != nil && ev.Intent.Cause != nil && ev.Intent.Cause.ID == id && facts.SamePublish(ev.Stamp(), cause) {
				found = append(found, ev)
			}
		}
		if len(entries) < replayPage || len(found) > 0 {
			break
		}
	}
	return found, nil
}
