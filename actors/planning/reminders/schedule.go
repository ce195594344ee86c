package reminders

import (
	"container/heap"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// The pause after a failed visit doubles from the first of these to the second.
const (
	firstBackoff   = 250 * time.Millisecond
	longestBackoff = time.Minute
)

// schedule orders the weddings that have a timer, for each shard. It is safe for concurrent use.
type schedule struct {
	shardOf         func(id string) int
	now             func() time.Time
	lookup          func(id string) *wedding.Entry
	needsScheduling func(*wedding.Entry) bool

	mu          sync.Mutex
	turns       turns.Turns
	due         turns.ByClass[[]queue] // by shard, ordered by Entry.Due
	early       []queue                // like due, for the weddings that may be visited sooner
	unscheduled []queue                // by shard, ordered by the start of the wedding
	queued      map[string]*timer      // by key
	taken       map[string]bool        // the weddings that are being visited or are backing off
	failures    map[string]int         // consecutive failed visits
	resting     map[string]time.Time
}

func newSchedule(shards int, shardOf func(string) int, lookup func(string) *wedding.Entry, needsScheduling func(*wedding.Entry) bool, now func() time.Time) *schedule {
	s := &schedule{
		shardOf: shardOf, lookup: lookup, needsScheduling: needsScheduling, now: now,
		early: make([]queue, shards), unscheduled: make([]queue, shards),
		queued: map[string]*timer{}, taken: map[string]bool{}, failures: map[string]int{}, resting: map[string]time.Time{},
	}
	for class := range s.due {
		s.due[class] = make([]queue, shards)
	}
	return s
}

// classOf returns the class of a wedding's next visit. A wedding that is due immediately has unsent notices.
func classOf(e *wedding.Entry, now time.Time) priority.Class {
	switch {
	case e.Urgent(time.Unix(max(e.Due, now.Unix()), 0)):
		return priority.Urgent
	case e.Due == 1:
		return priority.Normal
	}
	return priority.Bulk
}

// changed brings a wedding's timer up to date with its index entry.
func (s *schedule) changed(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.place(id)
}

func (s *schedule) place(id string) {
	if s.taken[id] {
		return
	}
	if t := s.queued[id]; t != nil {
		heap.Remove(t.queue, t.position)
		delete(s.queued, id)
	}
	t := &timer{entry: s.lookup(id)}
	switch e := t.entry; {
	case e != nil && e.Due != 1 && s.needsScheduling(e): // 1 means that it is due at once
		start, _ := event.ReadMoment(e.Start) // it only sets the order
		t.queue, t.at = &s.unscheduled[s.shardOf(id)], start.Unix()
	case e != nil && e.Early && e.Due != 1:
		t.queue, t.at = &s.early[s.shardOf(id)], e.Due
	case e != nil && e.Due != 0:
		due := *s.due.Of(classOf(e, s.now()))
		t.queue, t.at = &due[s.shardOf(id)], e.Due
	default:
		delete(s.failures, id)
		return
	}
	s.queued[id] = t
	heap.Push(t.queue, t)
}

// takeDue returns the wedding that has been due for longest in the next class on an owned shard, or nil. The caller must release it.
func (s *schedule) takeDue(owns func(shard int) bool, now time.Time) *wedding.Entry {
	s.mu.Lock()
	defer s.mu.Unlock()
	var first turns.ByClass[*timer]
	for class, queues := range s.due {
		first[class] = earliest(queues, owns, now.Unix())
	}
	if class, ok := s.turns.Next(func(c priority.Class) bool { return *first.Of(c) != nil }); ok {
		return s.pop(*first.Of(class))
	}
	return s.pop(earliest(s.early, owns, now.Unix()))
}

// takeEarly is like takeDue, for the next wedding that may be visited before it is due.
func (s *schedule) takeEarly(owns func(shard int) bool) *wedding.Entry {
	return s.take(s.early, owns)
}

// takeUnscheduled is like takeDue, for the next wedding that needs its first timer.
func (s *schedule) takeUnscheduled(owns func(shard int) bool) *wedding.Entry {
	return s.take(s.unscheduled, owns)
}

func (s *schedule) take(queues []queue, owns func(shard int) bool) *wedding.Entry {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.pop(earliest(queues, owns, math.MaxInt64))
}

// earliest returns the first timer on an owned shard up to a time, or nil.
func earliest(queues []queue, owns func(shard int) bool, until int64) (first *timer) {
	for shard, q := range queues {
		if len(q) == 0 || q[0].at > until {
			continue
		}
		if (first == nil || q[0].at < first.at) && owns(shard) {
			first = q[0]
		}
	}
	return first
}

// pop takes the wedding of a result of earliest.
func (s *schedule) pop(first *timer) *wedding.Entry {
	if first == nil {
		return nil
	}
	heap.Pop(first.queue)
	delete(s.queued, first.entry.Key)
	s.taken[first.entry.Key] = true
	return first.entry
}

// next returns the earliest time at which a wedding can be taken or resumed, or the zero time if there is none.
func (s *schedule) next(owns func(shard int) bool) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	times := slices.Collect(maps.Values(s.resting))
	for shard, early := range s.early {
		if len(early)+len(s.unscheduled[shard]) > 0 && owns(shard) {
			return time.Unix(1, 0) // immediately, as in Entry.Due
		}
	}
	for _, queues := range s.due {
		if t := earliest(queues, owns, math.MaxInt64); t != nil {
			times = append(times, time.Unix(t.at, 0))
		}
	}
	if len(times) == 0 {
		return time.Time{}
	}
	return slices.MinFunc(times, time.Time.Compare)
}

// release returns a wedding after its visit. After a failure, it backs off until a later call of resume.
func (s *schedule) release(id string, failed bool, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if failed {
		s.resting[id] = now.Add(backoff.Double(firstBackoff, longestBackoff, s.failures[id]))
		s.failures[id]++
		return
	}
	delete(s.failures, id)
	delete(s.taken, id)
	s.place(id)
}

// resume returns the weddings that have finished backing off.
func (s *schedule) resume(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, until := range s.resting {
		if !now.Before(until) {
			delete(s.resting, id)
			delete(s.taken, id)
			s.place(id)
		}
	}
}

type timer struct {
	entry    *wedding.Entry
	at       int64 // in Unix seconds
	queue    *queue
	position int
}

// queue implements heap.Interface.
type queue []*timer

func (q *queue) Len() int           { return len(*q) }
func (q *queue) Less(i, j int) bool { return (*q)[i].at < (*q)[j].at }

func (q *queue) Swap(i, j int) {
	all := *q
	all[i], all[j] = all[j], all[i]
	all[i].position, all[j].position = i, j
}

func (q *queue) Push(x any) {
	t, _ := x.(*timer)
	t.position, *q = len(*q), append(*q, t)
}

func (q *queue) Pop() any {
	last := len(*q) - 1
	t := (*q)[last]
	(*q)[last], *q = nil, (*q)[:last]
	return t
}
