package ingest

import (
	"cmp"

	"github.com/wedsync/wedsync/actors/event"
)

// Limits restricts the size and shape of a payload. A zero field takes its default.
type Limits struct {
	Bytes       int // total size; default event.MaxPayloadBytes
	Depth       int // nesting depth of objects and arrays; default 16; if exceeded: payload_too_deep
	Keys        int // total keys in all objects; default 1000; if exceeded: payload_too_wide
	Elements    int // total elements in all arrays; default 10,000; if exceeded: payload_too_many_elements
	KeyBytes    int // size of a key; default 256; if exceeded: payload_key_too_long
	StringBytes int // size of a string; default 64 KiB; if exceeded: payload_string_too_long
}

// WithDefaults returns the limits with zero fields filled in.
func (l Limits) WithDefaults() Limits {
	l.Bytes = cmp.Or(l.Bytes, event.MaxPayloadBytes)
	l.Depth = cmp.Or(l.Depth, 16)
	l.Keys = cmp.Or(l.Keys, 1000)
	l.Elements = cmp.Or(l.Elements, 10_000)
	l.KeyBytes = cmp.Or(l.KeyBytes, 256)
	l.StringBytes = cmp.Or(l.StringBytes, 64<<10)
	return l
}

// roomAround limits the size of a published event's body, excluding the payload; if exceeded: body_too_large.
const roomAround = 4 << 10

// Around returns the limits for a request body that wraps one payload. Zero fields take their defaults.
func (l Limits) Around() Limits {
	l = l.WithDefaults()
	l.Bytes += roomAround
	l.Depth++
	l.Keys += 16
	return l
}
