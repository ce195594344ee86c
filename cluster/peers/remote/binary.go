package remote

import "github.com/fxamacker/cbor/v2"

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
