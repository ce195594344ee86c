package delivery

import (
	"cmp"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event/priority"
)

// The default limits on concurrent calls.
const (
	NodeCalls    = 4000 // of a node
	HostCalls    = 100  // concurrent calls to one host (setting delivery.callsPerHost); if exceeded: an integration with a call in flight waits
	OwnedCalls   = 20   // concurrent calls of an integration with an owner (setting limits.maxInFlight); if exceeded: the others wait
	UnownedCalls = 100  // concurrent calls of an integration without an owner (setting limits.maxInFlight); if exceeded: the others wait
)

// slotsPerConnection limits the call slots of a mail account, for each of its connections; if exceeded: the other mails wait. More mails would
// only wait for a connection, where owners do not take turns.
const slotsPerConnection = 3

// firstCallFactor is how many times the free slots a host may hold, if an integration has no call in flight.
const firstCallFactor = 4

// reservationTTL is how long a slot stays reserved for a woken integration before it is offered to the next one.
const reservationTTL = time.Second

// ownerReserve keeps part of an owner's share free for its other integrations. An integration may take a slot only
// while it has fewer calls in flight than ownerReserve times the unused part of the share.
const ownerReserve = 4

// GateConfig configures a Gate.
type GateConfig struct {
	Slots           int // default NodeCalls
	OwnerPercent    int // the share of the slots that one owner may hold, which is at least one slot; default 100
	HostCalls       int // default HostCalls
	MailConnections int // as in SenderConfig
}

// Call describes the call for which an integration wants a slot. Only ID is required.
type Call struct {
	ID      string // of the integration
	Owner   string
	Host    string
	Account string // the mail account whose connections it uses
	Limit   int    // on the integration's calls in flight; 0 means no limit
	Class   priority.Class
	Heavy   bool // it waits for the other calls of its class
}

