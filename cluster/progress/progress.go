// Package progress tracks how far the events of a shard have been routed. Its types are plain values without locks or
// I/O. Package journal stores them in the log.
package progress

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// ErrInvalid means that a stored offset contradicts itself.
var ErrInvalid = errors.New("invalid routing progress")

// Mark is the stored routing progress of a shard.
type Mark struct {
	V int `json:"v"`
	// Epoch identifies the lease under which the offset was written. A new leaseholder writes the offset first, which fences
	// off the previous leaseholder.
	Epoch uint64 `json:"epoch"`
	// Next is above all events that were handed out. Open lists those that are not routed, in ascending order.
	Next uint64   `json:"next"`
	Open []uint64 `json:"open,omitempty"`
	// Settled lists, for open events, the IDs of the deliveries that must not be repeated.
	Settled map[uint64][]string `json:"settled,omitempty"`
	Ahead   Ahead               `json:"ahead,omitzero"`
	// Offers is set if the owner accepts deliveries by message. Otherwise it reads them only from the work queue.
	Offers bool `json:"offers,omitempty"`
}

// Decode decodes and validates a stored offset.
func Decode(data []byte) (m Mark, err error) {
	if err := json.Unmarshal(data, &m); err != nil {
		return m, err
	}
	for i, seq := range m.Open {
		if seq >= m.Next || i > 0 && seq <= m.Open[i-1] {
			return m, fmt.Errorf("%w: the unrouted sequence %d is out of order (next is %d)", ErrInvalid, seq, m.Next)
		}
	}
	return m, nil
}

// Clamp returns the offset without the events after last, the log's last sequence. An offset can be ahead of the log after
// a power cut. It must be clamped before the log uses those sequences again, or the new events would count as routed.
func (m Mark) Clamp(last uint64) Mark {
	m.Ahead = m.Ahead.clamp(last)
	if m.Next == 0 || m.Next-1 <= last {
		return m
	}
	kept, _ := slices.BinarySearch(m.Open, last+1)
	m.Next, m.Open, m.Settled = last+1, m.Open[:kept], maps.Clone(m.Settled)
	maps.DeleteFunc(m.Settled, func(seq uint64, _ []string) bool { return seq > last })
	return m
}

// Tracker follows the events that one owner of a shard hands out. It is not safe for concurrent use.
type Tracker struct {
	next    uint64
	again   []uint64 // open at the takeover, and not handed out since
	given   []item   // handed out, in ascending order
	ahead   []item   // at or above next, in ascending order; see GiveAhead
	done    int      // number of given items that are done
	settled map[uint64][]string
}

type item struct {
	seq  uint64
	done bool
}

func find(items []item, seq uint64) (at int, found bool) {
	return slices.BinarySearchFunc(items, seq, func(i item, seq uint64) int { return cmp.Compare(i.seq, seq) })
}

// Resume returns a Tracker that continues from an offset.
func Resume(m Mark) *Tracker {
	t := &Tracker{next: m.Next, again: m.Open, settled: map[uint64][]string{}}
	maps.Copy(t.settled, m.Settled)
	maps.Copy(t.settled, m.Ahead.Settled)
	for _, seq := range m.Ahead.Routed {
		t.ahead = append(t.ahead, item{seq: seq, done: true})
	}
	return t
}

// From returns the sequence at which reading continues.
func (t *Tracker) From() uint64 {
	if len(t.again) > 0 {
		return t.again[0]
	}
	return t.next
}

// Give reports whether an event must be handed out, and returns the IDs of its settled deliveries. It returns false if
// the event is routed or has been handed out already. Events must be given in ascending order.
func (t *Tracker) Give(seq uint64) (settled []string, ok bool) {
	for len(t.again) > 0 && t.again[0] < seq { // the event has been erased
		delete(t.settled, t.again[0])
		t.again = t.again[1:]
	}
	t.catchUp(seq)
	switch {
	case len(t.again) > 0 && t.again[0] == seq:
		t.again = t.again[1:]
	case seq < t.next:
		return nil, false
	}
	t.given, t.next = append(t.given, item{seq: seq}), max(t.next, seq+1)
	return slices.Clip(t.settled[seq]), true
}

// Routed reports whether an event of the shard is routed.
func (t *Tracker) Routed(seq uint64) bool {
	for _, items := range [][]item{t.given, t.ahead} {
		if i, found := find(items, seq); found {
			return items[i].done
		}
	}
	return seq < t.next && !slices.Contains(t.again, seq)
}

// Settle notes that a delivery of an open event must not be repeated.
func (t *Tracker) Settle(seq uint64, delivery string) {
	t.settled[seq] = append(t.settled[seq], delivery)
}

// Done marks an event as routed, and reports whether it was open.
func (t *Tracker) Done(seq uint64) bool {
	if i, found := find(t.ahead, seq); found && !t.ahead[i].done {
		delete(t.settled, seq)
		t.ahead[i].done = true
		return true
	}
	i, found := find(t.given, seq)
	if !found || t.given[i].done {
		return false
	}
	delete(t.settled, seq)
	t.given[i].done = true
	if t.done++; t.done > len(t.given)/2 {
		t.given, t.done = slices.DeleteFunc(t.given, func(i item) bool { return i.done }), 0
	}
	return true
}

// Mark returns a snapshot of the progress. The caller sets V, Epoch and Offers.
func (t *Tracker) Mark() Mark {
	m := Mark{Next: t.next, Settled: maps.Clone(t.settled)}
	for _, i := range t.given {
		if !i.done {
			m.Open = append(m.Open, i.seq)
		}
	}
	m.Open = append(m.Open, t.again...)
	t.markAhead(&m)
	return m
}
