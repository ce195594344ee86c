package compose

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/members"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Fields of a payload that are not facts.
const (
	fieldNotes   = "notes"
	fieldReason  = "reason" // of a cancellation
	fieldStatus  = "status"
	fieldCleared = "cleared" // lists the fields whose facts have no value any more
)

// fields is a decoded payload.
type fields map[string]json.RawMessage

func readFields(payload json.RawMessage) fields {
	var all fields
	if event.Decode(payload, &all) != nil || all == nil {
		return fields{} // the adapter reports an unreadable payload
	}
	return all
}

// text returns the value of a field, without the quotes of a string.
func (f fields) text(name string) (text string) {
	if event.Decode(f[name], &text) != nil {
		return string(f[name])
	}
	return text
}

func (f fields) encode() json.RawMessage {
	payload, _ := event.Encode(f) // every value was decoded from JSON
	return payload
}

// take copies a field from another payload, or removes it if that has none.
func (f fields) take(from fields, name string) {
	if value, ok := from[name]; ok {
		f[name] = value
	} else {
		delete(f, name)
	}
}

// prose returns the fields of a routed event that a reader would miss if she got only the wedding's facts.
func (p part) prose() fields {
	all := readFields(p.event.Payload)
	for _, f := range fact.All() {
		delete(all, f.PreviousField())
		if p.states(f.Name) {
			delete(all, f.Field)
		}
	}
	maps.DeleteFunc(all, func(name string, value json.RawMessage) bool {
		forPrograms := name == fieldCleared || name == "sequence" || strings.HasSuffix(name, "Id")
		return forPrograms || string(value) == "null" || string(value) == `""`
	})
	return all
}

func (p part) hasText() bool {
	onlyFacts := len(p.statement.Facts) > 0 && len(p.statement.Details) == 0 // the usual case needs no decoding
	return p.statement.Keep || !onlyFacts && len(p.prose()) > 0
}

func (p part) cancels() bool {
	return p.event.Type == event.TypeWeddingCancelled || p.event.Type == event.TypeBookingCancelled
}

// addsText reports whether a routed event or its mapping may say more than the message content does.
func (p part) addsText() bool { return p.hasText() || p.match.Transforms() }

// states reports whether a routed event has a value of a fact. A new date counts as a start.
func (p part) states(name string) bool {
	return slices.ContainsFunc(p.statement.Facts, func(f event.Fact) bool {
		return f.Name == name || name == facts.Date && f.Name == facts.Start
	})
}

// current returns a copy of a part's event with the summary and the values of the message content in place of outdated ones.
func (p part) current(l *keeper.MessageContent) *event.Event {
	ev := *p.event
	ev.Current = l.Summary
	if p.statement == nil {
		return &ev
	}
	outdated := collect.Filter(p.statement.Facts, func(stated event.Fact) bool {
		_, isField := fact.Named(stated.Name)
		return isField && !slices.ContainsFunc(l.Facts, func(f event.Fact) bool { return f.Name == stated.Name && agree(stated, f) })
	})
	reversed := ev.Type == event.TypeWeddingCancelled && !l.Summary.Cancelled
	if p.bookingReversed(l) {
		ev.Type, reversed = event.TypeBookingUpdated, true
	}
	if len(outdated) == 0 && !reversed {
		return &ev
	}
	own, values := readFields(ev.Payload), readFields(l.Payload)
	for _, stated := range outdated {
		f, _ := fact.Named(stated.Name)
		own.take(values, f.Field)
		delete(own, f.PreviousField())
		if date, _ := fact.Named(facts.Date); f.Name == facts.Start {
			delete(own, date.Field)
		}
	}
	own.take(values, fieldCleared)
	if reversed {
		delete(own, fieldStatus)
		delete(own, fieldReason)
	}
	ev.Payload = members.Encode(own, ev.Payload)
	return &ev
}

// bookingReversed reports whether a routed event confirms or cancels a booking that has the other status by now.
func (p part) bookingReversed(l *keeper.MessageContent) bool {
	stated := collect.First(p.statement.Facts, func(f event.Fact) bool { return facts.IsBooking(f.Name) })
	return slices.ContainsFunc(l.Facts, func(f event.Fact) bool { return facts.SharedName(f.Name) == stated.Name && f.Value != stated.Value })
}

// agree reports whether an event has stated the value in the message content, which has only a hash of the schedule.
func agree(stated, current event.Fact) bool {
	if stated.Name == facts.Schedule {
		return stated.Stamp.At == current.Stamp.At
	}
	return facts.Same(stated.Name, stated.Value, current.Value)
}

// mapped returns a part's event as the adapter gets it. l may be nil.
func (p part) mapped(l *keeper.MessageContent) (*event.Event, error) {
	if l == nil {
		return p.match.Event(p.event)
	}
	ev, match := p.current(l), p.match
	if !bytes.Equal(ev.Payload, p.event.Payload) {
		match = match.Reapply(ev)
	}
	mapped, err := match.Event(ev)
	if err != nil || !match.Transforms() {
		return mapped, err
	}
	return withoutReplacedPast(mapped, ev), nil
}

// withoutReplacedPast returns a copy of a mapped event whose summary lacks the previous values of the facts that the mapping has replaced.
func withoutReplacedPast(mapped, original *event.Event) *event.Event {
	if mapped.Current == nil {
		return mapped
	}
	own, sum := *mapped, *mapped.Current
	before, after := readFields(original.Payload), readFields(mapped.Payload)
	sum.Changes = slices.Clone(sum.Changes)
	for i, c := range sum.Changes {
		if f, ok := fact.Named(c.Fact); ok && !facts.Same(c.Fact, before.text(f.Field), after.text(f.Field)) {
			sum.Changes[i].Previous = ""
		}
	}
	own.Current = &sum
	return &own
}

// merge returns one event with the fields and all the notes of several about a wedding. In all else it is like lead.
func merge(lead *event.Event, events []*event.Event) *event.Event {
	all := fields{}
	var notes []string
	for _, ev := range events {
		own := readFields(ev.Payload)
		if note := strings.TrimSpace(own.text(fieldNotes)); note != "" {
			notes = append(slices.DeleteFunc(notes, func(earlier string) bool { return earlier == note }), note)
		}
		maps.Copy(all, own)
	}
	if len(notes) > 0 {
		all[fieldNotes] = fact.Text.Encode(strings.Join(notes, "\n"))
	}
	merged := *lead
	merged.Payload = all.encode()
	return &merged
}

// outliving returns what is still true of the events of a wedding that has been deleted: cancellations, and text without the facts.
func outliving(parts []part) (left []part) {
	for _, p := range parts {
		p.dismissed = p.statement.ChannelOwner != nil // the couple is not told of a deletion
		switch {
		case p.statement.Keep, p.cancels():
			left = append(left, p)
		case p.hasText():
			text, all := p.prose(), readFields(p.event.Payload)
			text.take(all, "coupleId")
			text.take(all, "coupleName")
			ev := *p.event
			ev.Type, ev.Payload = event.TypeEventDetails, text.encode()
			left = append(left, part{event: &ev, match: p.match.Reapply(&ev), dismissed: p.dismissed})
		}
	}
	return left
}
