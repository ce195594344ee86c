package ws

import (
	"cmp"
	"slices"
	"time"

	"github.com/centrifugal/protocol"
)

const (
	// reorderTimeout limits the time that commands over HTTP wait for an earlier one; if exceeded: ErrBadRequest for an overtaken publish. The SDKs wait longer.
	reorderTimeout = 2 * time.Second
	// reorderWindow is how far a command's ID can be ahead and still wait for the earlier IDs.
	reorderWindow = 1024
)

// commandOrder restores the order of a client's messages, which arrive as separate HTTP requests and can overtake each
// other. It relies on the SDKs numbering their commands consecutively. A client that numbers them otherwise is only
// delayed.
type commandOrder struct {
	limit    int       // of size; above it, missing messages are skipped
	early    []message // ordered by first
	size     int       // bytes in early
	expected uint32    // the ID of the next command; 0 before the first message
	overdue  bool      // the missing message is to be skipped

	skipped   uint32 // the first ID that was skipped; 0: none
	published uint32 // the highest ID of a publish command that has run
}

// message is the body of one request, with the IDs of its first and last command. They are 0 if it has only pongs.
type message struct {
	data        []byte
	first, last uint32
}

// add adds a message that has arrived.
func (o *commandOrder) add(w wire, data []byte) {
	m := message{data: data}
	_ = w.each(data, func(cmd *protocol.Command) bool { // a malformed message is rejected when it runs
		m.first, m.last = cmp.Or(m.first, cmd.Id), cmp.Or(cmd.Id, m.last)
		return true
	})
	at := len(o.early)
	for at > 0 && o.early[at-1].first > m.first {
		at--
	}
	o.early = slices.Insert(o.early, at, m)
	o.size += len(data)
}

// next removes and returns the message to run now, if there is one.
func (o *commandOrder) next() (data []byte, ok bool) {
	if len(o.early) == 0 {
		return nil, false
	}
	m := o.early[0]
	if o.expected != 0 && m.first > o.expected && m.first-o.expected <= reorderWindow {
		if !o.overdue && o.size <= o.limit && len(o.early) <= reorderWindow {
			return nil, false
		}
		o.skipped = cmp.Or(o.skipped, o.expected)
	}
	o.early, o.size, o.overdue = slices.Delete(o.early, 0, 1), o.size-len(m.data), false
	o.expected = max(o.expected, m.last+1)
	return m.data, true
}

// waiting reports whether early messages remain after next has returned false.
func (o *commandOrder) waiting() bool { return len(o.early) > 0 }

// checkOrder rejects a publish command that arrives after it was skipped, if a later one has already run. Storing its
// event would replace newer values with older ones.
func (c *client) checkOrder(id uint32) *protocol.Error {
	t, ok := c.out.to.(*stream)
	if !ok {
		return nil
	}
	if t.order.skipped != 0 && t.order.skipped <= id && id < t.order.published {
		return replyError(ErrBadRequest, "this publish was delayed and a later one has overtaken it; publish it again if it still applies")
	}
	t.order.published = max(t.order.published, id)
	return nil
}
