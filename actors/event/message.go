package event

import (
	"context"
	"encoding/json"
	"time"
)

// Message is one entry of a vendor's webhook. It becomes an event on the integration's channel.
type Message struct {
	ID         string // the vendor's message ID, for deduplication; if empty, the webhook's ID is used
	Body       []byte // the message as it was sent, if the vendor may use its ID again for a different message
	Type       string // event type
	Payload    json.RawMessage
	OccurredAt time.Time // zero means now
	WeddingID  string
	Err        error // set if this message is unreadable; the other messages are still processed

	// An adapter does not set the remaining fields.
	Repeats  map[string]Stamp // see Intent
	Withheld bool             // only the message's ID is stored, and its event is not published
	// Stored, if it is set, runs after the message has been stored, unless it is a duplicate. It gets the event of a withheld message.
	Stored func(context.Context, *Event) error
}
