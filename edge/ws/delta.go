package ws

import (
	"bytes"
	"encoding/json"
	"unicode/utf8"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/ws/internal/fossil"
)

// deltaFossil is the delta format that a client requests to receive publications as patches.
const deltaFossil = "fossil"

// deltaFrames caches a publication's frames for delta subscribers. Each frame is encoded on first use.
type deltaFrames struct {
	before       *protocol.Publication // the previous publication; nil if unknown
	patch        []byte                // the delta from before
	whole, short [wirePush][]byte      // frames with the full data and with the patch
}

// since returns the frame for a delta subscriber. last is the offset of the previous publication sent to that
// subscriber, or 0.
func (f *frames) since(w wire, last uint64) []byte {
	if f == nil {
		return nil
	}
	if f.changes == nil {
		f.changes = &deltaFrames{}
	}
	c, p := f.changes, f.push.Pub
	frame, data, delta := &c.whole[w], p.Data, false
	hasPrevious := last != 0 && c.before != nil && c.before.Offset == last
	if hasPrevious && c.differ(p.Data) {
		frame, data, delta = &c.short[w], c.patch, true
	}
	if *frame == nil {
		*frame = w.encode(&protocol.Reply{Push: &protocol.Push{Channel: f.push.Channel, Pub: w.part(p, data, delta)}})
	}
	return *frame
}

// differ computes the patch and reports whether it is smaller than data.
func (c *deltaFrames) differ(data []byte) bool {
	if c.patch == nil {
		c.patch = data
		if utf8.Valid(data) && utf8.Valid(c.before.Data) { // JSON encoding would alter invalid UTF-8
			c.patch = fossil.Difference(c.before.Data, data)
		}
	}
	return len(c.patch) < len(data)
}

// part returns a copy of p with different data. For JSON clients the data is encoded as a string, because they
// need its exact bytes to apply patches.
func (w wire) part(p *protocol.Publication, data []byte, delta bool) *protocol.Publication {
	if w == wireJSON {
		var text bytes.Buffer
		e := json.NewEncoder(&text)
		e.SetEscapeHTML(false)
		_ = e.Encode(string(data)) // encoding a string cannot fail
		data = bytes.TrimSuffix(text.Bytes(), []byte("\n"))
	}
	return &protocol.Publication{Offset: p.Offset, Data: data, Info: p.Info, Delta: delta}
}

// parts encodes the publications of a reply for a delta subscriber.
func (w wire) parts(all []*protocol.Publication) []*protocol.Publication {
	return lists.Map(all, func(p *protocol.Publication) *protocol.Publication { return w.part(p, p.Data, false) })
}
