package facts

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// EmptyList is a schedule without entries. It states nothing, because many programs write one for a list that they do not have.
const EmptyList = "[]"

// maxDetails is the number of other payload fields that a superseded event can have.
const maxDetails = 8

// Read fills the statement from an event. The caller sets its IDs, author and channel owner beforehand. owners may name the source
// that owns a fact; see [Owns].
func (s *Statement) Read(ev *event.Event, owners map[string]string) {
	s.Stamp = ev.Stamp()
	s.Channel = ev.Channel
	s.Copies = ev.Copies
	s.Keep = !IsUpdate(ev.Type)
	s.Event = event.Cause{ID: ev.ID, Type: ev.Type}
	intent, disputed := ev.OwnIntent(), s.Stamp
	disputed.At = DissentAt
	s.PassedOn = intent.Cause != nil
	s.Approved = intent.Approved
	s.Person = intent.Person
	s.Confirm = intent.Confirm
	s.Covering = intent.Covering
	s.Silent = intent.Silent
	for _, name := range slices.Sorted(maps.Keys(intent.Proposes)) {
		s.Proposed = append(s.Proposed, event.Fact{Name: name, Value: intent.Proposes[name], Stamp: disputed})
	}
	s.Problems = maps.Clone(intent.Problems)
	var payload map[string]json.RawMessage
	if statesNothing(ev) || event.Decode(ev.Payload, &payload) != nil {
		return
	}
	s.Supplier, _ = fact.Text.Read(payload["supplierId"])
	s.readStatus(ev.Type, payload)
	s.readCleared(payload)
	s.readItems(ev, intent, payload)
	if date := payload["weddingDate"]; date != nil && ev.Type == event.TypeWeddingDateChanged && IsBlank(payload["ceremonyTime"]) {
		payload["ceremonyTime"] = date // the new day has no time yet
	}
	if !IsBlank(payload["ceremonyTime"]) {
		delete(payload, "weddingDate")
	}
	for _, f := range fact.All() {
		if s.describesWedding(f, ev, payload) {
			s.readField(f, payload)
		}
	}
	s.requireSubject(ev)
	s.Facts = slices.DeleteFunc(s.Facts, func(f event.Fact) bool { return s.Problems[f.Name] != "" })
	for i, f := range s.Facts {
		stamp, repeated := intent.Repeats[f.Name]
		if s.PassedOn { // a pending delivery is known by the position of its newest value
			stamp.Seq = ev.Seq
		}
		if stamp == (event.Stamp{}) && FollowsAnother(f.Name) { // it changes with this event, which does not set it
			stamp = event.Stamp{At: s.Stamp.At, Accepted: s.Stamp.Accepted}
		}
		switch {
		case s.PassedOn && stamp == s.Stamp: // it repeats the cause, so it is news to the recipients
		case repeated:
			s.Facts[i].Stamp, s.Repeated = stamp, append(s.Repeated, f.Name)
		case !intent.Approved && !Owns(owners, f.Name, s.Source):
			s.Facts[i].Stamp = disputed
		case ownerOf(owners, f.Name) != "":
			s.Granted = append(s.Granted, f.Name)
		}
	}
	if givesContext(ev) {
		s.demoteToContext()
	}
	s.Engages = len(s.Facts) > 0 && IsUpdate(ev.Type) && !IsCancellation(ev.Type)
	if !s.Keep && (len(s.Facts) > 0 || !IsBlank(payload[NotesField])) {
		s.readDetails(ev.Type, payload)
	}
}

// statesNothing reports whether an event's payload need not be read.
func statesNothing(ev *event.Event) bool {
	return strings.HasPrefix(ev.Channel, event.ProposalsChannel) || !StatesFacts(ev) && !givesContext(ev)
}

// describesWedding reports whether a payload's field for a fact is about the wedding, and not about something else with that name.
func (s *Statement) describesWedding(f *fact.Declaration, ev *event.Event, payload map[string]json.RawMessage) bool {
	aboutBooking := strings.HasPrefix(ev.Type, "booking.")
	switch f.Name {
	case Room: // it may be a hotel room or a chat room
		return StatesFacts(ev) || HasFact(s.Facts, Place)
	case Schedule: // a booking's is in words
		return !aboutBooking || !bytes.HasPrefix(payload[f.Field], []byte(`"`))
	case End: // one supplier's hours; a system's webhook has the hours that it was sent
		return !aboutBooking || strings.HasPrefix(s.Source, event.WebhookSource) || BookedSupplier(s) == nil
	}
	return true
}

