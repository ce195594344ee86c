package core

import (
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
)

// historyLanes is the number of lanes that a history remembers at least.
const historyLanes = 4096

// history remembers how far the most recently used lanes have got, in order to detect duplicates. The zero value is
// empty and ready for use.
type history struct {
	lanes collect.Recent[string, laneOffsets]
}

// laneOffsets is the progress of a lane. Critical deliveries have their own offset, because they pass scheduled deliveries.
type laneOffsets struct{ ordinary, critical offset }

type offset struct {
	seq      uint64    // of the last event that ended
	accepted time.Time // the latest acceptance time of the events that ended
}

func (m *laneOffsets) of(d *event.Delivery) *offset {
	if d.Critical {
		return &m.critical
	}
	return &m.ordinary
}

// sequenced reports whether a delivery reaches its lane in the order of the log. Replays, backfills and digests do
// not.
func sequenced(d *event.Delivery) bool { return d.Sequenced && d.Replay == 0 && len(d.Digest) == 0 }

// covers reports whether a task is a duplicate. A log that lost its tail uses sequence numbers again, so an event
// that was accepted after all finished ones is new, whatever its number.
func (h *history) covers(t *Task) bool {
	d, m := t.Delivery, h.lanes.Get(t.lane)
	last := m.of(d)
	return sequenced(d) && d.EventSeq <= last.seq && !d.AcceptedAt.After(last.accepted)
}

// goesBack reports whether a task's event is not newer than all that its lane has ended. A correction does not go back,
// because it has only current values.
func (h *history) goesBack(t *Task) bool {
	if c := t.Delivery.Contents; len(c) > 0 && c[0].Correction != "" {
		return false
	}
	seq, m := t.Delivery.EventSeq, h.lanes.Get(t.lane)
	return seq > 0 && seq <= max(m.ordinary.seq, m.critical.seq)
}

// rewind moves the offsets back before a task that goes back. Once an old event is sent, no later one may be left out.
func (h *history) rewind(t *Task) {
	before, m := t.Delivery.EventSeq-1, h.lanes.Get(t.lane)
	m.ordinary.seq, m.critical.seq = min(m.ordinary.seq, before), min(m.critical.seq, before)
	h.set(t.lane, m)
}

// add notes that a task has ended.
func (h *history) add(t *Task) {
	d, m := t.Delivery, h.lanes.Get(t.lane)
	if last := m.of(d); sequenced(d) && d.EventSeq > last.seq {
		*last = offset{d.EventSeq, times.Later(last.accepted, d.AcceptedAt)}
		h.set(t.lane, m)
	}
}

func (h *history) set(lane string, m laneOffsets) {
	h.lanes.RotateAt(historyLanes)
	h.lanes.Put(lane, m)
}
