package ingest

import (
	"encoding/json"

	"github.com/wedsync/wedsync/actors/event"
)

// Preparer makes an event from a draft without publishing it. [*Ingest] implements it.
type Preparer interface {
	Prepare(d Draft) (*event.Event, error)
}

// Sanitize cleans the strings in a JSON object in place, as they would be in an event's payload.
func Sanitize[T any](p Preparer, object *T) error {
	payload, err := event.Encode(object)
	if err != nil {
		return err
	}
	ev, err := p.Prepare(Draft{Channel: "wedding", Type: event.TypeTimelineUpdated, Payload: payload}) // without a source, no schema applies
	if err != nil {
		return err
	}
	*object = *new(T)
	return json.Unmarshal(ev.Payload, object)
}
