package facts

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
)

// Announcement is an event that states some facts of a wedding.
type Announcement struct {
	Type    string
	Payload json.RawMessage
	Facts   []string // the names of the facts that it announces

	Repeats map[string]event.Stamp // see event.Intent
	Undated bool                   // the wedding has no start
	Items   map[string]string      // see event.Intent
	Derived bool                   // see event.Intent

	// Wedding is the ID that the event has, if that is not the wedding's own.
	Wedding string
}

// Changes holds new values for facts, each as it would be in a payload. A status is a JSON string.
type Changes = map[string]json.RawMessage

// Announce groups values into events. Vendors need the start in most of them, so it is repeated. moved means that the
// start is on another day than before.
func Announce(id string, values, before map[string]string, start string, moved bool) []Announcement {
	var all []Announcement
	payloads := map[string]map[string]json.RawMessage{}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		eventType := EventTypeFor(name, values, moved)
		key := eventType
		if IsBooking(name) {
			key = name
		}
		if payloads[key] == nil {
			payloads[key] = newPayload(id, eventType, start)
			all = append(all, Announcement{Type: eventType, Payload: json.RawMessage(key), Undated: start == ""})
		}
		a := &all[slices.IndexFunc(all, func(a Announcement) bool { return string(a.Payload) == key })]
		a.Facts = append(a.Facts, name)
		SetField(payloads[key], name, values[name], before[name])
	}
	for i, a := range all {
		all[i].Payload, _ = event.Encode(payloads[string(a.Payload)]) // every value is valid JSON
	}
	slices.SortStableFunc(all, CompareAnnouncements)
	return all
}

// AnnounceNothing returns an update that only repeats the start, which may be empty. It can carry a note.
func AnnounceNothing(id, start string) Announcement {
	payload, _ := event.Encode(newPayload(id, event.TypeTimelineUpdated, start)) // every value is valid JSON
	return Announcement{Type: event.TypeTimelineUpdated, Payload: payload, Undated: start == ""}
}

// CompareAnnouncements orders the events of one change. A set-up time must follow the date that it belongs to, and a cancellation
// everything else.
func CompareAnnouncements(a, b Announcement) int {
	last := []string{event.TypeSetupChanged, event.TypeWeddingCancelled}
	return cmp.Or(cmp.Compare(slices.Index(last, a.Type), slices.Index(last, b.Type)), slices.Compare(a.Facts, b.Facts))
}

// EventTypeFor returns the type of the event that announces one of the values.
func EventTypeFor(name string, values map[string]string, moved bool) string {
	switch {
	case IsBooking(name) && values[name] == Cancelled:
		return event.TypeBookingCancelled
	case IsBooking(name):
		return event.TypeBookingConfirmed
	case name == Status && values[name] == Cancelled:
		return event.TypeWeddingCancelled
	case name == Capacity && values[name] == "" && slices.Contains(slices.Collect(maps.Keys(values)), Place): // it goes with its venue
		return EventTypeFor(Place, values, moved)
	case Declared(name).Event != "":
		return Declared(name).Event
	case moved, values[Status] == Planned:
		return event.TypeWeddingDateChanged
	}
	return event.TypeTimelineUpdated
}

func newPayload(id, eventType, start string) map[string]json.RawMessage {
	payload := map[string]json.RawMessage{"coupleId": fact.Text.Encode(id)}
	if start != "" && RepeatsStart(eventType) {
		SetField(payload, Start, start, "")
	}
	return payload
}

// RepeatsStart reports whether events of a type include the start for context.
func RepeatsStart(eventType string) bool {
	return !slices.ContainsFunc(fact.All(), func(d *fact.Declaration) bool { return d.Event == eventType })
}

// SetField writes a fact into a payload, together with its previous value if there is one. An empty value marks the fact as cleared.
func SetField(payload map[string]json.RawMessage, name, value, previous string) {
	f, ok := fact.Named(name)
	switch {
	case IsBooking(name):
		payload["bookingId"] = fact.Text.Encode(BookingID(name))
		return
	case name == Status && previous == Cancelled && value == Planned: // the event's type alone reads as an ordinary move
		payload[Status] = fact.Text.Encode(Planned)
		return
	case !ok:
		return
	case value != "":
		payload[f.Field] = f.Type.Encode(value)
	case name == Place:
		payload[f.Field] = f.Type.Encode(UnknownPlace)
	}
	SetCleared(payload, f.Field, value == "")
	if previous != "" && name != Schedule {
		payload[f.PreviousField()] = f.Type.Encode(previous)
	}
}

// EncodePayload returns a payload that states some values, by fact. couple is the ID by which vendors know the couple.
func EncodePayload(couple string, values map[string]string) json.RawMessage {
	payload := newPayload(couple, "", "")
	for name, value := range values {
		SetField(payload, name, value, "")
	}
	if raw := payload[clearedField]; raw != nil { // the order of a map varies
		payload[clearedField], _ = event.Encode(slices.Sorted(slices.Values(clearedFields(payload))))
	}
	text, _ := event.Encode(payload) // every value is valid JSON
	return text
}

// WithContext returns the facts of an announcement, including a start that it only repeats and a status that it implies.
func (fs Set) WithContext(a Announcement) []string {
	names := slices.DeleteFunc(slices.Clone(a.Facts), func(name string) bool { return name == Start })
	if len(names) < len(a.Facts) || RepeatsStart(a.Type) && !fs.Start().IsZero() {
		names = append(names, fs.StartFact())
	}
	if a.Type == event.TypeWeddingDateChanged && !slices.Contains(names, Status) {
		names = append(names, Status)
	}
	return names
}

// ChangeTypes returns the types of a wedding's main changes. An address is a contact method if a mapping routes any of them there.
func ChangeTypes() []string {
	return []string{event.TypeTimelineUpdated, event.TypeWeddingDateChanged, event.TypeWeddingCancelled, event.TypeGuestCountChanged}
}
