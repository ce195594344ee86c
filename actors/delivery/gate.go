package delivery

import (
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/internal/base/turns"
	"github.com/wedsync/wedsync/actors/priority"
)

// reservationTTL is how long a slot stays reserved for a woken integration before it is offered to the next one.
const reservationTTL = time.Second

// ownerReserve keeps part of an owner's share free for its other integrations. An integration may take a slot only
// while it has fewer calls in flight than ownerReserve times the unused part of the share.
const ownerReserve = 4

// Gate divides the node's call slots among owners, and then among each owner's integrations, so that none can
// starve the others. An integration without an owner counts as an owner of its own.
//
// An owner may take a slot only while it holds fewer than there are free slots. One busy owner therefore gets at
// most half of the slots. With n busy owners, each gets capacity/(n+1), and as many stay free. A call cannot be
// preempted, so NewOwnerGate also sets a fixed share for each owner. One integration gets about four fifths of it.
//
// The integrations of many owners may call the same host. Together they follow the rule for one owner, except that an
// integration's first call may go on until a fifth of the slots is left. Once half of all slots are in use, a further call starts
// only if its host holds fewer than two. A host gets more only by responding; see Heard. Hosts that hang therefore leave room for the others.
//
// The calls through a mail account wait for its few connections, so together they get at most a fifth of the slots that
// the others leave.
//
// An integration that is refused joins its owner's queue. When slots become free, higher classes go first, and then
// calls that are not heavy. None starves, and owners with equal calls take turns. The limits above apply to all. Eligible
// integrations are woken in order, each with a slot reserved for it. A woken integration must call
// TryAcquireFor, or Leave if it has nothing to send. Otherwise its reservation expires after a second.
//
//	if gate.TryAcquireFor(owner, id, limit) {
//		// Start the call, and call Release(id) when it finishes.
//	} else {
//		gate.Wait(id, wake) // wake should trigger another TryAcquireFor
//	}
//
// Gate is safe for concurrent use. It keeps no state for integrations that are not queued and have no calls in
// flight.
type Gate struct {
	mu       sync.Mutex
	capacity int
	share    int // slots that one owner may hold
	taken    int
	queued   int // integrations in the owners' queues
	entries  map[string]*gateEntry
	owners   map[string]*gateOwner
	hosts    map[string]gateHost // those with slots taken or reserved
	accounts map[string]int      // slots taken or reserved, by mail account
	ranks    turns.Turns
	turns    turns.ByRank[chain[*gateOwner]] // the owners with a queue, in the order in which they are served
	reserved chain[*gateEntry]               // integrations with a reserved slot, oldest reservation first
	calling  chain[*gateEntry]               // integrations with calls in flight
	ended    recentCount                     // calls
	wakes    []func()                        // to call once mu is unlocked
}

// gateOwner is the gate's state for one owner.
type gateOwner struct {
	name    string // "" if it stands for one integration without an owner
	entries int
	held    int                             // slots taken or reserved
	waiting turns.ByRank[chain[*gateEntry]] // the queues, longest waiting first
	turn    turns.ByRank[link[*gateOwner]]  // its place in Gate.turns, unless the queue is empty
}

// gateHost is the gate's state for one host.
type gateHost struct {
	inFlight int
	reserved int
	earned   int // the slots that it may hold, however few are free
}

// held returns the slots taken or reserved.
func (h gateHost) held() int { return h.inFlight + h.reserved }

// firstCallFactor is how many times the free slots a host may hold, if an integration has no call in flight.
const firstCallFactor = 4

// startingSlots is how many slots a host may hold before it responds, if half of all slots are in use and an integration already has
// a call in flight. With one, the gate would forget the host after each response.
const startingSlots = 2

// accountFactor is how many slots must be free for each one that a mail account holds.
const accountFactor = 4

// gateEntry is the gate's state for one integration.
type gateEntry struct {
	id               string
	owner            *gateOwner
	host             string // "" if it is unknown
	account          string // "" unless it sends mail
	inFlight         int
	limit            int              // from the last TryAcquireFor; 0 means no limit
	rank             turns.Rank       // from the last request
	progressAt       time.Time        // of its last response, or when it began calling
	calls            link[*gateEntry] // its place in Gate.calling
	wake             func()
	reservedAt       time.Time
	link[*gateEntry] // its place in its owner's queue, or among the reservations
}

