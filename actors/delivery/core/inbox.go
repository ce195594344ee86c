package core

import (
	"iter"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
)

// InboxConfig configures an Inbox. All fields are required, except CapacityBytes and Reserve.
type InboxConfig struct {
	ID            uint64 // not 0, and different for every Inbox of the integration
	Capacity      int    // number of deliveries that may be in the lanes
	CapacityBytes int    // offers may exceed Capacity while the lanes' total size is below this
	// ScheduleKey returns the key under which the log lists a delivery's lane if it has scheduled deliveries.
	ScheduleKey func(*event.Delivery) string
	// Quiet returns the end of a delivery's current quiet hours, or the zero time if it may be sent.
	Quiet func(d *event.Delivery, now time.Time) time.Time
	// Reserve reserves room in the queue for an offer that enters its lane, in case it is spilled. If it returns false,
	// the offer is stored instead. The Inbox calls release, unless it is nil, when it knows whether it used the room.
	Reserve func(*event.Delivery) (release func(used bool), ok bool)
}

// InboxInput is an input of an Inbox.
type InboxInput interface{ apply(in *Inbox) }

// Conditions is the input that describes the circumstances of an Inbox. At first all fields are false.
type Conditions struct {
	Lease   bool // the shard's lease is valid, so the Inbox may use the log
	Load    bool // the integration is not paused, so the queue is worth reading
	Accept  bool // offers may enter their lanes without being stored
	Spare   bool // the node has memory to spare for InboxConfig.CapacityBytes
	Closing bool // the shard is being handed over, so everything must be stored
}

func (c Conditions) apply(in *Inbox) { in.when = c }

// Inbox holds the pending deliveries of one integration, and decides what is sent, stored and acknowledged.
type Inbox struct {
	cfg     InboxConfig
	when    Conditions
	standby bool              // see Synced.Standby
	ranks   turns.ByRank[int] // number of pending tasks in memory

	// Offers (receive.go).
	sessions  map[int]*session // by shard
	received  []*Task          // not examined yet
	deferred  []*Task          // examined, and to be stored
	blocked   map[string]bool  // lanes with a deferred task
	volatile  []*Task          // offers that entered their lanes, and are neither stored nor released
	scheduled map[string]bool  // by ScheduleKey; includes all lanes that have scheduled deliveries

	deferredBytes int

	// Lanes (send.go).
	lanes          delivery.Lanes[*Task]
	bytes          int
	count          uint64
	history        history
	asked          uint64   // the newest event that was attempted without a grant
	rewinding      []string // lanes that are waiting to go back
	refused        []*Task  // see Refused
	throttled      time.Time
	restored       map[string]Retry // of deliveries that have not been loaded yet
	retriesUnsaved bool

	// The log (sync.go).
	syncing    *syncState
	finished   []*Task // Ending or Finished, in the order in which they ended
	releasable bool    // a task has finished since the last Sync
	removable  []*Task // Released, and still in the queue
	queue      queueState
	ahead      lookahead
	looks      struct{ wanted, done uint64 }
	sweeps     sweepState

	now     time.Time
	effects []Effect
}

// NewInbox returns an Inbox that knows nothing about the log yet. Its first Sync looks at the log.
func NewInbox(cfg InboxConfig) *Inbox {
	in := &Inbox{cfg: cfg, sessions: map[int]*session{}, blocked: map[string]bool{}, scheduled: map[string]bool{}}
	in.queue.loaded = map[uint64]*Task{}
	in.looks.wanted = 1
	return in
}

// Step applies an input and returns its effects.
func (in *Inbox) Step(input InboxInput, now time.Time) []Effect {
	clear(in.effects)
	in.now, in.effects = now, in.effects[:0]
	input.apply(in)
	in.admit()
	in.startSync()
	in.scheduleSweep()
	return in.effects
}

// Ready reports whether the Inbox has looked at the log.
func (in *Inbox) Ready() bool { return in.looks.done > 0 }

// Drained reports whether the log has all that a successor needs, as far as it has room.
func (in *Inbox) Drained() bool {
	resultsSaved := in.syncing == nil && len(in.finished)+len(in.removable) == 0 && !in.retriesUnsaved
	return resultsSaved && (in.Acknowledged() || in.sweeps.full)
}

// Acknowledged reports whether all offers are acknowledged. A closing Inbox then adds nothing to its queue, so its
// successor may start on standby.
func (in *Inbox) Acknowledged() bool { return len(in.received)+len(in.deferred)+len(in.volatile) == 0 }

// Idle reports whether the integration has no pending deliveries, except scheduled ones.
func (in *Inbox) Idle() bool {
	queueRead := !in.queue.backlog && !in.mustRead()
	return in.Drained() && in.Len() == 0 && queueRead
}

