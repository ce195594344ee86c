package ingest

import (
	"cmp"

	"github.com/wedsync/wedsync/actors/event"
)

// Limits restricts the size and shape of a payload. A zero field takes its default.
type Limits struct {
	Bytes       int // total size; default event.MaxPayloadBytes
	Depth       int // nesting of objects and arrays; default 16
	Keys        int // total across all objects; default 1000
	Elements    int // total across all arrays; default 10,000
	KeyBytes    int // size of one key; default 256
	StringBytes int // size of one string; default 64 KiB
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

// roomAround is how many bytes a request body may have in addition to its payload.
const roomAround = 4 << 10

// Around returns the limits for a request body that wraps one payload. Zero fields take their defaults.
func (l Limits) Around() Limits {
	l = l.WithDefaults()
	l.Bytes += roomAround
	l.Depth++
	l.Keys += 16
	return l
}