// Gate divides the node's call slots among owners, and then among each owner's integrations, so that none can
// starve the others. An integration without an owner counts as an owner of its own.
//
// A call cannot be interrupted, so the last quarter of the slots is kept for first calls, whose integrations have no
// call in flight. A first call also passes its host's limit, because many suppliers share a host, until that host leaves only
// a fifth of the slots to the others.
//
// An owner may take a slot only while it holds fewer than there are free slots, and fewer than its share. One integration
// gets about four fifths of that share. A mail account's slots are in proportion to its connections.
//
// An integration that is refused joins its owner's queue. When slots become free, higher classes go first, and then
// calls that are not heavy. None starves, and owners with equal calls take turns. The limits above apply to all. Eligible
// integrations are woken in order, each with a slot reserved for it. A woken integration must call
// TryAcquire, or Leave if it has nothing to send. Otherwise its reservation expires after a second.
//
//	if gate.TryAcquire(call) {
//		// Start the call, and call Release(id) when it finishes.
//	} else {
//		gate.Wait(id, wake) // wake should trigger another TryAcquire
//	}
//
// Gate is safe for concurrent use. It keeps no state for integrations that are not queued and have no calls in
// flight.
type Gate struct {
	capacity     int
	share        int // slots that one owner may hold
	hostCalls    int
	accountSlots int

	mu       sync.Mutex
	taken    int
	queued   int // integrations in the owners' queues
	entries  map[string]*gateEntry
	owners   map[string]*gateOwner
	hosts    slotCounts
	accounts slotCounts
	ranks    turns.Turns
	turns    turns.ByRank[chain[*gateOwner]] // the owners with a queue, in the order in which they are served
	reserved chain[*gateEntry]               // integrations with a reserved slot, oldest reservation first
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

// slotCounts has the slots that are taken or reserved, by name. The empty name has none.
type slotCounts map[string]int

func (c slotCounts) add(name string, slots int) {
	if name == "" {
		return
	}
	c[name] += slots
	if c[name] == 0 {
		delete(c, name)
	}
}

// gateEntry is the gate's state for one integration.
type gateEntry struct {
	id               string
	owner            *gateOwner
	host             string // "" if it is unknown
	account          string // "" unless it sends mail
	inFlight         int
	limit            int        // from the last request; 0 means no limit
	rank             turns.Rank // from the last request
	wake             func()
	reservedAt       time.Time
	link[*gateEntry] // its place in its owner's queue, or among the reservations
}

// NewGate returns a gate. Zero fields of cfg take their defaults.
func NewGate(cfg GateConfig) *Gate {
	capacity := cmp.Or(cfg.Slots, NodeCalls)
	return &Gate{
		capacity:     capacity,
		share:        max(capacity*cmp.Or(cfg.OwnerPercent, 100)/100, 1),
		hostCalls:    cmp.Or(cfg.HostCalls, HostCalls),
		accountSlots: slotsPerConnection * cmp.Or(cfg.MailConnections, defaultMailConnections),
		entries:      make(map[string]*gateEntry),
		owners:       make(map[string]*gateOwner),
		hosts:        make(slotCounts),
		accounts:     make(slotCounts),
	}
}

// TryAcquire tries to take a slot for a call, and reports whether it succeeded. If it is refused, the integration joins the
// queue; see Wait.
func (g *Gate) TryAcquire(c Call) bool {
	rank := turns.RankOf(c.Class, c.Heavy)
	g.lock()
	defer g.unlock()
	v := g.entry(c.Owner, c.ID)
	v.limit = c.Limit
	if v.owner.name != c.Owner { // the integration has a new owner, who takes over its calls
		g.unlist(v)
		g.disown(v)
		g.adopt(v, c.Owner)
		g.reserve()
	}
	reserved := v.list == &g.reserved
	if reserved || v.rank != rank {
		g.unlist(v)
	}
	v.rank = rank
	if v.inFlight == 0 { // nothing is counted toward its previous host and account
		v.host, v.account = c.Host, c.Account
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
	v.inFlight++
	g.taken++
	g.count(v, 1)
	return true
}

// count adds slots that an integration has taken or reserved to the counts of its owner, host and account.
func (g *Gate) count(v *gateEntry, slots int) {
	v.owner.held += slots
	g.hosts.add(v.host, slots)
	g.accounts.add(v.account, slots)
}

// OwnerLimited reports whether the share of the integration's owner keeps it from taking another slot.
func (g *Gate) OwnerLimited(id string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	v := g.entries[id]
	return v != nil && v.list != &g.reserved && !g.withinShare(v.owner, v.inFlight)
}

// HostLimited reports whether the limit on its host's calls keeps the integration from taking another slot.
func (g *Gate) HostLimited(id string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	v := g.entries[id]
	return v != nil && v.list != &g.reserved && g.hostLimited(v)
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
	g.taken--
	g.count(v, -1)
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

// onlyReserveLeft reports whether the free slots are kept for first calls.
func (g *Gate) onlyReserveLeft() bool { return g.free() <= g.capacity/4 }

// hostLimited reports whether an integration's next call would exceed its host's limit. An integration whose own limit is
// higher has that one instead.
func (g *Gate) hostLimited(v *gateEntry) bool {
	return v.inFlight > 0 && g.hosts[v.host] >= max(g.hostCalls, v.limit)
}

// hostHasRoom reports whether an integration's host may have another call in flight.
func (g *Gate) hostHasRoom(v *gateEntry) bool {
	if v.inFlight > 0 {
		return !g.hostLimited(v)
	}
	return g.hosts[v.host] < firstCallFactor*max(g.free(), 1)
}

func (g *Gate) mayTake(v *gateEntry) bool {
	if v.inFlight > 0 && g.onlyReserveLeft() {
		return false
	}
	return v.owner.held < g.free() && g.withinLimits(v)
}

// withinLimits reports whether an integration lacks nothing but free slots.
func (g *Gate) withinLimits(v *gateEntry) bool {
	if !v.withinLimit() || !g.withinShare(v.owner, v.inFlight) {
		return false
	}
	return g.accounts[v.account] < g.accountSlots && g.hostHasRoom(v)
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
