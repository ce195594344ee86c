package load

import (
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// ledger records the responses that publishers got and the events that vendors and clients received.
type ledger struct {
	plan  *plan
	begun time.Time
	ended time.Time // when recording stopped

	byDelivery map[string]plannedDelivery // by the delivery's id
	byEvent    map[string]int             // arrival index by channel and event ID
	arrived    chan struct{}              // signaled when a vendor or client receives an event

	mu        sync.Mutex
	sims      *vendors.Set // nil until the simulators have started
	ops       []checker.Op // in order of completion
	of        []int        // the arrival index of each op
	calls     []call
	values    []checker.Value
	skipped   map[string]bool // superseded deliveries; set when the run is over
	pending   map[string]bool // deliveries that the nodes still have; set when the run is over
	sightings []checker.Sighting
	seen      []int // the arrival index of each sighting; -1 if unknown
	dead      []checker.Receipt
	ends      map[string]deadLetter // dead letters by delivery ID
	strange   []string
	errors    map[string]int          // of publishers and clients, by kind
	accepted  map[int]bool            // arrivals
	got       map[string]bool         // deliveries that were accepted by a vendor or dead-lettered
	viewers   map[int]map[string]bool // by arrival index: the clients that received the event
	owed      int                     // pending deliveries of accepted events
	unseen    int                     // pending client messages of accepted events
	windows   []checker.Window
	breakers  []change
	deaths    []*Death
	over      bool // the run is over: nothing more is recorded, so reads need no lock
}

// plannedDelivery is a delivery that an arrival must cause.
type plannedDelivery struct {
	arrival     int
	integration string
	vendor      string
}

// call is one request that a vendor received.
type call struct {
	plannedDelivery
	receipt checker.Receipt
	ended   time.Time
	taken   bool
	status  int // 0 if the vendor did not respond
}

// change records a change in an integration's state.
type change struct {
	at          time.Time
	integration string
	vendor      string
	state       event.State
}

// deadLetter records when and why a delivery was dead-lettered.
type deadLetter struct {
	at  time.Time
	why string
}

func newLedger(pl *plan) *ledger {
	t := &ledger{
		plan: pl, byDelivery: map[string]plannedDelivery{}, byEvent: map[string]int{}, arrived: make(chan struct{}, 1),
		accepted: map[int]bool{}, got: map[string]bool{}, viewers: map[int]map[string]bool{}, errors: map[string]int{},
	}
	vendorOf := map[string]string{}
	for _, in := range pl.people.integrations {
		vendorOf[in.id] = in.vendor
	}
	for i, a := range pl.arrivals {
		t.byEvent[a.channel+" "+a.id] = i
		for _, id := range a.to {
			t.byDelivery[event.DeliveryID(a.channel, a.id, id)] = plannedDelivery{i, id, vendorOf[id]}
		}
	}
	return t
}

// follow sets the simulators whose calls the ledger reads.
func (t *ledger) follow(sims *vendors.Set) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sims = sims
}

func (t *ledger) wake() {
	select {
	case t.arrived <- struct{}{}:
	default:
	}
}

// published records a publish's outcome.
func (t *ledger) published(i int, op checker.Op) {
	a := &t.plan.arrivals[i]
	t.mu.Lock()
	defer t.mu.Unlock()
	op.To = a.to
	t.ops, t.of = append(t.ops, op), append(t.of, i)
	if op.Outcome != checker.Accepted {
		return
	}
	t.accepted[i] = true
	for _, id := range a.to {
		if !t.got[event.DeliveryID(a.channel, a.id, id)] { // a delivery can arrive before the publish response
			t.owed++
		}
	}
	t.unseen += len(t.plan.people.watchers[a.channel]) - len(t.viewers[i])
}

// received records a call to a vendor. It is the simulators' Notify function.
func (t *ledger) received(r vendors.Receipt) {
	defer t.wake()
	t.mu.Lock()
	defer t.mu.Unlock()
	d, ok := t.byDelivery[r.ID]
	switch {
	case t.over:
	case !ok && r.Taken:
		if !t.noteCorrection(r) {
			t.strange = append(t.strange, r.Vendor+" accepted "+r.ID+", which is not in the plan")
		}
	case !ok:
		// Part of an SMTP exchange, or a call that was cut off before its ID was read.
	default:
		a := &t.plan.arrivals[d.arrival]
		t.calls = append(t.calls, call{d, checker.Receipt{
			Integration: d.integration, Channel: a.channel, EventID: a.id, DeliveryID: r.ID, At: r.At,
		}, time.Now(), r.Taken, r.Status})
		if r.Taken {
			t.noteValues(d, r)
		}
		if r.Taken && !t.got[r.ID] {
			t.got[r.ID] = true
			if t.accepted[d.arrival] {
				t.owed--
			}
		}
	}
}

// saw records an event that a client received.
func (t *ledger) saw(client, channel, id string, seq uint64) {
	defer t.wake()
	now := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.over {
		return
	}
	i, ok := t.byEvent[channel+" "+id]
	if !ok {
		i = -1
	}
	t.sightings = append(t.sightings, checker.Sighting{Subscriber: client, Channel: channel, EventID: id, Seq: seq, At: now})
	t.seen = append(t.seen, i)
	if i < 0 || t.viewers[i][client] { // an unknown event or a duplicate
		return
	}
	if t.viewers[i] == nil {
		t.viewers[i] = map[string]bool{}
	}
	t.viewers[i][client] = true
	if t.accepted[i] {
		t.unseen--
	}
}

// stateChanged records a change in an integration's state.
func (t *ledger) stateChanged(h event.Health) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.over {
		return
	}
	t.breakers = append(t.breakers, change{time.Now(), h.Integration, h.Vendor, h.State})
}

func (t *ledger) broken(w checker.Window) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.windows = append(t.windows, w)
}

func (t *ledger) note(text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.over {
		t.strange = append(t.strange, text)
	}
}

// failed counts an error under its kind, and notes its details.
func (t *ledger) failed(kind, details string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.over {
		t.errors[kind]++
		t.strange = append(t.strange, details)
	}
}

// died records dead-lettered deliveries.
func (t *ledger) died(dead []checker.Receipt, ends map[string]deadLetter) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, d := range dead {
		if t.got[d.DeliveryID] {
			continue
		}
		t.got[d.DeliveryID] = true // no longer pending
		if t.accepted[t.byDelivery[d.DeliveryID].arrival] {
			t.owed--
		}
	}
	t.dead, t.ends = dead, ends
}

// close stops recording.
func (t *ledger) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.over, t.ended = true, time.Now()
}

// counts is a snapshot of a run's progress.
type counts struct {
	answered, calls, owed, unseen, dead, seen int
}

func (t *ledger) counts() counts {
	t.mu.Lock()
	defer t.mu.Unlock()
	return counts{answered: len(t.ops), calls: len(t.calls), owed: t.owed, unseen: t.unseen, dead: len(t.dead), seen: len(t.sightings)}
}

// history returns the observations and the log's contents, for the checker.
func (t *ledger) history(logs map[string][]checker.Entry) *checker.History {
	t.mu.Lock()
	defer t.mu.Unlock()
	h := &checker.History{
		Ops: t.ops, Values: t.values, Sightings: t.sightings, Dead: t.dead, Faults: t.windows, Logs: logs,
		Routes: map[string][]string{}, Watchers: t.plan.people.watchers,
	}
	for _, c := range t.calls {
		if c.taken {
			h.Receipts = append(h.Receipts, c.receipt)
		}
	}
	return h
}
