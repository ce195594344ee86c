package facts

import "github.com/wedsync/wedsync/actors/event"

// DeliveredValue is a value that was delivered. A schedule is replaced by its hash.
type DeliveredValue struct {
	Value  string      `json:"v"`
	Stamp  event.Stamp `json:"s"`
	Unsure bool        `json:"unsure,omitempty"` // an attempt that got no response may have replaced it with a newer value

	By        uint64 `json:"by,omitempty"`        // see SentValues.By
	Overtaken bool   `json:"overtaken,omitempty"` // another of the person's addresses has since been told something else
}

// Replaces reports whether a value counts instead of one at another address, which may be zero.
func Replaces(value, other DeliveredValue) bool {
	if other != (DeliveredValue{}) && value.Overtaken == other.Overtaken {
		return value.Stamp.After(other.Stamp)
	}
	return other == DeliveredValue{} || other.Overtaken
}
