package actors

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/quota"
	"github.com/wedsync/wedsync/cluster/journal"
)

const (
	// directFor is how long a delivery may be in memory only. After a crash, events whose deliveries were are routed again.
	directFor = time.Second
	// maxDirect bounds how many are in memory only, on a node.
	maxDirect = 8192
)

// directs are the deliveries that are made without the work queue. A channel's actor hands them to the integration's actor
// in memory, and their event stays open in the log until they have ended. That is done only while nothing waits for the
// integration. What has not ended within a second is put into the work queue after all.
//
// The order of a lane holds, since
//   - the integration's door is shut while anything waits that is not in memory;
//   - a channel that has used the work queue uses the door again only when all of that has come from there;
//   - and it uses the work queue only when what went through the door before has ended, or is in the work queue.
type directs struct {
	sys     *System
	writing chan struct{} // holds one while some are put into the work queue, so that they come there in order

	mu          sync.Mutex
	doors       map[string]*door // the open ones, by integration
	count       int
	first, last *direct            // in memory only, by age
	queued      map[string]*direct // put into the work queue, and not come from there, by delivery id
	some        atomic.Bool        // queued is not empty
	away
}

// direct is such a delivery. directs.mu guards what follows event.
type direct struct {
	delivery *event.Delivery
	event    *openEvent
	at       *door   // nil: the integration's actor is on another node
	node     string  // that node
	follows  *direct // the one before it in its lane, which that node had not ended
	number   uint64  // of those that came through the door
	since    time.Time

	before, after *direct
	settled       bool              // its event need not wait for it any more
	done          chan struct{}     // closed then, where somebody waits
	position      uint64            // in the work queue, or somewhat later; 0: it is not there, as far as is known
	refused       bool              // by the integration's actor: it is made when it comes from the work queue
	over          bool              // it has ended
	left          bool              // given up, since its shard has moved: nothing may follow it here
	work          *journal.Work     // as it came from the work queue
	reserved      quota.Reservation // in its owner's share of the work queue, until it is settled
}

// openEvent is an event that is being routed. It is acknowledged when it is routed and its direct deliveries are settled.
type openEvent struct {
	*journal.RoutedEvent
	from    string // the node that routes it, and is told what became of the delivery; "": this one
	own     *ownership
	handed  []string // ids of its direct deliveries; the channel's actor's alone
	waiting int      // how many of them are not settled, and one while it is being routed; directs.mu guards it
}

func newDirects(sys *System) *directs {
	return &directs{sys: sys, writing: make(chan struct{}, 1), doors: map[string]*door{}, queued: map[string]*direct{}, away: newAway()}
}

// enter hands a delivery to its integration's actor, and returns nil where it must go through the work queue: something may
// wait there that goes first, at the latest at the position behind. before is the one before it in its lane, unless that went
// through the work queue.
func (l *directs) enter(d *event.Delivery, of *openEvent, behind uint64, before *direct) *direct {
	one := l.admit(d, of, behind, before)
	if one != nil && one.at != nil {
		l.sys.root.Send(one.at.pid, one)
	}
	return one
}

func (l *directs) admit(d *event.Delivery, of *openEvent, behind uint64, before *direct) *direct {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.count >= maxDirect || before != nil && before.left {
		return nil
	}
	at := l.doors[d.Integration]
	if before != nil && before.settled && (at == nil || before.at != at) {
		behind = max(behind, before.position)
	}
	switch {
	case at == nil:
		return l.handAway(d, of, behind, before)
	case before != nil && before.at != at && !before.settled:
		return nil
	case at.refused > 0 || !at.own.valid() || !at.own.caughtUp(max(behind, at.behind)):
		return nil
	}
	at.entered++
	one := l.add(&direct{delivery: d, event: of, at: at, number: at.entered})
	if of.from != "" {
		l.came(d.ID, one)
	}
	return one
}

// add has a delivery be in memory only. l.mu is held.
func (l *directs) add(d *direct) *direct {
	d.since, d.before = time.Now(), l.last
	if l.last == nil {
		l.first = d
	} else {
		l.last.after = d
	}
	l.last = d
	l.count++
	d.event.waiting++
	d.event.handed = append(d.event.handed, d.delivery.ID)
	return d
}

