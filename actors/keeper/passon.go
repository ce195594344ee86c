package keeper

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// The wedding passes a change on with the events that a patch would have published. It stores only the stamp of the cause, and reads
// the rest from the log. An erasure therefore finds no note in a stored wedding.

// passedOnPrefix begins the ID of an event that passes on a change.
const passedOnPrefix = "change-"

// cause is an event whose change or note the wedding passes on.
type cause struct {
	*event.Event
	author  facts.Owner
	payload map[string]json.RawMessage
}

// dueEvents returns the updates that are due on a wedding's channels, and the event of each. read returns the event at a stamp's
// position, or stream.ErrNotFound.
func (s *Service) dueEvents(
	w *wedding.Wedding, now time.Time, read func(event.Stamp) (*event.Event, error),
) (updates []wedding.ChannelUpdate, events []*event.Event, err error) {
	rules, causes := w.ChannelUpdates(), map[event.Stamp]*cause{}
	updates = rules.Due(now)
	for i, u := range updates {
		if u.Cause.Seq == 0 {
			events = append(events, s.channelEvent(w, u))
			continue
		}
		if causes[u.Cause] == nil {
			if causes[u.Cause], err = s.readCause(u.Cause, read); err != nil {
				return nil, nil, err
			}
		}
		switch c := causes[u.Cause]; {
		case c == nil:
			rules.ForgetCause(u.Cause)
			return s.dueEvents(w, now, read)
		case u.Note && !c.hasNoteFor(u):
			rules.ForgetNote(u.Cause)
			return s.dueEvents(w, now, read)
		case i > 0 && areSameEvent(updates[i-1], u):
			own := *events[i-1]
			own.Channel = u.Channel
			events = append(events, &own)
		default:
			events = append(events, c.passOn(w, u))
		}
	}
	countCopies(events)
	return updates, events, nil
}

// readCause returns the event with a stamp, or nil if it has expired, has been erased or is damaged.
func (s *Service) readCause(stamp event.Stamp, read func(event.Stamp) (*event.Event, error)) (*cause, error) {
	ev, err := read(stamp)
	if IsTransient(err) || errors.Is(err, context.Canceled) {
		return nil, err
	}
	if err != nil {
		return nil, nil //nolint:nilerr // a cause that cannot be read must not hold up the wedding's other updates
	}
	st := s.Statement(ev)
	if st == nil || st.Stamp != stamp { // a restore has given its position to another event
		return nil, nil
	}
	c := &cause{Event: ev, author: st.Author}
	return c, event.Decode(ev.Payload, &c.payload)
}

// hasNoteFor reports whether the cause has a note, and that fits into an update's payload.
func (c *cause) hasNoteFor(u wedding.ChannelUpdate) bool {
	note := c.payload[facts.NotesField]
	return !facts.IsBlank(note) && len(u.Payload)+len(`,"":`+facts.NotesField)+len(note) <= event.MaxPayloadBytes
}

func areSameEvent(a, b wedding.ChannelUpdate) bool {
	return a.Cause == b.Cause && a.Note == b.Note && a.Type == b.Type && slices.Equal(a.Facts, b.Facts) && slices.Equal(a.Payload, b.Payload)
}

// passOn returns the event of an update. It has the stamp of the cause, so its values keep their order among those of other events,
// and its latency runs from the cause's acceptance.
func (c *cause) passOn(w *wedding.Wedding, u wedding.ChannelUpdate) *event.Event {
	id := fmt.Sprint(c.ID, " ", u.Cause.Accepted, " ", w.Key())
	if len(u.Facts) > 0 { // a note alone keeps its ID if the start has changed by the time of a repeat
		id += u.Type + string(u.Payload)
	}
	intent := c.OwnIntent()
	ev := &event.Event{
		V: event.Version, ID: passedOnPrefix + shorthash.Of(id, 12), Channel: u.Channel, Type: u.Type,
		OccurredAt: u.Cause.Time().UTC(), AcceptedAt: time.UnixMicro(u.Cause.Accepted).UTC(), Waited: c.Waited,
		Source: "api", Author: maps.Collect(maps.All(c.author)), Sender: c.Sender, Publisher: c.PublishedBy(),
		CorrelationID: c.CorrelationID, TraceParent: c.TraceParent, Bulk: c.Bulk, Heavy: c.Heavy,
		WeddingID: facts.PublicID(w.ID), Undated: u.Undated,
		Intent: &event.Intent{
			Cause: &event.Cause{ID: c.ID, Type: c.Type}, Wedding: w.Name().String(), Repeats: u.Repeats, Derived: u.Derived,
			Covering: u.Note && len(u.Facts) > 0, ChangedBy: origin.ChangedBy(c.Event), Person: intent.Person,
			Confirm: intent.Confirm, Silent: intent.Silent, Combine: intent.Combine, Together: intent.Together,
		},
	}
	var payload map[string]json.RawMessage
	_ = event.Decode(u.Payload, &payload) // the wedding has just encoded it
	if u.Note {
		payload[facts.NotesField] = c.payload[facts.NotesField]
	}
	ev.Payload, _ = event.Encode(payload) // every value is valid JSON
	ev.Originals = c.Originals.Without(slices.DeleteFunc(slices.Collect(maps.Keys(c.payload)), func(name string) bool { return payload[name] != nil }))
	return ev
}

// countCopies sets the Copies of the adjacent events that pass on a change with the same ID.
func countCopies(events []*event.Event) {
	for len(events) > 0 {
		n := 1
		for n < len(events) && events[n].ID == events[0].ID {
			n++
		}
		for _, ev := range events[:n] {
			if n > 1 && ev.Intent.Cause != nil {
				ev.Copies = n
			}
		}
		events = events[n:]
	}
}
