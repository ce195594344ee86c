package offsets

import (
	"context"
	"slices"

	"github.com/nats-io/nats.go/jetstream"
	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/progress"
)

const (
	cursorPage    = 1024 // events
	offsetReaders = 16
)

// Snapshot has the offsets of all shards at some time.
type Snapshot struct {
	shards layout.Shards
	marks  []progress.Mark
}

// Routed reports whether the event at a position of a channel had been routed.
func (s Snapshot) Routed(channel string, seq uint64) bool {
	m := s.marks[s.shards.Of(channel)]
	if seq >= m.Next {
		_, ahead := slices.BinarySearch(m.Ahead.Routed, seq)
		return ahead
	}
	_, open := slices.BinarySearch(m.Open, seq)
	return !open
}

func (st *Store) snapshot(ctx context.Context) (Snapshot, error) {
	s, bundles := Snapshot{shards: st.Shards, marks: make([]progress.Mark, st.Shards)}, st.CachedBundles()
	var g errgroup.Group
	g.SetLimit(offsetReaders)
	for shard := range s.marks {
		g.Go(func() (err error) {
			s.marks[shard], _, err = st.readOffsetFrom(ctx, shard, bundles)
			return err
		})
	}
	return s, g.Wait()
}

// Cursor visits each unrouted event at most once, however often it is advanced. The zero value is at the start of the log. It is not
// safe for concurrent use.
type Cursor struct {
	visited []uint64 // by shard, the position up to which all events were visited or routed
}

// Position returns the position up to which all events have been visited or routed.
func (c *Cursor) Position() uint64 {
	if c.visited == nil {
		return 0
	}
	return slices.Min(c.visited)
}

// Advance visits the unrouted events up to at least a position, and returns the offsets that it went by. It reads a page ahead, so that
// under a backlog, most callers find their position already reached. After an error, the next call continues where it has stopped.
func (st *Store) Advance(ctx context.Context, c *Cursor, to uint64, visit func(*event.Event)) (Snapshot, error) {
	const doing = "reading the unrouted events"
	if c.visited == nil {
		c.visited = make([]uint64, st.Shards)
	}
	_, last, err := st.Jet.ReadBounds(ctx, layout.Events)
	if err != nil {
		return Snapshot{}, st.Jet.Fail(doing, err)
	}
	s, err := st.snapshot(ctx)
	if err == nil {
		p := cursorPass{store: st, cursor: c, offsets: s, end: min(last, to+cursorPage), visit: visit}
		err = p.run(ctx)
	}
	return s, st.Jet.Fail(doing, err)
}

// cursorPass is one call of Advance.
type cursorPass struct {
	store   *Store
	cursor  *Cursor
	offsets Snapshot
	end     uint64
	visit   func(*event.Event)
}

// run reads a short range of the log as a whole. In a longer one, most events are routed, so it reads only what each offset leaves open.
func (p cursorPass) run(ctx context.Context) error {
	from, visited := p.cursor.Position(), p.cursor.visited
	short := p.end <= from+2*cursorPage
	if short {
		if err := p.scan(ctx, "ev.>", from); err != nil {
			return err
		}
	}
	for shard := range visited {
		if !short {
			if err := p.readShard(ctx, shard); err != nil {
				return err
			}
		}
		visited[shard] = max(visited[shard], p.end)
	}
	return nil
}

func (p cursorPass) readShard(ctx context.Context, shard int) error {
	m, filter := p.offsets.marks[shard], evsubject.ShardFilter(shard)
	for _, seq := range m.Open {
		if seq <= p.cursor.visited[shard] || seq > p.end {
			continue
		}
		found, err := p.store.Jet.Find(ctx, layout.Events, jsclient.Next(filter, seq))
		if err != nil {
			return err
		}
		if found.Seq == seq { // otherwise it has been erased
			p.found(seq, found.Data)
		}
	}
	return p.scan(ctx, filter, max(p.cursor.visited[shard], max(m.Next, 1)-1))
}

// scan reads the events that match a filter, from after a position to the end of the pass.
func (p cursorPass) scan(ctx context.Context, filter string, after uint64) error {
	for more := true; more && after < p.end; {
		limit, seen := int(min(cursorPage, p.end-after)), 0
		err := p.store.Jet.Scan(ctx, layout.Events, filter, after, limit, func(m *jetstream.RawStreamMsg) {
			after = m.Sequence
			seen++
			if m.Sequence <= p.end {
				p.found(m.Sequence, m.Data)
			}
		})
		if err != nil {
			return err
		}
		more = seen == limit
	}
	return nil
}

func (p cursorPass) found(seq uint64, data []byte) {
	ev, err := layout.DecodeEvent(data)
	if err != nil { // routing cannot apply a damaged event either
		return
	}
	shard := p.offsets.shards.Of(ev.Channel)
	if seq > p.cursor.visited[shard] && !p.offsets.Routed(ev.Channel, seq) {
		ev.Seq, p.cursor.visited[shard] = seq, seq
		p.visit(ev)
	}
}
