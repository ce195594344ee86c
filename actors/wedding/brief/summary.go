package brief

import (
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
)

// Summary returns the wedding's facts for a message about the event with the given statement.
func (sn *Snapshot) Summary(s *facts.Statement) *event.WeddingSummary {
	sum := sn.summaryOf(sn.sharedFacts())
	if p := sn.Team.ParticipantOf(s.Author); p != nil {
		sum.From = p.Name
	} else if s.Author.Couple() != "" {
		sum.From = sum.Couple
	}
	for _, stated := range s.Facts {
		current := sn.Facts[stated.Name].Current()
		if start := sn.Facts.ClaimOf(facts.Start); facts.FollowsStart(stated.Name) && start.Stamp.After(current.Stamp) {
			current = facts.Claim{Value: sn.Current(stated.Name).Value, Stamp: start.Stamp}
		}
		if f, ok := fact.Named(stated.Name); ok && current.Stamp.After(stated.Stamp) && !facts.Same(f.Name, current.Value, stated.Value) {
			sum.Outdated = append(sum.Outdated, f.Field)
		}
	}
	for _, c := range sn.History {
		if c.Fact == facts.Schedule {
			c.FactChange = event.FactChange{Fact: c.Fact}
		}
		if facts.SamePublish(c.Stamp, s.Stamp) && !facts.IsSchedulePart(c.Fact) {
			sum.Changes = append(sum.Changes, c.FactChange)
		}
	}
	return sum
}

// summaryOf returns a summary that has nothing about an event or a recipient yet.
func (sn *Snapshot) summaryOf(s *sharedFacts) *event.WeddingSummary {
	sum := s.summary
	sum.ID = sn.CalendarID
	sum.Version = sn.Version
	sum.Sequence = sn.Sequence
	sum.Agency = sn.Agency
	sum.Cleared = slices.Clone(sum.Cleared)
	return &sum
}

// Deadline returns the time beyond which a message must not be held, or zero. That is 12 hours before the earliest old or new time in
// its summary that is not over.
func Deadline(sum *event.WeddingSummary, now time.Time) time.Time {
	var all []outreach.Appointment
	add := func(start, end string) {
		if at := facts.ParseMoment(start); !at.IsZero() {
			all = append(all, outreach.Appointment{Start: at.Time, Over: facts.OverAt(at, facts.ParseMoment(end), sum.TimeZone)})
		}
	}
	add(sum.Start, sum.End)
	for _, c := range sum.Changes {
		if c.Fact == facts.Start {
			add(c.Previous, "")
		}
	}
	if sum.Sheet != nil {
		for _, l := range sum.Sheet.Lines {
			add(l.Start, "")
			add(l.Was, "")
		}
	}
	return outreach.Deadline(all, now)
}

// AnnounceCurrent returns the events that take a recipient from the values that it knows to the current ones.
func (sn *Snapshot) AnnounceCurrent(names []string, known map[string]string) []facts.Announcement {
	current := sn.Facts.Values()
	values := map[string]string{}
	before := map[string]string{}
	moved := false
	for _, name := range names {
		old := known[name]
		switch name {
		case facts.Date:
			name = facts.Start
		case facts.Schedule:
			current[name] = sn.List()
		}
		values[name] = current[name]
		if !facts.Same(name, old, current[name]) {
			before[name] = old
		}
		if name == facts.Start && old != "" && !facts.DayOf(sn.Facts.Local(old)).Equal(facts.DayOf(sn.Facts.Start())) {
			moved = true
		}
	}
	if _, startDiffers := before[facts.Start]; len(names) == 2 && !startDiffers && slices.ContainsFunc(names, facts.IsBooking) {
		delete(values, facts.Start) // the booking's event repeats it, and must not be split
	}
	// a new date would reinstate it
	return facts.Announce(sn.CoupleID(), values, before, current[facts.Start], moved && sn.Facts.Status() != facts.Cancelled)
}

// PayloadWithHolder returns an announcement's payload. A booking's payload names its supplier, because suppliers can share an ID.
func (sn *Snapshot) PayloadWithHolder(a facts.Announcement) json.RawMessage {
	var payload map[string]json.RawMessage
	p := sn.Team.HolderOf(a.Facts[0])
	if p == nil || p.Owner.Scope() != p.Owner.String() || event.Decode(a.Payload, &payload) != nil {
		return a.Payload
	}
	payload[facts.SupplierVar] = fact.Text.Encode(p.Owner[facts.SupplierVar])
	text, _ := event.Encode(payload) // every value is valid JSON
	return text
}

// Payload returns a payload with the current values of some facts, and of those that a person knows already. It must not be changed.
func (sn *Snapshot) Payload(names []string, known map[string]string) json.RawMessage {
	values := map[string]string{}
	for name, value := range sn.ValuesWithList() {
		sent := slices.Contains(names, name)
		if facts.IsBooking(name) || value == "" && !sent {
			continue
		}
		required := sent || name == facts.Start || name == facts.Couple
		if required || known[name] != "" && facts.Same(name, known[name], facts.CompactValue(name, value)) {
			values[name] = value
		}
	}
	sn.refreshCache()
	last := &sn.Cache.payload
	if last.text == nil || !maps.Equal(last.values, values) {
		*last = encodedPayload{values: values, text: facts.EncodePayload(sn.CoupleID(), values)}
	}
	return slices.Clip(last.text)
}

// Cancellation returns the event that cancels the wedding or a booking. name is facts.Status or the booking's fact.
func (sn *Snapshot) Cancellation(name string) facts.Announcement {
	return facts.Announce(sn.CoupleID(), map[string]string{name: facts.Cancelled}, nil, sn.Facts.Start().Text, false)[0]
}
