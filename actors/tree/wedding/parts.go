package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
)

// partsWait is the longest that one node's part of a change waits for the other nodes' parts.
const partsWait = 60 * time.Millisecond

// backlogWait replaces partsWait in a backlog. It keeps the nodes in step, because a node that is ahead fills its window.
const backlogWait = time.Second

func waitOf(p *keeper.Part) time.Duration {
	switch {
	case !p.Late:
		return partsWait
	case p.Queued:
		return backlogWait
	}
	return 0 // only its own channel is behind
}

// parts holds the requests with a keeper.Part until their change is complete.
type parts struct {
	changes  []*change
	released int64 // the acceptance time of the newest change that no longer waits
}

// change is the parts of one change that have arrived.
type change struct {
	hash     uint64
	accepted int64
	missing  int // copies
	due      time.Time
	requests []Request
}

// delay takes a request that should wait, and reports whether it did. A node that has fallen behind does not wait for
// those that are ahead.
func (p *parts) delay(r Request, now time.Time) bool {
	a := keeper.PartIn(r.Request)
	if a == nil {
		return false
	}
	c := collect.First(p.changes, func(c *change) bool { return c.hash == a.Part.Change })
	if c == nil {
		c = &change{hash: a.Part.Change, accepted: a.Statement.Stamp.Accepted, missing: a.Part.Of, due: now.Add(waitOf(a.Part))}
		if c.accepted <= p.released {
			return false
		}
		p.changes = append(p.changes, c)
	}
	c.missing -= a.Part.Copies
	c.requests = append(c.requests, r)
	return true
}

// take removes the changes that are complete, overdue or partly merged, or all of them. next is when another is due, or zero.
func (p *parts) take(now time.Time, record keeperState, all bool) (requests []Request, next time.Time) {
	p.changes = slices.DeleteFunc(p.changes, func(c *change) bool {
		expectsMore := c.missing > 0 && c.accepted != record.Newest()
		if !all && expectsMore && c.due.After(now) {
			return false
		}
		p.released = max(p.released, c.accepted)
		requests = append(requests, c.requests...)
		return true
	})
	if len(p.changes) > 0 {
		next = slices.MinFunc(p.changes, func(a, b *change) int { return a.due.Compare(b.due) }).due
	}
	return requests, next
}
