package shard

import (
	"sync/atomic"

	"github.com/wedsync/wedsync/actors/internal/waits"
)

const (
	// pullBatch is the number of events in one read from the log.
	pullBatch = 128
	// maxOpenEvents limits the events of a shard that are being routed or have unacknowledged deliveries.
	maxOpenEvents = 2048
	// maxEarlyEvents is a separate limit for those that were read before their turn.
	maxEarlyEvents = 384
	// roomForUrgent is the part of that limit which light events may not use.
	roomForUrgent = 256
	// readInAdvance is the number of events that all shards together keep ready for a full window. The rest stays in the log.
	readInAdvance = 4096
)

// credit limits the events between the log and a shard's actors. Only the reader adds events, and only the actor removes them.
type credit struct {
	advance int64         // the shard's part of readInAdvance
	freed   chan struct{} // signaled when the reader may have room again

	open, unrouted atomic.Int64 // of the events that were read in their turn
	early          atomic.Int64 // the other open events
}

func newCredit(shards int) *credit {
	return &credit{advance: int64(max(readInAdvance/shards, 1)), freed: make(chan struct{}, 1)}
}

// room returns the number of events that may be read in their turn.
func (c *credit) room(windowFull bool) int {
	room := min(maxOpenEvents-c.open.Load(), pullBatch)
	switch {
	case !windowFull:
		return int(room)
	case c.unrouted.Load() < c.advance:
		return int(min(room, c.advance))
	}
	return 0
}

func (c *credit) earlyRoom() int { return int(maxEarlyEvents - c.early.Load()) }

func (c *credit) pulled(m EventsPulled) {
	n := int64(len(m.Events))
	if m.Early {
		c.early.Add(n)
		return
	}
	c.open.Add(n)
	c.unrouted.Add(n)
}

func (c *credit) routed() {
	if c.unrouted.Add(-1) == c.advance-1 {
		waits.Signal(c.freed)
	}
}

func (c *credit) closed(early bool) {
	if early {
		c.early.Add(-1)
	} else if c.open.Add(-1) == maxOpenEvents-pullBatch {
		waits.Signal(c.freed)
	}
}
