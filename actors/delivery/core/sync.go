package core

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Sync is the effect by which an Inbox uses the log. Its steps must be done in the order of the fields. Each step must
// be retried until it succeeds, except that Store may stop when the log is full. Then the Inbox must get a Synced.
type Sync struct {
	// Results are recorded.
	Results []Result
	// Remove lists positions of queue entries, by lane. The entries of a lane must be removed in order. All entries
	// below RemoveBelow may be removed first, in one atomic step.
	Remove      [][]uint64
	RemoveBelow uint64
	// Durable asks for all removals from the queue so far, by any Inbox, to be synced to disk.
	Durable bool
	// Retries, unless it is nil, replaces the saved retry state.
	Retries *Retries
	// Look asks for the lanes that have scheduled deliveries.
	Look bool
	// Store lists deliveries to write. If one is not written, no later one of its lane may be written.
	Store []Write
	// Fetch asks for the entries at these positions.
	Fetch []uint64
	// Read asks for the length of the queue, and for up to Limit entries after the position After.
	Read  bool
	After uint64
	Limit int
	// Scan asks for the sightings of some entries after the position ScanAfter.
	Scan      bool
	ScanAfter uint64
}

// Write is a delivery to store.
type Write struct {
	Delivery *event.Delivery
	Number   uint64 // unique within the Inbox, so that a retry of the write can be recognized
	Spill    bool   // the delivery stays in its lane, so it must not be refused or scheduled
	LineUp   bool   // it must be scheduled if it is not due, or if its lane has scheduled deliveries
}

// Placement is the result of a Write.
type Placement struct {
	Done      bool   // the delivery is stored, or was finished instead
	Position  uint64 // in the queue; 0 if the delivery is scheduled or finished
	Scheduled bool
}

// Entry is a delivery in the queue.
type Entry struct {
	Position uint64
	Delivery *event.Delivery
}

// Page is the result of reading the queue.
type Page struct {
	Entries []Entry
	Cursor  uint64 // the position after which the next page starts
	More    bool   // there may be further entries
	Total   uint64 // number of entries in the whole queue
}

// The inputs that report on the log.
type (
	// Synced is the result of a Sync.
	Synced struct {
		Scheduled []string          // keys of the lanes that have scheduled deliveries
		Stored    []Placement       // for each Write
		Fetched   []*event.Delivery // for each position; nil if the entry is gone
		Page      Page
		Scan      Scan
		// Standby may be set in the first Synced. It means that the previous Inbox is still finishing its calls. This
		// Inbox then only adds to the queue, until it gets a Restore.
		Standby bool
	}
	// Queued reports that the queue has got an entry at the given position, from any writer.
	Queued struct{ Position uint64 }
	// Sweep is due SweepEvery after a ScheduleSweep.
	Sweep struct {
		Behind     bool // the lanes are waiting for the log or for weddings, and not for the vendor or a call slot
		AwaitsSlot bool // the integration has no call in flight, and is in the queue for a call slot
		SlotsFull  bool // it waits because the node has no free slot, and not for an owner's or an account's limit
	}
)

// ScheduleSweep is the effect that asks for a Sweep.
type ScheduleSweep struct{}

// CancelSweep is the effect that withdraws a ScheduleSweep. The Sweep does no harm if it comes anyway.
type CancelSweep struct{}

const (
	// SweepEvery is the interval at which an Inbox spills slow deliveries, removes the queue entries that finished out
	// of turn, and retries writing to a full log.
	SweepEvery = 100 * time.Millisecond
	// spillAfter is the number of sweeps for which a delivery may keep its event open while its vendor does not respond.
	spillAfter = 10
	// spillLatest applies to all other waits. Storing a delivery and reading it back costs more than sending it.
	spillLatest = 100
	// paceFor is the number of sweeps for which heavy deliveries slow routing down while they wait for one of the node's slots.
	// After a longer wait the slots are stuck rather than busy, and a vendor's outage must not hold up publishers.
	paceFor = 20
	// storeBatch is the number of deliveries that one Sync stores at most.
	storeBatch = 256
)

// queueState is what the Inbox knows about its queue.
type queueState struct {
	loaded  map[uint64]*Task // by position, the entries that are in memory
	cursor  uint64           // all entries up to this position have been read
	backlog bool             // there are entries after the cursor
	unread  uint64
	noticed uint64 // the highest position that Queued reported
	known   uint64 // backlog takes all entries up to this position into account
	durable bool   // all removals are on disk
}

type sweepState struct {
	scheduled bool
	finished  int    // tasks that have finished since the last sweep
	slotsFull int    // consecutive sweeps with Sweep.SlotsFull
	spillTo   uint64 // tasks up to this number must be stored
	remove    bool   // all removable entries must be removed
	full      bool   // the log refused the last Store
	saved     bool   // the retry state has been saved since the last sweep
}

// syncState is what the Inbox needs to know about the Sync in progress.
type syncState struct {
	Sync
	look, noticed uint64
	recorded      []*Task
	removed       []*Task
	stored        []*Task
	picked        []Sighting // for Fetch
	spills        int        // number of leading stored tasks that are in their lanes
}

