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

func decodeEvent(data []byte) (*event.Event, error) {
	ev := new(event.Event)
	if err := event.Decode(data, ev); err != nil {
		return nil, err
	}
	if ev.ID == "" || ev.Channel == "" {
		return nil, errors.New("the event has no id or no channel")
	}
	return ev, nil
}

func decodeDelivery(data []byte) (*event.Delivery, error) {
	d := new(event.Delivery)
	if err := event.Decode(data, d); err != nil {
		return nil, err
	}
	if d.ID == "" || d.Integration == "" {
		return nil, errors.New("the delivery has no id or no integration")
	}
	return d, nil
}

func decodeLetter(data []byte) (*event.DeadLetter, error) {
	l := new(event.DeadLetter)
	if err := event.Decode(data, l); err != nil {
		return nil, err
	}
	if l.Delivery.ID == "" || l.Delivery.Integration == "" {
		return nil, errors.New("the dead letter has no delivery id or no integration")
	}
	return l, nil
}
