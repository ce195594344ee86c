package recordsync

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// A webhook about a booking may be late, repeated or out of order, so it waits in the wedding until the booking has been read. Its
// event is then published with the values that were read. If the read takes too long, the webhook's own values are published first.
//
// Every attempt reads the booking. A change for which no webhook is waiting is only proposed to the planner.

// NoteWritten finishes a delivery that has written the wedding, and compares all that it has read. It returns the events to publish.
func (s System) NoteWritten(c event.Content, w *tracking.Written, now time.Time) (events []*event.Event) {
	state := &s.Recipient.Record
	s.proposeOverwritten(w, now)
	tracking.RecordWritten(s.Recipient, c, w, s.Snapshot.History, now)
	if w.Found == nil {
		return nil
	}
	covered := state.TakeWebhooks(w.Webhooks)
	edits := s.noteEdits(w, now)
	for _, waiting := range covered {
		if ev := s.publishRead(waiting, w, edits, now); ev != nil {
			events = append(events, ev)
		}
	}
	for _, name := range edits {
		if !tracking.Announces(covered, name) {
			s.propose(name, w.Found.Values[name], now)
		}
	}
	return events
}

// proposeOverwritten keeps a value that the vendor's user has entered while the wedding's change was on its way.
func (s System) proposeOverwritten(w *tracking.Written, now time.Time) {
	if w.Found == nil || w.Untouched[facts.GuestCount] { // a booking's own hours are never overwritten
		return
	}
	const name = facts.GuestCount
	found, delivered := w.Found.Values[name], s.delivered(name)
	entered := found != "" && delivered != "" && found != delivered && !s.isMapped(name, found)
	if entered && !s.mayBeWriting(name, func(v string) bool { return v == found }) {
		s.propose(name, found, now)
	}
}

// noteEdits returns the facts that the booking had from the wedding, and that its user has changed since. They are not written
// again until the wedding changes.
func (s System) noteEdits(w *tracking.Written, now time.Time) (edits []string) {
	r := s.Recipient
	for _, written := range w.Facts {
		name, found := written.Name, w.Found.Values[written.Name]
		switch {
		case !w.Untouched[name], s.delivered(name) == "", s.isMapped(name, found):
			continue
		case found == "" && name == facts.GuestCount: // no webhook can clear it, so only the row shows that
			tracking.NoteEdited(r, written, "")
			continue
		case found == "":
			continue
		case tracking.Announces(r.Record.Webhooks, name): // a webhook has overtaken the read, so another follows
			continue
		case sameInRecord(name, found, s.delivered(name)):
			found = s.delivered(name)
		case s.takeShiftedEcho(name, found, now):
			continue
		}
		if !s.noteValue(name, found, now) && !s.hasProposed(name, found) {
			continue
		}
		current := s.current(name)
		overtaken := !facts.Same(name, current.Value, written.Value) && s.Snapshot.Facts.ClaimOf(name).Source != s.source()
		if overtaken { // the wedding's change is written next
			current = written
			s.propose(name, found, now)
		} else {
			edits = append(edits, name)
		}
		tracking.NoteEdited(r, current, found)
	}
	return edits
}

// NoteProposals notes that the record has the values that its system has proposed in a statement. They stay there until the wedding
// changes, or the planner dismisses or overrules them.
func (s System) NoteProposals(stamp event.Stamp) {
	fs := s.Snapshot.Facts
	for _, d := range fact.All() {
		proposed := d.Name != facts.Schedule && fs.Proposed(d.Name) && fs[d.Name].Dissent.Stamp == stamp
		if proposed && s.delivered(d.Name) != "" {
			tracking.NoteEdited(s.Recipient, s.current(d.Name), fs[d.Name].Dissent.Value)
		}
	}
}

// OverruleEdits makes the wedding's values due in place of those that the vendor's user has entered, and ends their proposals.
func (s System) OverruleEdits() {
	for name, failure := range s.Recipient.Failures {
		if failure.Reason != record.ReasonEdited {
			continue
		}
		if s.hasProposed(name, s.delivered(name)) {
			s.Snapshot.Facts[name].Dissent = nil
		}
		delete(s.Recipient.Failures, name)
	}
}

