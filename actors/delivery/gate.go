package delivery

import (
	"sync"
	"time"
)

// reservationTTL is how long a slot stays reserved for a woken integration before it is offered to the next one.
const reservationTTL = time.Second

// Gate divides the node's call slots among integrations, so that none can starve the others. An integration may
// take a slot only while it has fewer calls in flight than there are free slots. One busy integration therefore
// gets at most half of the slots. With n busy integrations, each gets capacity/(n+1), and as many stay free.
//
// An integration that is refused joins a queue. When slots become free, eligible integrations in the queue are
// woken in order, each with a slot reserved for it. A woken integration must call TryAcquire, or Leave if it has
// nothing to send. Otherwise its reservation expires after a second.
//
//	if gate.TryAcquire(id, limit) {
//		// Start the call, and call Release(id) when it finishes.
//	} else {
//		gate.Wait(id, wake) // wake should trigger another TryAcquire
//	}
//
// Gate is safe for concurrent use. It keeps no state for integrations that are not queued and have no calls in
// flight.
type Gate struct {
	mu       sync.Mutex
	capacity int
	taken    int
	entries  map[string]*gateEntry
	waiting  gateList // the queue, longest waiting first
	reserved gateList // integrations with a reserved slot, oldest reservation first
}

// gateEntry is the gate's state for one integration.
type gateEntry struct {
	id         string
	inFlight   int
	limit      int // from the last TryAcquire; 0 means no limit
	wake       func()
	reservedAt time.Time
	list       *gateList // the list that contains it, or nil
	prev       *gateEntry
	next       *gateEntry
}

// NewGate returns a gate with the given number of slots. If capacity is not positive, it uses 100.
func NewGate(capacity int) *Gate {
	if capacity <= 0 {
		capacity = 100
	}
	return &Gate{capacity: capacity, entries: make(map[string]*gateEntry)}
}

// TryAcquire tries to take a slot for an integration and reports whether it succeeded. The integration must have
// fewer calls in flight than limit (0 means no limit), and fewer than the number of free, unreserved slots. If it
// is refused, it joins the queue; see Wait.
func (g *Gate) TryAcquire(id string, limit int) bool {
	var wakes wakeList
	defer wakes.run() // runs after the mutex is unlocked
	g.mu.Lock()
	defer g.mu.Unlock()
	g.expireReservations(&wakes)
	v := g.entry(id)
	v.limit = limit
	if v.list == &g.reserved {
		g.reserved.remove(v)
	}
	if !g.mayTake(v) {
		if v.list == nil {
			g.waiting.push(v)
		}
		g.reserve(&wakes) // any slot reserved for v is free again
		return false
	}
	if v.list != nil {
		v.list.remove(v)
	}
	v.wake = nil
	v.inFlight++
	g.taken++
	return true
}

// Release returns a slot that the integration acquired. It does nothing if the integration has none.
func (g *Gate) Release(id string) {
	var wakes wakeList
	defer wakes.run()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.expireReservations(&wakes)
	v := g.entries[id]
	if v == nil || v.inFlight == 0 {
		return
	}
	v.inFlight--
	g.taken--
	g.reserve(&wakes)
	g.forget(v)
}

// Wait arranges for wake to be called once, when the integration should try again. If a slot is already reserved
// for it, wake is called immediately. Otherwise it runs during a later call to the gate, on that caller's
// goroutine. wake must not block, and the caller must not hold a lock that wake takes. A second Wait replaces
// the first.
func (g *Gate) Wait(id string, wake func()) {
	var wakes wakeList
	defer wakes.run()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.expireReservations(&wakes)
	v := g.entry(id)
	if v.list == &g.reserved {
		wakes.add(wake)
		return
	}
	v.wake = wake
	if v.list == nil {
		g.waiting.push(v)
		g.reserve(&wakes)
	}
}

// Leave removes the integration from the queue and cancels its reservation, if it has one. Slots that it has
// acquired are not released. Call Leave when the integration stops or has nothing to send. It is safe to call at
// any time.
func (g *Gate) Leave(id string) {
	var wakes wakeList
	defer wakes.run()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.expireReservations(&wakes)
	v := g.entries[id]
	if v == nil || v.list == nil {
		return
	}
	v.list.remove(v)
	v.wake = nil
	g.reserve(&wakes)
	g.forget(v)
}

// InUse returns the number of slots taken.
func (g *Gate) InUse() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.taken
}

// Waiting returns the number of integrations in the queue.
func (g *Gate) Waiting() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.waiting.n
}

// entry returns the state of an integration, creating it if necessary.
func (g *Gate) entry(id string) *gateEntry {
	v := g.entries[id]
	if v == nil {
		v = &gateEntry{id: id}
		g.entries[id] = v
	}
	return v
}

// forget drops the state of an integration that is not queued and has no calls in flight.
func (g *Gate) forget(v *gateEntry) {
	if v.inFlight == 0 && v.list == nil {
		delete(g.entries, v.id)
	}
}

// free returns the number of slots that are neither taken nor reserved.
func (g *Gate) free() int { return g.capacity - g.taken - g.reserved.n }

func (g *Gate) mayTake(v *gateEntry) bool {
	return v.inFlight < g.free() && (v.limit <= 0 || v.inFlight < v.limit)
}

// reserve reserves slots for eligible integrations in the queue and wakes them. While a slot is free, only
// integrations with a call in flight are ineligible, so the loop skips at most capacity entries.
func (g *Gate) reserve(wakes *wakeList) {
	for v := g.waiting.first; v != nil && g.free() > 0; {
		next := v.next
		if g.mayTake(v) {
			g.waiting.remove(v)
			g.reserved.push(v)
			v.reservedAt = time.Now()
			wakes.add(v.wake)
			v.wake = nil
		}
		v = next
	}
}

// expireReservations cancels the reservations that were not used in time.
func (g *Gate) expireReservations(wakes *wakeList) {
	if g.reserved.first == nil {
		return
	}
	lapsed := false
	for now := time.Now(); g.reserved.first != nil && now.Sub(g.reserved.first.reservedAt) > reservationTTL; lapsed = true {
		v := g.reserved.first
		g.reserved.remove(v)
		g.forget(v)
	}
	if lapsed {
		g.reserve(wakes)
	}
}

// wakeList collects callbacks to run after the mutex is unlocked.
type wakeList []func()

func (w *wakeList) add(wake func()) {
	if wake != nil {
		*w = append(*w, wake)
	}
}

func (w *wakeList) run() {
	for _, wake := range *w {
		wake()
	}
}

// gateList is a doubly linked list.
type gateList struct {
	first, last *gateEntry
	n           int
}

func (l *gateList) push(v *gateEntry) {
	v.list, v.prev, v.next = l, l.last, nil
	if l.last == nil {
		l.first = v
	} else {
		l.last.next = v
	}
	l.last = v
	l.n++
}

func (l *gateList) remove(v *gateEntry) {
	if v.prev == nil {
		l.first = v.next
	} else {
		v.prev.next = v.next
	}
	if v.next == nil {
		l.last = v.prev
	} else {
		v.next.prev = v.prev
	}
	v.list, v.prev, v.next = nil, nil, nil
	l.n--
}