// Len returns the number of deliveries that Tasks yields.
func (in *Inbox) Len() int { return in.lanes.Len() + len(in.received) + len(in.deferred) }

// Rank returns the highest rank of the pending deliveries in memory, or the zero Rank if there are none.
func (in *Inbox) Rank() turns.Rank {
	for r := turns.HighestRank; r >= turns.LowestRank; r-- {
		if *in.ranks.Of(r) > 0 {
			return r
		}
	}
	return 0
}

// RankIn returns the rank of a class's work: heavy if all its pending deliveries in memory are.
func (in *Inbox) RankIn(class priority.Class) turns.Rank {
	light, heavy := turns.RankOf(class, false), turns.RankOf(class, true)
	if *in.ranks.Of(light) == 0 && *in.ranks.Of(heavy) > 0 {
		return heavy
	}
	return light
}

// ReadyClass returns the highest class of the lanes that are ready for Next, or Bulk if there are none.
func (in *Inbox) ReadyClass(now time.Time) priority.Class { return in.lanes.ReadyClass(now) }

// LaneClass returns the highest class of the deliveries in a task's lane.
func (in *Inbox) LaneClass(t *Task) priority.Class { return in.lanes.Class(t.lane) }

// Unrecorded returns the number of deliveries that have left their lanes and whose results are not in the log yet.
func (in *Inbox) Unrecorded() int {
	if in.syncing == nil {
		return len(in.finished)
	}
	return len(in.finished) + len(in.syncing.Results)
}

// Bytes returns the approximate size of the deliveries that are in the lanes or waiting to be stored.
func (in *Inbox) Bytes() int { return in.bytes + in.deferredBytes }

// Unread returns the number of deliveries that are only in the queue.
func (in *Inbox) Unread() uint64 { return in.queue.unread }

// Tasks yields the pending deliveries in memory, in no particular order.
func (in *Inbox) Tasks() iter.Seq[*Task] {
	return func(yield func(*Task) bool) {
		for _, t := range in.lanes.All() {
			if !yield(*t) {
				return
			}
		}
		for _, list := range [][]*Task{in.deferred, in.received} {
			for _, t := range list {
				if !yield(t) {
					return
				}
			}
		}
	}
}

// HasLane reports whether a lane has deliveries in memory.
func (in *Inbox) HasLane(key string) bool { return in.lanes.Has(key) }

// Throttled returns the time before which the vendor accepts no calls.
func (in *Inbox) Throttled() time.Time { return in.throttled }

// OnStandby reports whether the Inbox waits for its predecessor; see Synced.Standby.
func (in *Inbox) OnStandby() bool { return in.standby }

// Place returns what a task waits for in its lane. One in the state Sending waits for nothing there.
func (in *Inbox) Place(t *Task) hold.Delivery {
	if t.state == Sending {
		return hold.Delivery{}
	}
	paused, isHead := in.lanes.PausedUntil(t.lane), false
	for other := range in.lanes.Lane(t.lane) {
		if other == t {
			isHead = true
		} else if !isHead || other.state >= Sending { // a task on trial is attempted from behind the head
			return hold.Delivery{RetryAt: t.Retry.At, Behind: true, BehindUntil: paused}
		}
	}
	return hold.Delivery{RetryAt: t.Retry.At, PausedUntil: paused, Behind: !isHead}
}

// pausedRoom is the extra memory for deliveries in paused lanes, as a multiple of InboxConfig.Capacity. It prevents lanes
// that are waiting for a retry or for the end of quiet hours from crowding out deliveries that can be sent.
const pausedRoom = 15

// load returns the number of deliveries that count against InboxConfig.Capacity.
func (in *Inbox) load() int {
	early := *in.ahead.early.Of(priority.Normal) + *in.ahead.early.Of(priority.Urgent)
	return max(in.lanes.Len()-early-min(in.lanes.Paused(), pausedRoom*in.cfg.Capacity), 0)
}

// crowded reports whether so many results are waiting for the log that the lanes must not be refilled.
func (in *Inbox) crowded() bool { return len(in.finished) > pausedRoom*in.cfg.Capacity }

func (in *Inbox) newTask(d *event.Delivery) *Task { return in.newTaskAs(d, d.Class()) }

func (in *Inbox) newTaskAs(d *event.Delivery, class priority.Class) *Task {
	in.count++
	rank := turns.RankOf(class, d.Heavy)
	*in.ranks.Of(rank)++
	return &Task{Delivery: d, lane: d.Lane(), number: in.count, size: Size(d), rank: rank}
}

// uncount notes that a task is no longer pending in memory.
func (in *Inbox) uncount(t *Task) {
	*in.ranks.Of(t.rank)--
	if t.early {
		*in.ahead.early.Of(t.rank.Class())--
		in.ahead.freed = true
	}
}