// RejectProposal makes the wedding's value of a fact due again, and reports whether the system has another that its user has entered.
func (s System) RejectProposal(name string) bool {
	r, current := s.Recipient, s.current(name)
	if proposal := s.Snapshot.Facts[name].Dissent; name == facts.Status && proposal.Source == s.source() && len(r.Delivered) > 0 {
		tracking.NoteEdited(r, current, proposal.Value) // NoteProposals knows only the facts that have a field
	}
	if r.Failures[current.Name].Reason != record.ReasonEdited {
		return false
	}
	delete(r.Failures, current.Name)
	r.Updated = "" // the same update is now worth repeating
	return true
}

// sameInRecord reports whether a booking's value stands for the wedding's. A booking has no seconds.
func sameInRecord(name, found, value string) bool {
	if slices.Contains(hours, name) {
		return facts.ParseMoment(found).Equal(facts.ParseMoment(value).Truncate(time.Minute))
	}
	return found == value
}

// hasProposed reports whether the system's value is a proposal that the wedding has neither adopted nor overruled.
func (s System) hasProposed(name, value string) bool {
	f := s.Snapshot.Facts[name]
	if f == nil || f.Dissent == nil || !f.Dissent.Stamp.After(f.Current().Stamp) {
		return false
	}
	return f.Dissent.Source == s.source() && facts.Same(name, f.Dissent.Value, value)
}

// publishRead returns the event of a webhook with the values that were read, or nil if they are no news.
func (s System) publishRead(waiting *tracking.Webhook, w *tracking.Written, edits []string, now time.Time) *event.Event {
	ev := *waiting.Event
	m := event.Message{Type: ev.Type, Payload: ev.Payload, OccurredAt: now}
	if aboutStatus := len(waiting.Facts) == 0; aboutStatus {
		if m.Type = w.Found.Type; waiting.Published && m.Type == ev.Type {
			return nil
		}
	}
	EditPayload(&m, func(fields map[string]json.RawMessage) {
		fields["status"] = fact.Text.Encode(w.Found.Status)
		for name, value := range w.Found.Values {
			delete(fields, facts.Declared(name).Field)
			if value != "" {
				facts.SetField(fields, name, value, "")
			}
		}
	})
	// noteEdits cannot judge a value that does not follow the wedding's, so that is screened as in a webhook.
	unshared := func(name string) bool {
		return w.Untouched[name] && (s.delivered(name) == "" || !facts.HasFact(w.Facts, name))
	}
	hook := ReadWebhook(&m, &record.Change{Facts: collect.Filter(waiting.Facts, func(name string) bool {
		return unshared(name) || slices.Contains(edits, name)
	})})
	hook.Changes = collect.Filter(hook.Change.Facts, func(name string) bool { return slices.Contains(edits, name) })
	found := s.Screen(hook, now)
	hook.Change.Facts = waiting.Facts
	if waiting.Published {
		ev.ID += "-read"
	}
	return s.amendEvent(ev, m, hook, found, now)
}

// PublishUnread returns the event of a webhook with its own values, or nil if they are no news.
func (s System) PublishUnread(waiting *tracking.Webhook, now time.Time) *event.Event {
	waiting.Published = true
	m := event.Message{Type: waiting.Event.Type, Payload: waiting.Event.Payload, OccurredAt: waiting.Event.OccurredAt}
	hook := ReadWebhook(&m, &record.Change{})
	hook.Change.Facts = collect.Filter(waiting.Facts, func(name string) bool { return !s.needsRead(name, hook.Values[name], now) })
	found := s.Screen(hook, now)
	hook.Change.Facts = waiting.Facts
	return s.amendEvent(*waiting.Event, m, hook, found, now)
}

// needsRead reports whether only a pending delivery's read can judge a webhook's value, because the wedding's change is on its way to
// the booking, or because the value may be an echo.
func (s System) needsRead(name, value string, now time.Time) bool {
	r, current, delivered := s.Recipient, s.current(name), s.delivered(name)
	onItsWay := delivered != "" && !facts.Same(name, delivered, current.Value) && !tracking.IsEdited(r, current)
	return len(r.Pending) > 0 && (onItsWay || r.Record.AwaitsEcho(name, facts.ValueID(name, value), now))
}

// amendEvent is like Amend, for the event of a webhook that has waited.
func (s System) amendEvent(ev event.Event, m event.Message, hook Webhook, found Screening, now time.Time) *event.Event {
	if !s.Amend(&m, hook, found) {
		return nil
	}
	ev.Type, ev.Payload = m.Type, m.Payload
	ev.OccurredAt, ev.AcceptedAt = m.OccurredAt.UTC(), now.UTC()
	ev.Intent = &event.Intent{Repeats: m.Repeats}
	return &ev
}
