package recordsync

import (
	"encoding/json"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
)

// ReadWebhook returns what a decoded message says about a record. change may be nil.
func ReadWebhook(m *event.Message, change *record.Change) Webhook {
	var st facts.Statement
	st.Read(&event.Event{Type: m.Type, Payload: m.Payload}, nil)
	hook := Webhook{Change: change, Cancels: record.Cancels(m.Type), At: m.OccurredAt, hasOtherFields: facts.HasOtherFields(&st)}
	for _, f := range st.Facts {
		if !facts.DecidesNeed(f.Name) {
			collect.Put(&hook.Values, f.Name, facts.CompactValue(f.Name, f.Value))
		}
	}
	return hook
}

// Amend removes the values that are neither changes nor current from a screened message, and reports whether to publish it.
func (s System) Amend(m *event.Message, hook Webhook, found Screening) bool {
	m.Repeats = found.Repeats
	outdated := false
	for name := range hook.Values {
		if _, repeated := found.Repeats[name]; !repeated && !slices.Contains(found.Changes, name) {
			EditPayload(m, func(fields map[string]json.RawMessage) { delete(fields, facts.Declared(name).Field) })
			if slices.Contains(facts.ImpliedBy(m.Type), name) { // the event need not have it
				collect.Put(&m.Repeats, name, s.Snapshot.Facts.ClaimOf(name).Stamp)
			}
			outdated = true
		}
	}
	switch {
	case m.Type != event.TypeWeddingDateChanged:
	case !slices.Contains(found.Changes, facts.Start): // a new date would also reinstate a cancelled wedding
		m.Type = event.TypeTimelineUpdated
	default: // the type implies a status, which the system has not changed
		collect.Put(&m.Repeats, facts.Status, s.Snapshot.Facts[facts.Status].Current().Stamp)
	}
	switch {
	case hook.Cancels:
		return !found.Echo
	case len(found.Changes) > 0, len(hook.Values) == 0, m.Type == event.TypeBookingConfirmed:
		return true
	case hook.Change != nil:
		return hook.Change.Created || len(hook.Change.Facts) == 0
	}
	return hook.hasOtherFields || !found.Echo && !outdated
}

// EditPayload changes the fields of a message whose payload is an object.
func EditPayload(m *event.Message, edit func(fields map[string]json.RawMessage)) {
	var fields map[string]json.RawMessage
	if event.Decode(m.Payload, &fields) == nil && fields != nil {
		edit(fields)
		m.Payload, _ = event.Encode(fields) // every value is valid JSON
	}
}
