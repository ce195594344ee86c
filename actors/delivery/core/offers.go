package core

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/backoff"
)

const (
	// pingAfter is how long a link with unacknowledged deliveries may be silent before Offers asks for a reply.
	pingAfter = 500 * time.Millisecond
	// firstPing replaces pingAfter while the integration's shard has no leaseholder. It doubles up to absentPing.
	firstPing  = 10 * time.Millisecond
	absentPing = 100 * time.Millisecond
	// offerBytes is the size at which an offer is split.
	offerBytes = 256 << 10
	// idleLinks is the number of idle links at which Offers forgets them.
	idleLinks = 4096
)

// OffersInput is an input of a shard's Offers.
type OffersInput interface{ applyTo(o *Offers) }

// The inputs of a shard's Offers, besides Reply.
type (
	// Route adds deliveries of an event. The events of a channel must be added in order. If More is set, another
	// Route for the same event follows.
	Route struct {
		Seq        uint64
		Deliveries []*event.Delivery
		Granted    []string // the IDs of those with a grant
		More       bool
	}
	// Absent reports that no Inbox was listening for an offer.
	Absent struct{ Link Link }
	// Tick is due at the time that Offers.Wake returns.
	Tick struct{}
	// Close makes Offers ask for its remaining acknowledgements, and abandon the links that have no Inbox.
	Close struct{}
)

// The effects of a shard's Offers, besides Offer and Taken.
type (
	// Settle marks a delivery of an open event, so that it is not offered again after a takeover.
	Settle struct {
		Seq      uint64
		Delivery string
	}
	// Done marks an event as routed.
	Done struct{ Seq uint64 }
)

// Offers passes the deliveries of a shard's events to their integrations, until they are acknowledged.
type Offers struct {
	shard   int
	epoch   uint64
	links   map[string]*link // by integration
	busy    []*link          // includes all links that have unacknowledged deliveries
	events  map[uint64]openEvent
	serial  uint64 // numbers the links
	pending int
	closing bool

	wake    time.Time
	now     time.Time
	effects []Effect
}

type openEvent struct {
	unsettled int
	routing   bool
}

// link is the shard's side of a Link.
type link struct {
	Link
	inbox    uint64
	unacked  map[uint64]*event.Delivery // by their number on the link
	grants   map[*event.Delivery]bool   // true if the grant is unsent, and false if it was sent on this link
	next     uint64
	taken    uint64 // the deliveries below this number are taken
	replies  uint64
	listed   bool // it is in Offers.busy
	pingAt   time.Time
	absences int
}

// NewOffers returns the Offers for one leasehold of a shard. epoch must be higher for each later leaseholder.
func NewOffers(shard int, epoch uint64) *Offers {
	return &Offers{shard: shard, epoch: epoch, links: map[string]*link{}, events: map[uint64]openEvent{}}
}

// Step applies an input and returns its effects.
func (o *Offers) Step(input OffersInput, now time.Time) []Effect {
	clear(o.effects)
	o.now, o.effects = now, o.effects[:0]
	input.applyTo(o)
	return o.effects
}

// Pending returns the number of deliveries that keep their events open.
func (o *Offers) Pending() int { return o.pending }

// Wake returns the time of the next Tick, or the zero time if none is needed.
func (o *Offers) Wake() time.Time { return o.wake }

func (r Route) applyTo(o *Offers) {
	o.events[r.Seq] = openEvent{unsettled: o.events[r.Seq].unsettled + len(r.Deliveries), routing: r.More}
	o.closeEvent(r.Seq)
	for _, d := range r.Deliveries {
		l := o.linkTo(d.Integration)
		idle := len(l.unacked) == 0
		o.pending++
		l.unacked[l.next] = d
		l.next++
		if slices.Contains(r.Granted, d.ID) {
			l.grants[d] = true
		}
		switch {
		case l.inbox != 0:
			o.offer(l, []*event.Delivery{d})
		case idle:
			o.ping(l)
		}
		if idle {
			o.pingIn(l, pingAfter)
		}
		if !l.listed {
			l.listed, o.busy = true, append(o.busy, l)
		}
	}
}

func (o *Offers) linkTo(integration string) *link {
	l := o.links[integration]
	if l == nil {
		l = &link{
			Integration: integration, Shard: o.shard, Epoch: o.epoch,
			unacked: map[uint64]*event.Delivery{},
			grants:  map[*event.Delivery]bool{},
		}
		o.links[integration] = l
		o.renumber(l, 0)
	}
	return l
}

// renumber starts the next link. It returns the unacknowledged deliveries, in order.
func (o *Offers) renumber(l *link, inbox uint64) (ds []*event.Delivery) {
	numbers := slices.Sorted(maps.Keys(l.unacked))
	for _, number := range numbers {
		ds = append(ds, l.unacked[number])
	}
	taken, _ := slices.BinarySearch(numbers, l.taken)
	l.taken = uint64(max(taken, 0))
	clear(l.unacked)
	for number, d := range ds {
		l.unacked[uint64(number)] = d
	}
	o.serial++
	l.Number, l.inbox, l.next, l.replies = o.serial, inbox, uint64(len(ds)), 0
	return ds
}

