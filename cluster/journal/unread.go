package journal

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
)

// CaughtUp returns nil if this node's shards and watches have passed on everything that was written before the call.
// Otherwise the error names a message that is still unread. Events and queue entries count as passed on when the caller of
// NextEvents or NextQueued asks for more.
func (j *Journal) CaughtUp(ctx context.Context) error {
	ends := map[string]uint64{}
	for _, c := range j.cursors.all() {
		if _, known := ends[c.stream]; !known {
			last, err := j.jet.Newest(ctx, c.stream, ">")
			if err != nil {
				return j.fail("finding the end of "+c.stream, err)
			}
			ends[c.stream] = last
		}
		if err := j.reached(ctx, c, ends[c.stream]); err != nil {
			return err
		}
	}
	return nil
}

// reached returns an error if a cursor has a message left to read. end is the last sequence of its stream.
func (j *Journal) reached(ctx context.Context, c *cursor, end uint64) error {
	position := max(c.position(), c.verified.Load())
	if position >= end {
		return nil
	}
	next, err := j.jet.Find(ctx, c.stream, jsclient.Next(c.filter, position+1))
	if err != nil {
		return j.fail("looking for unread messages", err)
	}
	if next.Seq != 0 {
		return fmt.Errorf("node %s has not read message %d of %s", j.cfg.Node, next.Seq, c.filter)
	}
	c.verified.Store(end)
	return nil
}

// cursor shows how far one reader of the log is.
type cursor struct {
	stream, filter string
	position       func() uint64 // the sequence up to which the reader has passed its messages on
	verified       atomic.Uint64 // the messages after position and up to this sequence do not match the filter
}

// cursors is the set of a journal's open cursors. It is safe for concurrent use.
type cursors struct {
	mu  sync.Mutex
	set map[*cursor]struct{}
}

// open adds a cursor until remove is called. position must be safe for concurrent use.
func (cs *cursors) open(stream, filter string, position func() uint64) (remove func()) {
	c := &cursor{stream: stream, filter: filter, position: position}
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.set == nil {
		cs.set = map[*cursor]struct{}{}
	}
	cs.set[c] = struct{}{}
	return func() {
		cs.mu.Lock()
		defer cs.mu.Unlock()
		delete(cs.set, c)
	}
}

func (cs *cursors) all() []*cursor {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	return slices.Collect(maps.Keys(cs.set))
}
