package remote

import (
	"time"

	"github.com/fxamacker/cbor/v2"
)

// Batcher sends one-way messages to other nodes. *peers.Peers implements it, and documents the methods.
type Batcher interface {
	Batches(node string) bool
	Tell(node, kind string, body []byte, within time.Duration) error
	Listen(kind string, receive func(from string, body []byte))
}

// The options are valid, so there are no errors.
var (
	encoding, _ = cbor.EncOptions{Time: cbor.TimeRFC3339Nano}.EncMode()
	decoding, _ = cbor.DecOptions{UTF8: cbor.UTF8DecodeInvalid, FieldNameMatching: cbor.FieldNameMatchingCaseSensitive}.DecMode()
)

// Marshal encodes one of the messages that every delivery needs, as CBOR. It follows the fields' JSON tags, but calls no
// MarshalJSON or MarshalText method.
func Marshal(v any) ([]byte, error) { return encoding.Marshal(v) }

// Unmarshal is the inverse of Marshal. It ignores unknown fields.
func Unmarshal(data []byte, v any) error { return decoding.Unmarshal(data, v) }
