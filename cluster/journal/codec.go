package journal

import (
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/event"
)

// encode encodes a value for storage in the log.
func encode(v any) ([]byte, error) {
	data, err := event.Encode(v)
	if err != nil {
		return nil, fmt.Errorf("encoding %T as JSON: %w", v, err)
	}
	return data, nil
}

// decode decodes a stored value. It fails with the text lacking if the value is not complete.
func decode[T any](data []byte, lacking string, complete func(*T) bool) (*T, error) {
	v := new(T)
	if err := event.Decode(data, v); err != nil {
		return nil, err
	}
	if !complete(v) {
		return nil, errors.New(lacking)
	}
	return v, nil
}

func decodeEvent(data []byte) (*event.Event, error) {
	return decode(data, "the event has no id or no channel", func(ev *event.Event) bool { return ev.ID != "" && ev.Channel != "" })
}

func decodeDelivery(data []byte) (*event.Delivery, error) {
	return decode(data, "the delivery has no id or no integration", isAddressed)
}

func decodeLetter(data []byte) (*event.DeadLetter, error) {
	return decode(data, "the dead letter has no delivery id or no integration", func(l *event.DeadLetter) bool { return isAddressed(&l.Delivery) })
}

func isAddressed(d *event.Delivery) bool { return d.ID != "" && d.Integration != "" }