// open is how many deliveries are in memory only.
func (l *directs) open() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.count
}

// settle has the event wait for the delivery no more. l.mu is held.
func (l *directs) settle(d *direct) {
	if d.settled {
		return
	}
	l.drop(d)
	if d.event.from != "" {
		l.report(d.event.from, report{Delivery: d.delivery.ID, Queued: d.position})
		return
	}
	l.leave(d.event, d.delivery.ID)
	if d.at == nil {
		d.delivery, d.event, d.follows = nil, nil, nil // its channel keeps d for long
	}
}

// drop takes a delivery off the list of those that are in memory only. l.mu is held.
func (l *directs) drop(d *direct) {
	d.settled = true
	d.releaseShare()
	switch {
	case d.at == nil:
		delete(l.made, d.delivery.ID)
	case d.refused:
		d.at.refused--
		d.at.behind = max(d.at.behind, d.position)
	}
	if d.before == nil {
		l.first = d.after
	} else {
		d.before.after = d.after
	}
	if d.after == nil {
		l.last = d.before
	} else {
		d.after.before = d.before
	}
	d.before, d.after = nil, nil
	l.count--
	if d.done != nil {
		close(d.done)
	}
}

// leave takes one off what an event waits for: a delivery, or its routing. l.mu is held.
func (l *directs) leave(of *openEvent, delivery string) {
	of.waiting--
	switch {
	case of.waiting == 0:
		of.Ack()
	case delivery != "":
		of.Settle(delivery)
	}
}

// routed notes that an event is routed, and which of its deliveries are in the work queue.
func (l *directs) routed(of *openEvent, enqueued []*event.Delivery) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if of.waiting > 1 {
		for _, d := range enqueued {
			of.Settle(d.ID)
		}
	}
	l.leave(of, "")
}

// end notes that a delivery has ended, which is recorded.
func (l *directs) end(d *direct) error {
	l.mu.Lock()
	d.over = true
	l.settle(d)
	work := d.work
	if d.delivery != nil && l.queued[d.delivery.ID] != d {
		d.delivery, d.event = nil, nil // its channel keeps d for long
	}
	l.mu.Unlock()
	if work == nil {
		return nil // if it comes from the work queue yet, claim takes it out there
	}
	return work.Ack()
}

// refuse notes that the integration's actor does not take a delivery, since something waits that goes first. If the delivery
// has come from the work queue meanwhile, it returns that.
func (l *directs) refuse(d *direct) *journal.Work {
	l.mu.Lock()
	defer l.mu.Unlock()
	if d.at.refusal == 0 {
		d.at.refusal = d.number
	}
	if d.work == nil {
		l.turnAway(d)
	}
	return d.work
}

// turnAway has a delivery made when it comes from the work queue. l.mu is held.
func (l *directs) turnAway(d *direct) {
	switch {
	case d.refused:
		return
	case d.settled:
		d.at.behind = max(d.at.behind, d.position)
	default:
		d.at.refused++
	}
	d.refused = true
}

// claim takes a delivery that comes from the work queue and is in memory already, or has ended. One that the integration's actor
// will refuse goes the way of those before it that were refused, lest it pass them.
func (l *directs) claim(o *ownership, w *journal.Work) bool {
	alone := l.sys.cfg.Journal.Alone()
	if w.Delivery.Replay > 0 || alone && !l.some.Load() {
		return false
	}
	l.mu.Lock()
	d := l.queued[w.Delivery.ID]
	if !alone {
		d = cmp.Or(d, l.came(w.Delivery.ID, nil))
	}
	if d == nil || d.at.own != o {
		l.mu.Unlock()
		return false
	}
	l.forget(w.Delivery.ID)
	if d.at.refusal > 0 && d.number > d.at.refusal {
		l.turnAway(d)
	}
	if d.refused {
		l.mu.Unlock()
		return false
	}
	d.work = w
	over := d.over
	l.mu.Unlock()
	if over {
		_ = w.Ack() // unacknowledged, it comes again
	}
	return true
}

// forget drops a delivery that was put into the work queue. l.mu is held.
func (l *directs) forget(id string) {
	delete(l.queued, id)
	l.some.Store(len(l.queued) > 0)
}