// requireSubject adds a problem if an event lacks the value that its type announces.
func (s *Statement) requireSubject(ev *event.Event) {
	for _, name := range ImpliedBy(ev.Type) {
		_, unchanged := ev.OwnIntent().Repeats[name]
		leftOut := unchanged || name == Start && ev.Undated
		if HasFact(s.Facts, name) || s.Problems[name] != "" || leftOut {
			continue
		}
		problem := ev.Type + " has no " + Declared(name).Field
		if name == Start {
			problem += "; give the date or, " + howToPostpone
		}
		collect.Put(&s.Problems, name, problem)
	}
	if ev.Type == event.TypeWeddingDateChanged && s.Problems[Start] != "" { // without a date, it plans nothing again
		s.Facts = slices.DeleteFunc(s.Facts, func(f event.Fact) bool { return f.Name == Status })
	}
}

// readItems adds the parts of the run sheet that an event changes, and the list that follows from them. A list that is published by a
// supplier, or only on one supplier's channel, gets that supplier as its scope.
func (s *Statement) readItems(ev *event.Event, intent event.Intent, payload map[string]json.RawMessage) {
	for _, name := range slices.Sorted(maps.Keys(intent.Items)) {
		AddFact(s, name, intent.Items[name])
	}
	field := Declared(Schedule).Field
	s.Derived = intent.Derived
	if s.Derived && payload[field] != nil { // it may exceed the limit of a published list
		AddFact(s, Schedule, string(payload[field]))
		delete(payload, field)
	}
	scope := s.ChannelOwner
	if BySupplier(s) {
		scope = s.Author
	} else if ev.Copies > 1 || intent.Wedding != "" {
		scope = nil
	}
	s.Scope = scope.Scope()
}

// readStatus adds the status of the wedding or of a booking, which the event's type implies.
func (s *Statement) readStatus(eventType string, payload map[string]json.RawMessage) {
	switch eventType {
	case event.TypeWeddingCancelled:
		AddFact(s, Status, Cancelled)
	case event.TypeWeddingDateChanged:
		AddFact(s, Status, Planned)
		if stated, _ := fact.Text.Read(payload[Status]); stated == Planned { // any other value is the product's own
			delete(payload, Status)
		}
	case event.TypeBookingConfirmed:
		AddFact(s, s.bookingFact(payload), Confirmed)
	case event.TypeBookingCancelled:
		AddFact(s, s.bookingFact(payload), Cancelled)
	}
}

// bookingFact returns the name of the fact for the event's booking. A booking without an ID is named after its supplier.
func (s *Statement) bookingFact(payload map[string]json.RawMessage) string {
	id, _ := fact.Text.Read(payload["bookingId"])
	delete(payload, "bookingId")
	return BookingPrefix + cmp.Or(id, BookedSupplier(s).String())
}

// readField adds a fact or a problem for a payload field, and removes a field that became a fact from the payload.
func (s *Statement) readField(f *fact.Declaration, payload map[string]json.RawMessage) {
	raw := payload[f.Field]
	if IsBlank(raw) {
		return
	}
	value, err := f.Type.Read(raw)
	if err != nil {
		collect.Put(&s.Problems, f.Name, fmt.Sprintf("%s %.80s %v", f.Field, raw, err))
		s.Keep = true
		return
	}
	if value != "" && value != EmptyList {
		AddFact(s, f.Name, value)
	}
	delete(payload, f.Field)
}

// readDetails hashes the payload's remaining fields. An ID says what the event is about, so its value is part of the
// detail's name and only an event with the same ID replaces it.
func (s *Statement) readDetails(eventType string, payload map[string]json.RawMessage) {
	for _, name := range slices.Sorted(maps.Keys(payload)) {
		d := event.Fact{Name: DetailPrefix + Hash(eventType+" "+name), Value: Hash(string(payload[name])), Stamp: s.Stamp}
		isPrevious := func(f *fact.Declaration) bool { return f.PreviousField() == name }
		switch {
		case name == "coupleId", name == "weddingId", name == "sequence", slices.ContainsFunc(fact.All(), isPrevious):
			continue
		case strings.HasSuffix(name, "Id"):
			d.Name = DetailPrefix + Hash(name+" "+d.Value)
		}
		s.Details, s.others = append(s.Details, d), append(s.others, name)
	}
	if len(s.Details) > maxDetails {
		s.Details, s.Keep = nil, true
	}
}
