package actors

import (
	"slices"
	"sync/atomic"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// keptDeliveries are an integration's deliveries in memory. They outlive the actor's restarts, so that a panic neither
// loses a delivery nor changes the order.
type keptDeliveries struct {
	seen         uint64 // work messages received
	incarnations uint64

	arrived []*journal.Work  // not yet taken in: oldest first
	tasks   map[uint64]*task // taken in, by arrival
	bytes   int              // that these take
	next    uint64           // the next arrival's number
	loaded  uint64           // the last park sequence taken in
	newest  uint64           // the last work queue position received

	door   door   // of direct deliveries
	direct uint64 // how many of these were received

	suspended atomic.Pointer[string] // why nothing is worked on; nil when it is
}

func newKeptDeliveries() *keptDeliveries { return &keptDeliveries{tasks: map[uint64]*task{}} }

// task is one delivery in memory, and what has been tried so far. The actor alone changes it; its
// workers get what they need by value.
type task struct {
	n        uint64
	bytes    int
	d        *event.Delivery
	work     *journal.Work // in the work queue, or
	parkSeq  uint64        // in the park, or
	direct   *direct       // past both
	attempts []event.Attempt
	made     int  // attempts made
	spent    int  // attempts that count against the retry policy
	putOff   int  // times that the vendor wanted to be asked later
	instead  bool // the body was replaced on the vendor's word, once
	reported bool // what the vendor said later of a delivery that came back was acted on
	refused  bool // the vendor refused it in a way that pauses the integration; once more, while others succeed, is about this one
	out      bool // it has left its lane and only has to leave the log
}

// attemptsKept bounds what a dead letter tells of a delivery that waited through a long outage.
const attemptsKept = 20

func (t *task) tried(a event.Attempt) {
	t.made++
	t.attempts = append(t.attempts, a)
	if extra := len(t.attempts) - attemptsKept; extra > 0 {
		t.attempts = slices.Delete(t.attempts, 0, extra)
	}
}

// taskBytes is about what a delivery takes in memory besides its body.
const taskBytes = 1 << 10

// add takes a delivery in.
func (b *keptDeliveries) add(t *task) *task {
	b.next++
	t.n, t.bytes = b.next, taskBytes+len(t.d.Body)
	b.tasks[t.n] = t
	b.bytes += t.bytes
	return t
}

// remove lets go of a delivery.
func (b *keptDeliveries) remove(t *task) {
	delete(b.tasks, t.n)
	b.bytes -= t.bytes
}

// fromPark is how many of the tasks are in the park.
func (b *keptDeliveries) fromPark() (n uint64) {
	for _, t := range b.tasks {
		if t.parkSeq > 0 {
			n++
		}
	}
	return n
}

// notTaken leaves out the parked deliveries that are among the tasks: those that an actor had taken in before it panicked.
func (b *keptDeliveries) notTaken(parked []journal.Parked) []journal.Parked {
	taken := map[uint64]bool{}
	for _, t := range b.tasks {
		taken[t.parkSeq] = true
	}
	return slices.DeleteFunc(parked, func(p journal.Parked) bool { return taken[p.Seq] })
}

// inOrder returns the tasks by arrival.
func (b *keptDeliveries) inOrder() []*task {
	all := make([]*task, 0, len(b.tasks))
	for _, t := range b.tasks {
		all = append(all, t)
	}
	slices.SortFunc(all, func(x, y *task) int {
		if x.n < y.n {
			return -1
		}
		return 1
	})
	return all
}
