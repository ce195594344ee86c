package keeper

import (
	"bytes"
	"maps"
	"reflect"
	"slices"
	"sync"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// The copies of an event on several channels have one payload, so only the first is parsed.

// parsedKept is the number of events that a node remembers. It is prime, because they are spread by their times.
const parsedKept = 127

// parsedEvents remembers what the latest events with copies say. The zero value is empty.
type parsedEvents [parsedKept]parsedEvent

// parsedEvent is what is known about an event's payload.
type parsedEvent struct {
	mu    sync.Mutex
	event event.Event

	ids   []string // nil until a copy is read whose channel names no wedding
	names []event.WeddingName

	statement  *facts.Statement // nil until a copy is read
	factOwners map[string]string
}

// lock returns the locked entry of an event, which replaces that of an earlier one.
func (all *parsedEvents) lock(ev *event.Event) *parsedEvent {
	p := &all[ev.AcceptedAt.Nanosecond()%parsedKept]
	p.mu.Lock()
	if !areCopies(&p.event, ev) {
		p.event = *ev
		p.ids = nil
		p.statement = nil
	}
	return p
}

// hasCopies reports whether other channels may have an event that says the same.
func hasCopies(ev *event.Event) bool { return ev.Copies > 1 && ev.Origin == nil && !isProposal(ev) }

// areCopies reports whether two events state the same at the same time.
func areCopies(a, b *event.Event) bool {
	type envelope struct {
		id, kind, wedding string
		at, accepted      int64
		undated           bool
	}
	envelopeOf := func(ev *event.Event) envelope {
		stamp := ev.Stamp()
		return envelope{ev.ID, ev.Type, ev.WeddingID, stamp.At, stamp.Accepted, ev.Undated}
	}
	return envelopeOf(a) == envelopeOf(b) && bytes.Equal(a.Payload, b.Payload) && reflect.DeepEqual(a.Intent, b.Intent)
}

// namesOf returns the IDs and the names of a copy's wedding. p may be nil.
func (p *parsedEvent) namesOf(ev *event.Event, vars map[string]string) ([]string, []event.WeddingName) {
	if p == nil || vars != nil || event.CoupleOf(ev.Channel) != "" {
		return ev.WeddingIDs(vars), ev.WeddingNames(vars)
	}
	if p.ids == nil {
		p.ids, p.names = ev.WeddingIDs(nil), ev.WeddingNames(nil)
	}
	return slices.Clone(p.ids), slices.Clone(p.names)
}

// read completes a statement from its event, and reuses the result for an earlier copy. p may be nil.
func (p *parsedEvent) read(st *facts.Statement, ev *event.Event, factOwners map[string]string) *facts.Statement {
	if p == nil {
		st.Read(ev, factOwners)
		return st
	}
	if p.statement == nil || !speaksFor(p.statement, st) || !maps.Equal(p.factOwners, factOwners) {
		st.Read(ev, factOwners)
		p.statement, p.factOwners = st, factOwners
	}
	own := restate(p.statement, ev.Seq, ev.Channel, st.ChannelOwner)
	own.IDs, own.Names = st.IDs, st.Names
	return own
}

// speaksFor reports whether the statement of one copy has the facts of another, of which only the author need be known.
func speaksFor(first, other *facts.Statement) bool {
	ownBooking := facts.BookingPrefix + first.ChannelOwner.String() // a booking without an ID belongs to the channel
	perChannel := slices.ContainsFunc(first.Facts, func(f event.Fact) bool { return f.Name == ownBooking })
	return !perChannel && first.Source == other.Source && maps.Equal(first.Author, other.Author)
}

// restate returns a statement as another copy of its event makes it.
func restate(first *facts.Statement, seq uint64, channel string, owner facts.Owner) *facts.Statement {
	restamp := func(facts []event.Fact, except []string) []event.Fact {
		facts = slices.Clone(facts)
		for i, f := range facts {
			if !slices.Contains(except, f.Name) {
				facts[i].Stamp.Seq = seq
			}
		}
		return facts
	}
	own := *first
	own.Stamp.Seq = seq
	own.Channel = channel
	own.ChannelOwner = owner
	own.Facts = restamp(first.Facts, first.Repeated)
	if first.PassedOn { // see facts.Statement.Read
		own.Facts = restamp(first.Facts, nil)
	}
	own.Proposed = restamp(first.Proposed, nil)
	own.Details = restamp(first.Details, nil)
	return &own
}
