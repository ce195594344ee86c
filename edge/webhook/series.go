package webhook

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"

	"github.com/wedsync/wedsync/cluster/stream"
)

// Messages form a series if they have the same ID, or if they have no ID and the same channel. A message is a duplicate only if it
// equals the latest message of its series, so a vendor can report 100, 110 and again 100 guests.

// A series' entry has a hash of the latest message, followed by a hash of the previous entry. Each has hashBytes bytes.
const hashBytes = 16

func shortHash(data []byte) []byte {
	sum := sha256.Sum256(data)
	return sum[:hashBytes]
}

// identify returns the event ID of message i.
func (h *Handler) identify(ctx context.Context, integration, channel string, b *decoded, i int) (string, error) {
	m, id := &b.Messages[i], b.messageID(i)
	var series string
	var body []byte
	switch {
	case m.ID != "" && m.Body == nil:
		return eventID(integration, id), nil
	case m.ID != "":
		series, body = "id\x00"+id, withoutTimestamp(m.Body)
	case b.id != "":
		series, body = "id\x00"+id, withoutTimestamp(b.body)
	default:
		series, body = "channel\x00"+channel, b.body
	}
	history, err := h.extend(ctx, eventID(integration, "series\x00"+series), shortHash(body))
	return eventID(integration, id+string(history)), logFailed(err)
}

// withoutTimestamp removes the field timestamp from a JSON object, because some senders renew it for each attempt.
func withoutTimestamp(body []byte) []byte {
	var fields map[string]json.RawMessage
	if json.Unmarshal(body, &fields) != nil {
		return body
	}
	delete(fields, "timestamp")
	rest, _ := json.Marshal(fields) // cannot fail: it was just decoded
	return rest
}

// extend makes a message the latest of a series, unless it is already. It returns a hash of the series' history, which is empty
// for the first message.
func (h *Handler) extend(ctx context.Context, series string, message []byte) (history []byte, _ error) {
	for {
		entry, err := h.cfg.Seen.Get(ctx, series)
		switch {
		case errors.Is(err, stream.ErrNotFound):
			history = nil
		case err != nil:
			return nil, err
		case bytes.HasPrefix(entry.Data, message):
			return entry.Data[hashBytes:], nil
		default:
			history = shortHash(entry.Data)
		}
		if _, err = h.cfg.Seen.Update(ctx, series, append(message, history...), entry.Revision); !errors.Is(err, stream.ErrConflict) {
			return history, err
		}
	}
}