// NewOwnerGate returns a gate with the given number of slots, or 100 if capacity is not positive. One owner never holds
// more than percent of the slots. The share is at least one slot.
func NewOwnerGate(capacity, percent int) *Gate {
	if capacity <= 0 {
		capacity = 100
	}
	return &Gate{
		capacity: capacity, share: max(capacity*percent/100, 1),
		entries: make(map[string]*gateEntry), owners: make(map[string]*gateOwner), hosts: make(map[string]gateHost),
		accounts: make(map[string]int),
	}
}

// TryAcquireFor is like TryAcquireAt for an integration whose host is unknown.
func (g *Gate) TryAcquireFor(owner, id string, limit int) bool {
	return g.TryAcquireAt(owner, "", id, limit)
}

// TryAcquireAt is like TryAcquireThrough for an integration without a mail account.
func (g *Gate) TryAcquireAt(owner, host, id string, limit int) bool {
	return g.TryAcquireThrough(owner, host, "", id, limit)
}

// TryAcquireThrough is like TryAcquireAs for a call of the normal class.
func (g *Gate) TryAcquireThrough(owner, host, account, id string, limit int) bool {
	return g.TryAcquireAs(priority.Normal, owner, host, account, id, limit)
}

// TryAcquireAs tries to take a slot for an owner's integration and reports whether it succeeded. The integration
// must have fewer calls in flight than limit (0 means no limit). If it is refused, it joins the queue; see Wait.
func (g *Gate) TryAcquireAs(class priority.Class, owner, host, account, id string, limit int) bool {
	return g.tryAcquire(turns.RankOf(class, false), owner, host, account, id, limit)
}

// TryAcquireHeavy is like TryAcquireAs for a heavy call, which waits for the other calls of its class.
func (g *Gate) TryAcquireHeavy(class priority.Class, owner, host, account, id string, limit int) bool {
	return g.tryAcquire(turns.RankOf(class, true), owner, host, account, id, limit)
}

func (g *Gate) tryAcquire(rank turns.Rank, owner, host, account, id string, limit int) bool {
	g.lock()
	defer g.unlock()
	v := g.entry(owner, id)
	v.limit = limit
	if v.owner.name != owner { // the integration has a new owner, who takes over its calls
		g.unlist(v)
		g.disown(v)
		g.adopt(v, owner)
		g.reserve()
	}
	reserved := v.list == &g.reserved
	if reserved || v.rank != rank {
		g.unlist(v)
	}
	v.rank = rank
	if v.inFlight == 0 { // nothing is counted toward its previous host and account
		v.host, v.account = host, account
	}
	if !g.mayTake(v) {
		if v.list == nil {
			g.enqueue(v)
		}
		if reserved { // its slot is free again
			g.reserve()
		}
		return false
	}
	g.unlist(v)
	v.wake = nil
	if v.inFlight == 0 {
		v.progressAt = time.Now()
		g.calling.push(&v.calls, v)
	}
	v.inFlight++
	v.owner.held++
	g.taken++
	g.countAt(v.host, 1, 0)
	g.countThrough(v.account, 1)
	return true
}

// Heard notes whether the host has responded to a call. Call it before Release. A response lets the host hold one more slot
// than it does now.
func (g *Gate) Heard(id string, responded bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	v := g.entries[id]
	if v == nil || v.inFlight == 0 {
		return
	}
	if responded {
		v.progressAt = time.Now()
		g.ended.add(v.progressAt)
	}
	if v.host != "" {
		h := g.hosts[v.host]
		if h.earned = 0; responded {
			h.earned = h.held() + 1
		}
		g.hosts[v.host] = h
	}
}

func (g *Gate) countAt(host string, calls, reservations int) {
	h := g.hosts[host]
	h.inFlight += calls
	h.reserved += reservations
	if h.held() == 0 || host == "" {
		delete(g.hosts, host)
	} else {
		g.hosts[host] = h
	}
}

func (g *Gate) countThrough(account string, slots int) {
	if account == "" {
		return
	}
	if g.accounts[account] += slots; g.accounts[account] == 0 {
		delete(g.accounts, account)
	}
}

// OwnerLimited reports whether the share of the integration's owner keeps it from taking another slot.
func (g *Gate) OwnerLimited(id string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	v := g.entries[id]
	return v != nil && v.list != &g.reserved && !g.withinShare(v.owner, v.inFlight)
}

