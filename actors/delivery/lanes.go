package delivery

import (
	"cmp"
	"container/heap"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Lanes is a set of FIFO queues, one per key. Each lane has at most one item in flight, and different lanes
// proceed concurrently. A lane with nothing in flight is either ready or paused until a given time. Ready lanes
// are served by class. Within a class they are served round-robin, but those that begin with a heavy item go last. A lane has
// the highest class of its items. No lane starves.
//
// All operations except All, Expire, Lane, Overtake, Remove and Release take at most O(log n) time for n paused lanes. An empty
// lane uses no memory.
//
// The zero Lanes is empty and ready for use. It is not safe for concurrent use.
type Lanes[T any] struct {
	lanes       map[string]*lane[T]
	peak        int // peak number of lanes since the map was allocated
	ready       turns.ByRank[chain[*lane[T]]]
	turns       turns.Turns
	paused      pausedLanes[T]
	items       int
	inFlight    int
	pausedItems int    // items in paused lanes
	pauses      uint64 // number of pauses so far; breaks ties between equal end times
}

// lane is the queue of one key.
type lane[T any] struct {
	key        string
	head, tail *laneItem[T]
	items      int
	classes    turns.ByClass[int] // number of items
	inFlight   bool               // the head is in flight, so the lane is neither ready nor paused
	// For a paused lane: the end of the pause, its number, and the lane's heap index. Otherwise index is -1.
	until time.Time
	pause uint64
	index int
	place link[*lane[T]] // in the list of ready lanes
}

func (ln *lane[T]) class() priority.Class { return turns.Highest(ln.classes) }

func (ln *lane[T]) dropHead() {
	*ln.classes.Of(ln.head.class)--
	ln.head = ln.head.next
}

type laneItem[T any] struct {
	item  T
	class priority.Class
	heavy bool
	next  *laneItem[T]
}

// maxReusedMap is the largest peak size at which an empty map is reused. Larger maps are dropped, as maps never shrink.
const maxReusedMap = 64

// PushAs appends an item of the given class to the lane of key.
func (l *Lanes[T]) PushAs(key string, item T, class priority.Class) {
	l.push(key, &laneItem[T]{item: item, class: class})
}

// PushHeavy appends a heavy item of the given class to the lane of key.
func (l *Lanes[T]) PushHeavy(key string, item T, class priority.Class) {
	l.push(key, &laneItem[T]{item: item, class: class, heavy: true})
}

func (l *Lanes[T]) push(key string, one *laneItem[T]) {
	l.items++
	if ln := l.lanes[key]; ln != nil {
		ln.tail.next = one
		ln.tail = one
		ln.items++
		raised := one.class > ln.class()
		*ln.classes.Of(one.class)++
		if raised && ln.place.list != nil {
			ln.place.leave()
			l.makeReady(ln)
		}
		if ln.index >= 0 {
			l.pausedItems++
		}
		return
	}
	ln := &lane[T]{key: key, head: one, tail: one, items: 1, index: -1}
	*ln.classes.Of(one.class)++
	collect.Put(&l.lanes, key, ln)
	l.peak = max(l.peak, len(l.lanes))
	l.makeReady(ln)
}

func (l *Lanes[T]) makeReady(ln *lane[T]) {
	l.ready.Of(turns.RankOf(ln.class(), ln.head.heavy)).push(&ln.place, ln)
}

func (l *Lanes[T]) hasReady(r turns.Rank) bool { return l.ready.Of(r).n > 0 }

// resumeDue ends the pauses whose time has come.
func (l *Lanes[T]) resumeDue(now time.Time) {
	for len(l.paused) > 0 && !l.paused[0].until.After(now) {
		l.requeue(l.resume(0))
	}
}

// ReadyClass returns the highest class of the ready lanes, or the lowest class if no lane is ready.
func (l *Lanes[T]) ReadyClass(now time.Time) priority.Class {
	l.resumeDue(now)
	rank := turns.HighestRank
	for rank > turns.LowestRank && !l.hasReady(rank) {
		rank--
	}
	return rank.Class()
}

// Class returns the class of the lane of key. An empty lane is normal.
func (l *Lanes[T]) Class(key string) priority.Class {
	if ln := l.lanes[key]; ln != nil {
		return ln.class()
	}
	return priority.Normal
}

// Next returns the head of the next ready lane and marks it as in flight. It returns false if no lane is ready.
// The caller may modify the item through the pointer, which is valid until Done.
func (l *Lanes[T]) Next(now time.Time) (key string, item *T, ok bool) {
	l.resumeDue(now)
	rank, ok := l.turns.NextRank(l.hasReady)
	if !ok {
		return "", nil, false
	}
	ln := l.ready.Of(rank).first.value
	ln.place.leave()
	ln.inFlight = true
	l.inFlight++
	return ln.key, &ln.head.item, true
}

// Done removes the in-flight item from the lane of key. It does nothing if no item is in flight.
func (l *Lanes[T]) Done(key string) {
	ln := l.lanes[key]
	if ln == nil || !ln.inFlight {
		return
	}
	ln.inFlight = false
	l.inFlight--
	l.items--
	ln.items--
	ln.dropHead()
	l.requeue(ln)
}

// requeue adds a lane to the ready list, or deletes it if it is empty. The lane must not be in flight, ready or
// paused.
func (l *Lanes[T]) requeue(ln *lane[T]) {
	if ln.head != nil {
		l.makeReady(ln)
		return
	}
	delete(l.lanes, ln.key)
	if len(l.lanes) == 0 && l.peak > maxReusedMap {
		l.lanes, l.peak = nil, 0
	}
}

// Pause pauses the lane of key until the given time, replacing any earlier pause. An item in flight stays at the
// head and is no longer in flight. If until is zero, the lane becomes ready immediately.
func (l *Lanes[T]) Pause(key string, until time.Time) {
	ln := l.lanes[key]
	switch {
	case ln == nil:
		return
	case ln.inFlight:
		ln.inFlight = false
		l.inFlight--
	case ln.index >= 0:
		l.resume(ln.index)
	default:
		if until.IsZero() {
			return // already ready; keep its position
		}
		ln.place.leave()
	}
	if until.IsZero() {
		l.makeReady(ln)
		return
	}
	l.pauses++
	ln.until, ln.pause = until, l.pauses
	l.pausedItems += ln.items
	heap.Push(&l.paused, ln)
}

// resume ends the pause of the lane at heap index i.
func (l *Lanes[T]) resume(i int) *lane[T] {
	ln, _ := heap.Remove(&l.paused, i).(*lane[T])
	ln.index = -1
	l.pausedItems -= ln.items
	return ln
}

// Overtake moves the first item for which may returns true to the head of the lane of key, and ends the lane's
// pause. It returns false if there is no such item or the head is in flight. It takes time linear in the length
// of the lane.
func (l *Lanes[T]) Overtake(key string, may func(head, item *T) bool) bool {
	ln := l.lanes[key]
	if ln == nil || ln.inFlight {
		return false
	}
	for before := ln.head; before.next != nil; before = before.next {
		one := before.next
		if !may(&ln.head.item, &one.item) {
			continue
		}
		before.next = one.next
		if ln.tail == one {
			ln.tail = before
		}
		one.next, ln.head = ln.head, one
		l.Pause(key, time.Time{})
		return true
	}
	return false
}

// Remove removes the first item behind the head of the lane of key for which is returns true, and reports whether there was one.
// It takes time linear in the length of the lane.
func (l *Lanes[T]) Remove(key string, is func(*T) bool) bool {
	ln := l.lanes[key]
	if ln == nil {
		return false
	}
	for before := ln.head; before.next != nil; before = before.next {
		one := before.next
		if !is(&one.item) {
			continue
		}
		before.next = one.next
		if ln.tail == one {
			ln.tail = before
		}
		*ln.classes.Of(one.class)--
		ln.items--
		l.items--
		if ln.index >= 0 {
			l.pausedItems--
		}
		return true
	}
	return false
}

// Release ends all pauses, earliest first. It takes O(n log n) time for n paused lanes.
func (l *Lanes[T]) Release() {
	for len(l.paused) > 0 {
		l.requeue(l.resume(0))
	}
}

// Wake returns the earliest time at which Next can return an item: now, or the end of the first pause. It returns
// false if no lane is ready or paused.
func (l *Lanes[T]) Wake(now time.Time) (at time.Time, ok bool) {
	switch {
	case len(l.lanes) > l.inFlight+len(l.paused):
		return now, true
	case len(l.paused) == 0:
		return time.Time{}, false
	}
	if at = l.paused[0].until; at.Before(now) {
		at = now
	}
	return at, true
}

// Len returns the number of items, in flight and waiting.
func (l *Lanes[T]) Len() int { return l.items }

// Has reports whether a key has items, in flight or waiting.
func (l *Lanes[T]) Has(key string) bool { return l.lanes[key] != nil }

// PausedUntil returns the end of the pause of the lane of key, or the zero time if the lane is not paused.
func (l *Lanes[T]) PausedUntil(key string) time.Time {
	if ln := l.lanes[key]; ln != nil && ln.index >= 0 {
		return ln.until
	}
	return time.Time{}
}

// Paused returns the number of items in paused lanes.
func (l *Lanes[T]) Paused() int { return l.pausedItems }

// All yields every item with its key, lane by lane. Items within a lane are in order, but the order of lanes is
// unspecified. The caller may modify the items during iteration, but not the lanes.
func (l *Lanes[T]) All() iter.Seq2[string, *T] {
	return func(yield func(string, *T) bool) {
		for key, ln := range l.lanes {
			for one := ln.head; one != nil; one = one.next {
				if !yield(key, &one.item) {
					return
				}
			}
		}
	}
}

// Lane yields the items of the lane of key in order, beginning with its head.
func (l *Lanes[T]) Lane(key string) iter.Seq[T] {
	return func(yield func(T) bool) {
		ln := l.lanes[key]
		if ln == nil {
			return
		}
		for one := ln.head; one != nil && yield(one.item); {
			one = one.next
		}
	}
}

// Expire removes items from the front of each lane for as long as gone returns true, and returns them in the order
// of their keys. It skips lanes with an item in flight.
// Removing a lane's head also ends its pause, because the pause was for that item.
func (l *Lanes[T]) Expire(gone func(*T) bool) []T {
	var out []T
	for _, key := range slices.Sorted(maps.Keys(l.lanes)) {
		ln := l.lanes[key]
		if ln.inFlight {
			continue
		}
		before := len(out)
		for ln.head != nil && gone(&ln.head.item) {
			out = append(out, ln.head.item)
			ln.dropHead()
		}
		if len(out) == before {
			continue
		}
		if ln.index >= 0 {
			l.resume(ln.index)
		} else {
			ln.place.leave()
		}
		ln.items -= len(out) - before
		l.requeue(ln)
	}
	l.items -= len(out)
	return out
}

// pausedLanes is a heap.Interface of paused lanes, ordered by the end of the pause and then by when it was set.
type pausedLanes[T any] []*lane[T]

func (h *pausedLanes[T]) Len() int { return len(*h) }

func (h *pausedLanes[T]) Less(i, j int) bool {
	a, b := (*h)[i], (*h)[j]
	return cmp.Or(a.until.Compare(b.until), cmp.Compare(a.pause, b.pause)) < 0
}

func (h *pausedLanes[T]) Swap(i, j int) {
	all := *h
	all[i], all[j] = all[j], all[i]
	all[i].index, all[j].index = i, j
}

func (h *pausedLanes[T]) Push(x any) {
	ln, _ := x.(*lane[T])
	ln.index, *h = len(*h), append(*h, ln)
}

func (h *pausedLanes[T]) Pop() any {
	last := len(*h) - 1
	ln := (*h)[last]
	if *h = slices.Delete(*h, last, last+1); last == 0 {
		*h = nil
	}
	return ln
}
