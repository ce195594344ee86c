// Package unread tracks how far a node's shards and watches have read, so that a caller can find out whether they have caught up.
package unread

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
)

// reached returns an error if a cursor has a message left to read. end is the last sequence of its stream.
func (cs *Cursors) reached(ctx context.Context, c *cursor, end uint64) error {
	position := max(c.position(), c.verified.Load())
	if position >= end {
		return nil
	}
	next, err := cs.Jet.Find(ctx, c.stream, jsclient.Next(c.filter, position+1))
	if err != nil {
		return cs.Jet.Fail("looking for unread messages", err)
	}
	if next.Seq != 0 {
		return fmt.Errorf("node %s has not read message %d of %s", cs.Node, next.Seq, c.filter)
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

// Cursors is the set of a journal's open cursors. It is safe for concurrent use.
type Cursors struct {
	Jet  *jsclient.Client
	Node string

	mu  sync.Mutex
	set map[*cursor]struct{}
}

// Open adds a cursor until remove is called. position must be safe for concurrent use.
func (cs *Cursors) Open(stream, filter string, position func() uint64) (remove func()) {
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

func (cs *Cursors) all() []*cursor {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	return slices.Collect(maps.Keys(cs.set))
}

// CaughtUp returns an error that names an unread message, unless every cursor has passed all earlier writes.
func (cs *Cursors) CaughtUp(ctx context.Context) error {
	ends := map[string]uint64{}
	for _, c := range cs.all() {
		if _, known := ends[c.stream]; !known {
			last, err := cs.Jet.LastSequence(ctx, c.stream)
			if err != nil {
				return cs.Jet.Fail("finding the end of "+c.stream, err)
			}
			ends[c.stream] = last
		}
		if err := cs.reached(ctx, c, ends[c.stream]); err != nil {
			return err
		}
	}
	return nil
}