// Release returns a slot that the integration acquired. It does nothing if the integration has none.
func (g *Gate) Release(id string) {
	g.lock()
	defer g.unlock()
	v := g.entries[id]
	if v == nil || v.inFlight == 0 {
		return
	}
	v.inFlight--
	if v.inFlight == 0 {
		v.calls.leave()
	}
	v.owner.held--
	g.taken--
	g.countAt(v.host, -1, 0)
	g.countThrough(v.account, -1)
	g.reserve()
	g.forget(v)
}

// Wait arranges for wake to be called once, when the integration should try again. If a slot is already reserved
// for it, wake is called immediately. Otherwise it runs during a later call to the gate, on that caller's
// goroutine. wake must not block, and the caller must not hold a lock that wake takes. A second Wait replaces
// the first.
func (g *Gate) Wait(id string, wake func()) {
	g.lock()
	defer g.unlock()
	v := g.entry("", id)
	if v.list == &g.reserved {
		g.wakes = append(g.wakes, wake)
		return
	}
	v.wake = wake
	if v.list == nil {
		g.enqueue(v)
		g.reserve()
	}
}

// Leave removes the integration from the queue and cancels its reservation, if it has one. Slots that it has
// acquired are not released. Call Leave when the integration stops or has nothing to send. It is safe to call at
// any time.
func (g *Gate) Leave(id string) {
	g.lock()
	defer g.unlock()
	v := g.entries[id]
	if v == nil || v.list == nil {
		return
	}
	g.unlist(v)
	v.wake = nil
	g.reserve()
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
	return g.queued
}

// entry returns the state of an integration. If there is none, it creates it under the given owner.
func (g *Gate) entry(owner, id string) *gateEntry {
	v := g.entries[id]
	if v == nil {
		v = &gateEntry{id: id}
		g.entries[id] = v
		g.adopt(v, owner)
	}
	return v
}

// forget drops the state of an integration that is not queued and has no calls in flight.
func (g *Gate) forget(v *gateEntry) {
	if v.inFlight == 0 && v.list == nil {
		delete(g.entries, v.id)
		g.disown(v)
	}
}

// adopt counts an integration and its calls toward an owner.
func (g *Gate) adopt(v *gateEntry, owner string) {
	if v.owner = g.owners[owner]; v.owner == nil {
		v.owner = &gateOwner{name: owner}
		if owner != "" {
			g.owners[owner] = v.owner
		}
	}
	v.owner.entries++
	v.owner.held += v.inFlight
}

// disown undoes adopt. The integration must not be in a list.
func (g *Gate) disown(v *gateEntry) {
	v.owner.held -= v.inFlight
	if v.owner.entries--; v.owner.entries == 0 {
		delete(g.owners, v.owner.name)
	}
}

// free returns the number of slots that are neither taken nor reserved.
func (g *Gate) free() int { return g.capacity - g.taken - g.reserved.n }

// withinShare reports whether an owner's share has room for an integration with the given calls in flight.
func (g *Gate) withinShare(o *gateOwner, inFlight int) bool {
	return o.name == "" || inFlight < ownerReserve*(g.share-o.held)
}

// hostHasRoom reports whether an integration's host may have another call in flight.
func (g *Gate) hostHasRoom(v *gateEntry) bool {
	h, room := g.hosts[v.host], g.free()
	switch {
	case v.inFlight == 0:
		room *= firstCallFactor
	case room <= g.capacity/2:
		room = min(room, startingSlots)
	}
	return h.held() < max(room, h.earned)
}

func (g *Gate) mayTake(v *gateEntry) bool {
	if accountFactor*g.accounts[v.account] >= g.free() {
		return false
	}
	slotAvailable := v.owner.held < g.free() && g.hostHasRoom(v) && g.withinShare(v.owner, v.inFlight)
	return slotAvailable && v.withinLimit()
}

func (v *gateEntry) withinLimit() bool { return v.limit <= 0 || v.inFlight < v.limit }

// lock locks the gate, and cancels the reservations that were not used in time.
func (g *Gate) lock() {
	g.mu.Lock()
	lapsed := false
	for ; g.reserved.n > 0 && time.Since(g.reserved.first.value.reservedAt) > reservationTTL; lapsed = true {
		v := g.reserved.first.value
		g.unlist(v)
		g.forget(v)
	}
	if lapsed {
		g.reserve()
	}
}

// unlock unlocks the gate, and then wakes the integrations that have got a reservation.
func (g *Gate) unlock() {
	wakes := g.wakes
	g.wakes = nil
	g.mu.Unlock()
	for _, wake := range wakes {
		if wake != nil {
			wake()
		}
	}
}
