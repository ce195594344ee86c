package shard

import (
	"testing"

	"github.com/wedsync/wedsync/cluster/journal/shards"
)

// exhaust reads events for as long as there is credit, and returns their number.
func exhaust(c *credit, windowFull bool) (read int) {
	for room := c.room(windowFull); room > 0; room = c.room(windowFull) {
		c.pulled(EventsPulled{Events: make([]*shards.RoutedEvent, room)})
		read += room
	}
	return read
}

func TestBacklogStaysInTheLogWhileTheWindowIsFull(t *testing.T) {
	t.Parallel()
	const shards = 64
	c := newCredit(shards)
	if read := exhaust(c, true); read != readInAdvance/shards {
		t.Errorf("read %d events, want %d", read, readInAdvance/shards)
	}
	c.routed()
	if len(c.freed) == 0 || c.room(true) == 0 {
		t.Error("the reader does not continue after an event is routed")
	}
}

func TestOpenEventsLeaveRoomForUrgentOnes(t *testing.T) {
	t.Parallel()
	c := newCredit(1)
	if read := exhaust(c, false); read != maxOpenEvents || c.earlyRoom() != maxEarlyEvents {
		t.Errorf("read %d events, and have room for %d urgent ones", read, c.earlyRoom())
	}
	c.pulled(EventsPulled{Events: make([]*shards.RoutedEvent, maxEarlyEvents), Early: true})
	c.closed(true)
	if c.earlyRoom() != 1 || c.room(false) != 0 {
		t.Errorf("closing an urgent event has made room for %d urgent and %d other events", c.earlyRoom(), c.room(false))
	}
}