func (m Queued) apply(in *Inbox) { in.queue.noticed = max(in.queue.noticed, m.Position) }

func (in *Inbox) mustRead() bool {
	return in.looks.wanted > in.looks.done || in.queue.noticed > in.queue.known
}

func (in *Inbox) scheduleSweep() {
	s := &in.sweeps
	hasTasks := len(in.volatile)+len(in.deferred)+len(in.removable) > 0
	followsWrite := s.full || s.saved
	needed := hasTasks || followsWrite || in.ahead.needsSweep()
	switch {
	case needed && !s.scheduled:
		in.effects = append(in.effects, ScheduleSweep{})
	case !needed && s.scheduled:
		in.effects = append(in.effects, CancelSweep{})
	}
	s.scheduled = needed
}

func (m Sweep) apply(in *Inbox) {
	s := &in.sweeps
	s.slotsFull++
	if !m.SlotsFull {
		s.slotsFull = 0
	}
	paces := m.SlotsFull && s.slotsFull <= paceFor && in.Rank().Heavy()
	behind := (m.Behind || paces) && in.when.Accept // a faster node would not send them either
	if !behind {
		in.take(in.volatile)
	}
	fillsBatch := !behind && in.when.Spare && len(in.deferred) < storeBatch // small batches cost far more
	if s.full || fillsBatch {
		in.take(in.deferred)
	}
	s.scheduled, s.full, s.saved, s.remove = false, false, false, len(in.removable) > 0
	pace := s.finished
	if m.AwaitsSlot {
		pace = max(pace, 1)
	}
	moving := in.when.Spare && len(in.volatile) <= pace*spillLatest // a longer line would be spilled anyway
	s.finished = 0
	for _, t := range in.volatile {
		t.sweeps++
		switch {
		case moving, t.state >= Finished:
			t.stalled = 0
		case !behind:
			t.stalled++
		}
		if t.stalled >= spillAfter || t.sweeps >= spillLatest {
			s.spillTo = max(s.spillTo, t.number)
		}
	}
	in.ahead.sweep()
}

// mayLoad reports whether queue entries may enter the lanes.
func (in *Inbox) mayLoad() bool {
	running := in.when.Load && !in.when.Closing && !in.standby
	return running && !in.crowded()
}

// room returns the number of queue entries that the lanes can take. It is 0 until a read is worthwhile.
func (in *Inbox) room() int {
	load := in.load()
	if in.mayLoad() && load <= in.cfg.Capacity/2 {
		return in.cfg.Capacity - load
	}
	return 0
}

func (in *Inbox) mustSpill(t *Task) bool {
	return t.number <= in.sweeps.spillTo || in.when.Closing || in.blocked[t.lane]
}

// startSync starts a Sync if none is in progress and there is anything to do.
func (in *Inbox) startSync() {
	if in.syncing != nil || !in.when.Lease {
		return
	}
	mustSpill := len(in.volatile) > 0 && in.mustSpill(in.volatile[0])
	store := !in.sweeps.full && (len(in.deferred) > 0 || mustSpill)
	remove := len(in.removable) > 0 && (in.sweeps.remove || in.when.Closing)
	read := in.mustRead() || in.queue.backlog && in.room() > 0
	saveDue := !in.sweeps.saved || in.when.Closing
	save := in.retriesUnsaved && in.Ready() && saveDue
	write := store || remove || save
	scan, picked := in.mustScan(), in.pickEarly()
	reads := read || scan || len(picked) > 0
	if !write && !reads && !in.releasable {
		return
	}
	s := &syncState{look: in.looks.wanted, noticed: in.queue.noticed, picked: picked}
	s.Scan, s.ScanAfter = scan, in.ahead.cursor
	for _, e := range picked {
		s.Fetch = append(s.Fetch, e.position)
	}
	s.Look = in.looks.wanted > in.looks.done
	in.pickFinished(s)
	// Released entries must be gone for good before a finished offer is acknowledged, or a crash would repeat them
	// without it. They must also be gone before a lane goes back, which happens only after a look.
	forGood := s.Look || slices.ContainsFunc(s.recorded, func(t *Task) bool { return t.volatile })
	in.pickRemovable(s, remove || forGood)
	if in.queue.durable = in.queue.durable && len(s.removed) == 0; forGood && !in.queue.durable {
		s.Durable, in.queue.durable = true, true
	}
	if save {
		s.Retries, in.retriesUnsaved, in.sweeps.saved = in.retries(), false, true
	}
	if store {
		in.pickStored(s)
	}
	if s.Read = read || len(s.Store) > 0; s.Read {
		s.After, s.Limit = in.queue.cursor, in.room()
		if !in.queue.backlog { // find the end of the queue, even if the lanes have no room
			s.Limit += 1 + s.spills
		}
	}
	in.syncing, in.effects = s, append(in.effects, s.Sync)
}

