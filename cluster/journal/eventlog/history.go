package eventlog

import (
	"cmp"
	"context"
	"math"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// History returns up to limit events of a channel with a sequence above after, in ascending order. The first
// entry's Prev is 0. Events that the log has removed are not included. The result reflects every append that
// finished before the call, even if a lagging replica serves it.
func (el *EventStore) History(ctx context.Context, channel string, after uint64, limit int) ([]Entry, error) {
	if err := event.CheckChannel(channel); err != nil {
		return nil, err
	}
	var entries []Entry
	idle, err := el.idleSince(ctx, channel, after)
	if err == nil && !idle {
		entries, err = el.history(ctx, el.cfg.Shards.EventSubject(channel), after, limit)
	}
	return entries, el.cfg.Jet.Fail("reading the history of "+channel, err)
}

// HistoryFrom returns up to limit events with a sequence above after from all channels that match the pattern,
// in ascending order. Prev is 0 in every entry. The newest events may be missing until a later call.
func (el *EventStore) HistoryFrom(ctx context.Context, pattern string, after uint64, limit int) ([]Entry, error) {
	subject, err := evsubject.Filter(pattern)
	if err != nil {
		return nil, err
	}
	var entries []Entry
	_, _, err = el.cfg.Jet.ScanReplica(ctx, layout.Events, subject, after, limit, func(m *jetstream.RawStreamMsg) {
		entries = append(entries, Entry{Seq: m.Sequence, Channel: evsubject.Channel(m.Subject), Data: m.Data})
	})
	return entries, el.cfg.Jet.Fail("reading the events of "+pattern, err)
}

func (el *EventStore) history(ctx context.Context, subject string, after uint64, limit int) ([]Entry, error) {
	var entries []Entry
	err := el.cfg.Jet.Scan(ctx, layout.Events, subject, after, limit, collect(&entries))
	return entries, err
}

func collect(entries *[]Entry) func(*jetstream.RawStreamMsg) {
	return func(m *jetstream.RawStreamMsg) {
		e := Entry{Seq: m.Sequence, Channel: evsubject.Channel(m.Subject), Data: m.Data}
		if n := len(*entries); n > 0 {
			e.Prev = (*entries)[n-1].Seq
		}
		*entries = append(*entries, e)
	}
}

// HistoryLast returns the newest limit events of a channel, in ascending order. The first entry's Prev is 0.
func (el *EventStore) HistoryLast(ctx context.Context, channel string, limit int) ([]Entry, error) {
	newest, err := el.Last(ctx, channel)
	if err != nil || newest == 0 || limit <= 0 {
		return nil, err
	}
	return tail{log: el, subject: el.cfg.Shards.EventSubject(channel), newest: newest, limit: limit}.last(ctx, channel)
}

// HistoryOf returns the newest limit events from all channels that match the pattern, in ascending order. Prev
// is 0 in every entry.
func (el *EventStore) HistoryOf(ctx context.Context, pattern string, limit int) ([]Entry, error) {
	subject, err := evsubject.Filter(pattern)
	if err != nil || limit <= 0 {
		return nil, err
	}
	if err := el.cfg.Conns.Alive(); err != nil {
		return nil, err
	}
	entries, err := tail{log: el, subject: subject, all: pattern == "**", limit: limit}.last(ctx, pattern)
	for i := range entries {
		entries[i].Prev = 0
	}
	return entries, err
}

// tail finds the last events of a channel. JetStream can read a subject only forward, and the cost grows with
// the other messages it skips and the files it opens. tail therefore estimates a starting point from the message
// count and then refines it.
type tail struct {
	log     *EventStore
	subject string
	all     bool   // the subject matches every channel
	newest  uint64 // 0 if unknown
	limit   int
}

// last returns up to t.limit of the newest entries. name is for errors.
func (t tail) last(ctx context.Context, name string) ([]Entry, error) {
	entries, err := t.read(ctx)
	if err != nil {
		return nil, t.log.cfg.Jet.Fail("reading the history of "+name, err)
	}
	if len(entries) > t.limit {
		entries = append(entries[:0:0], entries[len(entries)-t.limit:]...)
		entries[0].Prev = 0
	}
	return entries, nil
}

// count returns at least the number of matching events, and the log's first and last sequence. An exact count lists every
// matching channel, so it is avoided if all of them match.
func (t tail) count(ctx context.Context) (total, first, last uint64, err error) {
	if !t.all {
		return t.log.cfg.Jet.Count(ctx, layout.Events, t.subject)
	}
	first, last, err = t.log.cfg.Jet.Bounds(ctx, layout.Events)
	return last + 1 - first, first, last, err
}

func (t tail) read(ctx context.Context) ([]Entry, error) {
	total, first, last, err := t.count(ctx)
	if err != nil || total == 0 {
		return nil, err
	}
	t.newest = cmp.Or(t.newest, last)
	want := min(uint64(t.limit), total)
	span := t.newest - min(first, t.newest) + 1
	back := min(span, max(8*want+64, span/total*(want+want/4+1)))
	low, high, dense := uint64(0), t.newest, false // too few events follow high; if dense, too many follow low
	for high-low > 1 {
		at := t.newest - min(t.newest, back)
		if dense || at >= high {
			at = low + (high-low)/2
		}
		var entries []Entry // more than needed, so that a starting point that is somewhat too early still succeeds
		_, end, err := t.log.cfg.Jet.Page(ctx, layout.Events, t.subject, at, 2*t.limit+64, collect(&entries))
		if err != nil {
			return nil, err
		}
		have := uint64(len(entries)) + end.Pending
		switch {
		case have < want && at > 0:
			high = at
			back = further(back, have, want)
		case end.Pending > 0:
			low, dense = at, true
		case t.log.cfg.Jet.Replicated(): // the replica that responded may be lagging
			return t.log.history(ctx, t.subject, at, 1<<30)
		default:
			return entries, nil
		}
	}
	return t.log.history(ctx, t.subject, low, 1<<30)
}

// further returns the next distance to search back, given that the last back sequences contained only have of
// the want events. It extrapolates and adds a third. The result is at most four times back, which is also used
// if have is too small to extrapolate from.
func further(back, have, want uint64) uint64 {
	if have < 2 {
		return 4 * back
	}
	return min(4*back, back+back*(want-have)/have*4/3+100)
}

// EventsFrom returns the decodable ones among the next limit events of all channels, starting at a position. It has
// returned all such events up to the position end, which is math.MaxUint64 if there are no more.
func (el *EventStore) EventsFrom(ctx context.Context, from uint64, limit int) (events []*event.Event, end uint64, err error) {
	seen := 0
	err = el.cfg.Jet.Scan(ctx, layout.Events, "ev.>", from-1, limit, func(m *jetstream.RawStreamMsg) {
		seen, end = seen+1, m.Sequence
		if ev, err := layout.DecodeEvent(m.Data); err == nil { // routing has logged the others
			ev.Seq, events = m.Sequence, append(events, ev)
		}
	})
	if seen < limit {
		end = math.MaxUint64
	}
	return events, end, el.cfg.Jet.Fail("reading events", err)
}
