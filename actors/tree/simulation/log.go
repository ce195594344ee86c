package simulation

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/progress"
)

// log is the shared part of the log. Each shard has its routing offset, and each integration its queue and its retry state.
type log struct {
	events   []*publication // by sequence, from 1
	position uint64         // of the latest queued or scheduled entry
	written  map[writeID]uint64
	dead     []*event.Delivery // dead letters that have not been replayed
	full     int               // number of faults that make the queue refuse writes

	// Writes to the queue and the dead letters are synced, so they have no tail. Nothing reads the records, so their
	// loss needs no model.
	eventTail, offsetTail, removalTail, retryTail tail
}

// writeID identifies a write for deduplication: by Inbox and Write.Number, or by the position of a scheduled entry.
type writeID struct{ inbox, number uint64 }

// entry is a queued or scheduled delivery.
type entry struct {
	position uint64
	delivery *event.Delivery
	due      time.Time // zero in the queue
}

func (e entry) compare(other entry) int {
	return cmp.Or(e.due.Compare(other.due), cmp.Compare(e.position, other.position))
}

// entries is a list in the order of entry.compare.
type entries []entry

func (l *entries) insert(e entry) {
	i, _ := slices.BinarySearchFunc(*l, e, entry.compare)
	*l = slices.Insert(*l, i, e)
}

// tail is the changes to a stream that may not be on disk yet, oldest first.
type tail []change

type change struct {
	at   time.Duration
	undo func()
}

func (t *tail) add(now time.Duration, undo func()) { *t = append(*t, change{now, undo}) }

func (t *tail) sync() { *t = (*t)[:0] }

// lose undoes the changes after the given time, and reports whether there were any. The rest is then on disk.
func (t *tail) lose(after time.Duration) (lost bool) {
	for _, c := range slices.Backward(*t) {
		if c.at > after {
			c.undo()
			lost = true
		}
	}
	t.sync()
	return lost
}

func (w *world) appendEvent(p *publication) {
	l := &w.log
	l.events = append(l.events, p)
	p.seq = uint64(len(l.events))
	l.eventTail.add(w.now, func() { p.lost, l.events = true, l.events[:p.seq-1] })
}

// saveOffset writes a routing offset, unless a later leaseholder has written one.
func (w *world) saveOffset(s *shard, m progress.Mark) {
	old := s.offset
	if old.Epoch > m.Epoch {
		w.note("mark: fenced off", s, &m)
		return
	}
	w.note("mark: saved", s, &m)
	s.offset = m
	w.log.offsetTail.add(w.now, func() { s.offset = old })
}

// put adds a delivery to an integration's queue, or schedules it if due is set. It returns the entry's position.
func (w *world) put(in *integration, id writeID, d *event.Delivery, due time.Time) uint64 {
	l := &w.log
	if position, ok := l.written[id]; ok {
		w.note("log: write deduplicated", in, d)
		return position
	}
	l.eventTail.sync()
	l.position++
	e := entry{l.position, d, due}
	l.written[id] = e.position
	if due.IsZero() {
		w.note("log: queued", in, d, "at", e.position)
		in.queue.insert(e)
		w.notify(in, core.Queued{Position: e.position})
	} else {
		w.note("log: held", in, d, "until", due)
		in.scheduled.insert(e)
		for _, o := range in.shard.running() {
			o.scheduleRelease(in)
		}
	}
	return e.position
}

// remove deletes the entries with positions in [from, to) in one atomic step.
func (w *world) remove(in *integration, list *entries, from, to uint64) {
	var gone entries
	*list = slices.DeleteFunc(*list, func(e entry) bool {
		if e.position < from || e.position >= to {
			return false
		}
		w.note("log: removed", in, e.delivery, "at", e.position)
		gone = append(gone, e)
		return true
	})
	w.log.removalTail.add(w.now, func() {
		for _, e := range gone {
			list.insert(e)
		}
	})
}

// page reads an integration's queue. It uses the freedom that core.Page leaves to the log.
func (w *world) page(in *integration, after uint64, limit int) core.Page {
	p := core.Page{Cursor: after, Total: uint64(len(in.queue))}
	first, _ := slices.BinarySearchFunc(in.queue, entry{position: after + 1}, entry.compare)
	rest := in.queue[first:]
	for _, e := range rest[:min(limit, len(rest))] {
		p.Entries, p.Cursor = append(p.Entries, core.Entry{Position: e.position, Delivery: e.delivery}), e.position
	}
	p.More = len(rest) > limit || len(rest) == limit && w.chance(0.5)
	if !p.More && w.chance(0.5) {
		p.Cursor = w.log.position
	}
	return p
}

// lastDue returns when the last scheduled delivery of a lane is due, or the zero time if the lane has none.
func (in *integration) lastDue(d *event.Delivery) time.Time {
	for _, e := range slices.Backward(in.scheduled) {
		if e.delivery.Channel == d.Channel && e.delivery.Recipient == d.Recipient {
			return e.due
		}
	}
	return time.Time{}
}

func (w *world) addDeadLetter(d *event.Delivery) {
	w.log.eventTail.sync()
	if p := w.parcels[d.ID]; !p.dead {
		p.dead, w.log.dead = true, append(w.log.dead, d)
	}
}

// saveRetries replaces an integration's retry state. From then on, no call may precede the times in it.
func (w *world) saveRetries(in *integration, r *core.Retries) {
	old := in.retries
	in.retries = *r
	w.note("log: retry state saved", in)
	in.promise(r)
	w.log.retryTail.add(w.now, func() {
		in.retries = old
		clear(in.notBefore)
		in.promise(&old)
	})
}