// pickFinished takes the finished tasks, except those at or behind a task of their lane whose dead letter or wedding is
// not stored.
func (in *Inbox) pickFinished(s *syncState) {
	in.releasable = false
	waits := map[string]bool{}
	in.finished = slices.DeleteFunc(in.finished, func(t *Task) bool {
		if t.state == Ending || t.unsaved || waits[t.lane] {
			waits[t.lane] = true
			return false
		}
		t.state = Released
		s.recorded = append(s.recorded, t)
		if t.result.Record != nil {
			s.Results = append(s.Results, t.result)
		}
		if t.position != 0 {
			in.removable = append(in.removable, t)
		}
		return true
	})
}

// pickRemovable takes the released queue entries that one purge can remove, or all of them.
func (in *Inbox) pickRemovable(s *syncState, all bool) {
	if len(in.removable) == 0 {
		return
	}
	in.sweeps.remove = false
	below := in.queue.cursor + 1
	for position, t := range in.queue.loaded {
		if t.state != Released {
			below = min(below, position)
		}
	}
	s.RemoveBelow = below
	index, waits := map[string]int{}, map[string]bool{}
	in.removable = slices.DeleteFunc(in.removable, func(t *Task) bool {
		if !all && (t.position >= below || waits[t.lane]) {
			waits[t.lane], s.RemoveBelow = true, min(s.RemoveBelow, t.position)
			return false
		}
		at, ok := index[t.lane]
		if !ok {
			at, index[t.lane], s.Remove = len(s.Remove), len(s.Remove), append(s.Remove, nil)
		}
		s.Remove[at], s.removed = append(s.Remove[at], t.position), append(s.removed, t)
		return true
	})
}

// pickStored takes the tasks to store. Those in the lanes come first, so that the queue keeps the order of each lane.
func (in *Inbox) pickStored(s *syncState) {
	add := func(t *Task, w Write) {
		if len(s.Store) < storeBatch {
			in.decline(t)
			w.Delivery, w.Number = t.Delivery, t.number
			s.Store, s.stored = append(s.Store, w), append(s.stored, t)
		}
	}
	for _, t := range in.volatile {
		if t.state != Released && in.mustSpill(t) {
			add(t, Write{Spill: true})
		}
	}
	s.spills = len(s.Store)
	for _, t := range in.deferred[:min(len(in.deferred), storeBatch)] {
		if !t.session.replaced {
			add(t, Write{LineUp: in.mustLineUp(t)})
		}
	}
}

func (m Synced) apply(in *Inbox) {
	s, q := in.syncing, &in.queue
	in.syncing = nil
	if m.Standby {
		in.standby = true
		m.Page = Page{More: true, Total: m.Page.Total} // the previous Inbox may yet remove the entries
	}
	for _, t := range s.removed {
		delete(q.loaded, t.position)
	}
	if s.Look {
		in.looks.done = s.look
		clear(in.scheduled)
		for _, key := range m.Scheduled {
			in.scheduled[key] = true
		}
	}
	in.acknowledge(append(s.recorded, in.placed(s, m.Stored)...))
	in.fetched(s.picked, m.Fetched)
	if s.Read {
		in.read(s, m.Page)
	}
	if s.Scan {
		in.scanned(m.Scan)
	}
	in.ahead.catchUp(q)
	in.reconsider()
	in.resumeRewinding()
}

// placed applies the results of a Store, and returns the tasks that no longer depend on their events.
func (in *Inbox) placed(s *syncState, results []Placement) (done []*Task) {
	for i, p := range results {
		t, w := s.stored[i], s.Store[i]
		if !p.Done {
			in.sweeps.full = true
			continue
		}
		done = append(done, t)
		s.noticed = max(s.noticed, p.Position)
		switch {
		case !w.Spill:
			t.state = Stored
			in.uncount(t)
		case p.Position != 0:
			t.position, in.queue.loaded[p.Position] = p.Position, t
		}
		switch {
		case p.Scheduled:
			in.scheduled[in.cfg.ScheduleKey(w.Delivery)] = true
		case w.LineUp && p.Position != 0: // the lane has no scheduled deliveries any more
			delete(in.scheduled, in.cfg.ScheduleKey(w.Delivery))
		}
	}
	return done
}

// read adds a page of the queue to the lanes.
func (in *Inbox) read(s *syncState, page Page) {
	q := &in.queue
	in.ahead.stale = in.ahead.stale || s.Look || s.noticed > q.known
	q.known = max(q.known, s.noticed)
	for _, e := range page.Entries {
		if q.loaded[e.Position] == nil { // otherwise it was spilled or fetched early
			t := in.newTask(e.Delivery)
			t.position, q.loaded[e.Position] = e.Position, t
			in.enter(t)
		}
	}
	if s.Limit > 0 {
		q.cursor, q.backlog, q.known = page.Cursor, page.More, max(q.known, page.Cursor)
	}
	if q.unread = 0; q.backlog {
		q.unread = page.Total - min(page.Total, uint64(len(q.loaded)))
	}
}
