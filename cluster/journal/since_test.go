package journal_test

import (
	"testing"
	"time"
)

// The server keeps an emptied block if it notes a deletion from an earlier block. Its own search by time then passes that earlier block.
func TestEventIsFoundByTimeBeforeAnEmptiedBlock(t *testing.T) {
	t.Parallel()
	j, before := open(t, smallBlocks), time.Now()
	kept := newEvent("a:b")
	mustAppend(t, j, kept)
	for range 5 { // of 10 kB, so the last two are in a second block
		mustAppend(t, j, largeEvent(j, 0))
	}
	for _, seq := range []uint64{2, 5, 6} {
		must(t, j.DeleteEvent(t.Context(), seq))
	}
	if seq, err := j.AppendedSince(t.Context(), kept.Channel, kept.ID, before); seq != 1 || err != nil {
		t.Errorf("the event is found at %d, error %v; want 1", seq, err)
	}
}
