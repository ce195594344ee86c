package core

import (
	"hash/crc32"
	"slices"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
)

// An Inbox reads its queue in order, as its lanes make room. So that a long queue does not delay a higher rank, the Inbox also
// scans the unread entries, and remembers their channels and ranks. It fetches an entry early if a lower rank is in its way.
// The earlier entries of its channel come first and take its class, so each lane keeps its order. Whole channels move, because
// the lane of one of a mail's recipients blocks the lane of the whole mail.

const (
	// maxSighted is the number of unread entries that an Inbox remembers, at 16 bytes each.
	maxSighted = 100_000
	// earlyChannels is how many channels the room for early entries is divided among, so that one backlog cannot fill it.
	earlyChannels = 4
)

// Sighting describes an entry of the queue.
type Sighting struct {
	position uint64
	channel  uint32 // channels with the same hash move together
	class    priority.Class
	heavy    bool
}

// Sight returns the Sighting of an entry.
func Sight(position uint64, d *event.Delivery) Sighting {
	return Sighting{position: position, channel: channelHash(d), class: d.Class(), heavy: d.Heavy}
}

func channelHash(d *event.Delivery) uint32 { return crc32.ChecksumIEEE([]byte(d.Channel)) }

// Scan is the result of scanning a part of the queue.
type Scan struct {
	Entries []Sighting
	More    bool // there may be further entries
}

// lookahead is what the Inbox knows about the unread part of its queue.
type lookahead struct {
	sighted []Sighting // all entries up to cursor that have not been loaded, in order
	cursor  uint64
	stale   bool // there may be entries after cursor
	resting bool // a scan has reached the end since the last sweep
	freed   bool // an early task has finished since the last sweep
	changed bool // other entries may be due now

	early turns.ByClass[int] // pending tasks that were fetched early; each class has InboxConfig.Capacity of its own
}

func (a *lookahead) needsSweep() bool { return a.resting || a.freed }

func (a *lookahead) sweep() {
	a.changed = a.changed || a.freed
	a.resting, a.freed = false, false
}

// mustScan reports whether the queue may have unknown entries that the next read does not reach.
func (in *Inbox) mustScan() bool {
	a := &in.ahead
	if !a.stale || a.resting || len(a.sighted) >= maxSighted {
		return false
	}
	return in.mayLoad() && in.queue.unread > uint64(max(in.room(), 0))
}

// pickEarly returns the entries to fetch now, each with the class that it takes.
func (in *Inbox) pickEarly() (picked []Sighting) {
	a := &in.ahead
	if !a.changed || !in.mayLoad() {
		return nil
	}
	a.changed = false
	last := in.lastHindered()
	if len(last) == 0 {
		return nil
	}
	type share struct {
		channel uint32
		class   priority.Class
	}
	shares, early := map[share]int{}, a.early
	for t := range in.Tasks() {
		if t.early {
			shares[share{channelHash(t.Delivery), t.rank.Class()}]++
		}
	}
	for _, e := range a.sighted {
		upTo := last[e.channel]
		switch {
		case e.position <= *upTo.Of(priority.Urgent):
			e.class = priority.Urgent
		case e.position <= *upTo.Of(priority.Normal):
			e.class = max(e.class, priority.Normal)
		default:
			continue
		}
		own := share{e.channel, e.class}
		if *early.Of(e.class) >= in.cfg.Capacity || earlyChannels*shares[own] >= in.cfg.Capacity {
			delete(last, e.channel) // its later entries must not pass this one
			continue
		}
		*early.Of(e.class)++
		shares[own]++
		picked = append(picked, e)
	}
	return picked
}

// lastHindered returns, by channel and class, the position of the last unread entry that waits for a lower rank. An entry
// counts as heavy if an earlier one of its channel is, because being light does not move a backlog.
func (in *Inbox) lastHindered() map[uint32]turns.ByClass[uint64] {
	lowest := turns.LowestRank
	for below := 0; lowest < turns.HighestRank; lowest++ {
		below += *in.ranks.Of(lowest)
		if below > in.cfg.Capacity/2 { // fewer tasks do not keep the queue from being read
			break
		}
	}
	last, heavy := map[uint32]turns.ByClass[uint64]{}, map[uint32]bool{}
	for _, e := range in.ahead.sighted {
		if e.heavy {
			heavy[e.channel] = true
		}
		rank := turns.RankOf(e.class, heavy[e.channel])
		lowest = min(lowest, rank)
		if rank > lowest {
			upTo := last[e.channel]
			*upTo.Of(e.class) = e.position
			last[e.channel] = upTo
		}
	}
	return last
}

// fetched adds the entries that were picked to their lanes. One that is missing has been erased.
func (in *Inbox) fetched(picked []Sighting, found []*event.Delivery) {
	if len(picked) == 0 {
		return
	}
	a, done := &in.ahead, map[uint64]bool{}
	for i, e := range picked {
		done[e.position] = true
		if found[i] == nil {
			a.changed = true
			continue
		}
		t := in.newTaskAs(found[i], e.class)
		t.position, t.early = e.position, true
		in.queue.loaded[e.position] = t
		in.queue.unread -= min(in.queue.unread, 1)
		*a.early.Of(e.class)++
		in.enter(t)
	}
	a.sighted = slices.DeleteFunc(a.sighted, func(e Sighting) bool { return done[e.position] })
}

// scanned remembers the entries of a scan.
func (in *Inbox) scanned(scan Scan) {
	a := &in.ahead
	for _, e := range scan.Entries {
		a.cursor = e.position
		if in.queue.loaded[e.position] == nil {
			a.sighted = append(a.sighted, e)
			a.changed = a.changed || e.class > priority.Bulk
		}
	}
	a.stale, a.resting = scan.More, !scan.More
}

// catchUp forgets the entries that have been read in order.
func (a *lookahead) catchUp(q *queueState) {
	a.cursor = max(a.cursor, q.cursor)
	for len(a.sighted) > 0 && a.sighted[0].position <= q.cursor {
		a.sighted = a.sighted[1:]
	}
	if !q.backlog {
		a.sighted, a.cursor = nil, q.cursor
	}
}
