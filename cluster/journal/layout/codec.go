package layout

import (
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Encode encodes a value for storage in the log.
func Encode(v any) ([]byte, error) {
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

// DecodeEvent returns the event in a stored message, without its Seq.
func DecodeEvent(data []byte) (*event.Event, error) {
	return decode(data, "the event has no id or no channel", func(ev *event.Event) bool { return ev.ID != "" && ev.Channel != "" })
}

// DecodeDelivery returns the delivery in a stored message.
func DecodeDelivery(data []byte) (*event.Delivery, error) {
	return decode(data, "the delivery has no id or no integration", isAddressed)
}

// DecodeLetter returns the dead letter in a stored message.
func DecodeLetter(data []byte) (*event.DeadLetter, error) {
	return decode(data, "the dead letter has no delivery id or no integration", func(l *event.DeadLetter) bool { return isAddressed(&l.Delivery) })
}

func isAddressed(d *event.Delivery) bool { return d.ID != "" && d.Integration != "" }

// CheckMessageID rejects ids that cannot be used in a NATS header.
func CheckMessageID(id string) error {
	if id == "" || len(id) > event.MaxIDBytes {
		return fmt.Errorf("id %.80q: must have 1 to %d bytes", id, event.MaxIDBytes)
	}
	for i := range len(id) {
		if id[i] <= ' ' || id[i] > '~' {
			return fmt.Errorf("id %q: only visible ASCII is allowed", id)
		}
	}
	return nil
}

// Gap is a period whose writes a restore has lost. It lasts from the start of the backup until the restore. Salvage also leaves
// a gap, of whose writes only some are lost.
type Gap struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}
