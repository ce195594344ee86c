package protocol

import (
	"bytes"

	"github.com/wedsync/wedsync/actors/event"
)

// Unsaid lists, by wedding, the facts and items for which a message had no room. A stored body has it in the field "unsaid",
// which is not sent to the vendor.
type Unsaid map[string][]string

// ReadUnsaid returns the Unsaid of a stored body, or nil if it has none.
func ReadUnsaid(body []byte) Unsaid {
	var stored struct {
		Unsaid Unsaid `json:"unsaid"`
	}
	if !bytes.Contains(body, []byte(`"unsaid"`)) || event.Decode(body, &stored) != nil { // most bodies need no decoding
		return nil
	}
	return stored.Unsaid
}
