package present

import (
	"encoding/json"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Facts returns a wedding for a viewer who may not know its suppliers.
func Facts(w *wedding.Wedding) *wedding.View {
	v := w.View(facts.Owner{"": "nobody"}) // has no bookings and no roles
	v.Schedule = withoutParticipants(v.Schedule)
	if f, ok := v.Facts[facts.Schedule]; ok {
		f.Value = withoutParticipants(f.Value)
		f.Previous = withoutParticipants(f.Previous)
		v.Facts[facts.Schedule] = f
	}
	return v
}

// withoutParticipants removes the participants' IDs from the entries of a published schedule. An entry has hired if it is a
// copy of a run sheet's item.
func withoutParticipants(list json.RawMessage) json.RawMessage {
	var entries []json.RawMessage
	if event.Decode(list, &entries) != nil {
		return list
	}
	for i, entry := range entries {
		var fields map[string]json.RawMessage
		_ = event.Decode(entry, &fields) // a line of text has no fields
		if fields["participants"] != nil || fields["hired"] != nil {
			delete(fields, "participants")
			delete(fields, "hired")
			entries[i], _ = event.Encode(fields) // decoded values can be encoded
		}
	}
	list, _ = event.Encode(entries)
	return list
}