// offer sends the link's latest deliveries.
func (o *Offers) offer(l *link, ds []*event.Delivery) {
	for len(ds) > 0 {
		m := Offer{Link: l.Link, Inbox: l.inbox, First: l.next - uint64(len(ds)), Deliveries: fit(ds), Flush: o.closing}
		m.Granted = l.sendGrants(m.Deliveries)
		ds, o.effects = ds[len(m.Deliveries):], append(o.effects, m)
	}
}

// fit returns the leading deliveries that fit into one message.
func fit(ds []*event.Delivery) []*event.Delivery {
	size := 0
	for i, d := range ds {
		if size += Size(d); i > 0 && size > offerBytes {
			return ds[:i:i]
		}
	}
	return ds
}

func (o *Offers) ping(l *link) {
	o.effects = append(o.effects, Offer{Link: l.Link, Inbox: l.inbox, First: l.next, Flush: o.closing})
}

func (o *Offers) pingIn(l *link, wait time.Duration) {
	l.pingAt = o.now.Add(wait)
	o.wakeAt(l.pingAt)
}

func (o *Offers) wakeAt(at time.Time) {
	if o.wake.IsZero() || at.Before(o.wake) {
		o.wake = at
	}
}

// current returns the link that a message belongs to, or nil if the message is outdated.
func (o *Offers) current(id Link) *link {
	if l := o.links[id.Integration]; l != nil && l.Link == id {
		return l
	}
	return nil
}

func (r Reply) applyTo(o *Offers) {
	l := o.current(r.Link)
	if l == nil {
		return
	}
	l.absences, l.pingAt = 0, o.now.Add(pingAfter)
	switch {
	case r.Restart != 0:
		l.reclaimGrants(r.Refused)
		o.offer(l, o.renumber(l, r.Restart))
	case r.Number > l.replies+1: // a reply was lost
		l.reclaimGrants(nil)
		o.offer(l, o.renumber(l, l.inbox))
	case r.Number == l.replies+1:
		l.replies++
		o.take(l, r.Taken)
		for _, number := range r.Acks {
			o.acknowledge(l, number)
		}
	}
}

// acknowledge settles a delivery. The Inbox acknowledges each lane in order, and replies are applied in order.
func (o *Offers) acknowledge(l *link, number uint64) {
	d := l.unacked[number]
	if d == nil {
		return
	}
	if number >= l.taken {
		o.effects = append(o.effects, Taken{d.EventSeq})
	}
	delete(l.unacked, number)
	delete(l.grants, d)
	o.pending--
	ev := o.events[d.EventSeq]
	ev.unsettled--
	o.events[d.EventSeq] = ev
	if !o.closeEvent(d.EventSeq) {
		o.effects = append(o.effects, Settle{d.EventSeq, d.ID})
	}
}

// closeEvent marks an event as routed if nothing keeps it open, and reports whether it did.
func (o *Offers) closeEvent(seq uint64) bool {
	if ev := o.events[seq]; ev.routing || ev.unsettled > 0 {
		return false
	}
	delete(o.events, seq)
	o.effects = append(o.effects, Done{seq})
	return true
}

func (a Absent) applyTo(o *Offers) {
	l := o.current(a.Link)
	switch {
	case l == nil || len(l.unacked) == 0:
	case o.closing: // the events stay open for the next leaseholder
		o.pending -= len(l.unacked)
		clear(l.unacked)
		delete(o.links, l.Integration)
	default:
		o.pingIn(l, backoff.Double(firstPing, absentPing, l.absences))
		l.absences++
		o.take(l, l.next)
	}
}

func (Tick) applyTo(o *Offers) {
	o.wake = time.Time{}
	o.busy = slices.DeleteFunc(o.busy, func(l *link) bool {
		if l.listed = len(l.unacked) > 0; !l.listed {
			return true
		}
		if !l.pingAt.After(o.now) {
			l.pingAt = o.now.Add(pingAfter)
			o.ping(l)
		}
		o.wakeAt(l.pingAt)
		return false
	})
	if soonest := o.now.Add(firstPing); !o.wake.IsZero() && o.wake.Before(soonest) {
		o.wake = soonest // each Tick visits all busy links
	}
	if len(o.links)-len(o.busy) >= idleLinks {
		maps.DeleteFunc(o.links, func(_ string, l *link) bool { return !l.listed })
	}
}

// applyTo closes the Offers. No Route may follow, because it could pass the deliveries of an abandoned link.
func (Close) applyTo(o *Offers) {
	o.closing = true
	for _, l := range o.busy {
		if len(l.unacked) > 0 {
			o.ping(l)
		}
	}
}
