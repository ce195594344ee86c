package surge

import (
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/history"
)

// change is one publish and its outcome.
type change struct {
	wedding       *wedding
	id            string
	turn, version int // its number in the rotation, and among its wedding's changes
	due           time.Time
	done          chan struct{} // closed when the whole team has it

	// The ledger's lock guards the other fields.
	answered, completed time.Time
	err                 error // of the publish
	missing             int   // deliveries that have not arrived
	deliveries          [teamSize]delivery
}

// backlog returns how many of the change's deliveries are still expected.
func (c *change) backlog() int {
	if c.err != nil {
		return 0
	}
	return c.missing
}

type delivery struct {
	of       *change
	id       string
	seq      uint64 // 0 unless the publish was accepted
	arrivals []time.Time
}

// position is an event's place in the log, as the response to a publish states it.
type position struct{ Seq uint64 }

// ledger records the changes of one measurement.
type ledger struct {
	mu          sync.Mutex
	changes     []*change
	deliveries  map[string]*delivery // by ID
	sum         totals
	lastArrival time.Time
}

type totals struct {
	offered, refused, unanswered int // changes
	rejected                     int // changes that were refused or failed
	delivered, backlog           int // deliveries
	otherCalls                   int // such as corrections
}

// inChanges converts a number of deliveries to changes.
func inChanges(deliveries int) float64 { return float64(deliveries) / teamSize }

func (l *ledger) totals() totals {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sum
}

// offer adds a change to the backlog, before it is published.
func (l *ledger) offer(c *change) {
	c.missing = teamSize
	for role, supplier := range c.wedding.team {
		c.deliveries[role] = delivery{of: c, id: event.DeliveryID(channelPrefix+supplier, c.id, supplier)}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for role := range c.deliveries {
		d := &c.deliveries[role]
		l.deliveries[d.id] = d
	}
	l.changes = append(l.changes, c)
	l.sum.offered++
	l.sum.unanswered++
	l.sum.backlog += teamSize
}

// published records the outcome of a publish. A change that was not accepted leaves the backlog.
func (l *ledger) published(c *change, positions []position, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c.answered.IsZero() {
		l.sum.unanswered--
	}
	l.sum.backlog -= c.backlog()
	c.answered, c.err = time.Now(), err
	l.sum.backlog += c.backlog()
	if history.Retryable(err) {
		l.sum.refused++
	}
	if err != nil {
		l.sum.rejected++
		return
	}
	for role, at := range positions {
		c.deliveries[role].seq = at.Seq
	}
}

// received records a call to a webhook.
func (l *ledger) received(id string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	d := l.deliveries[id]
	if d == nil {
		l.sum.otherCalls++
		return
	}
	l.lastArrival = time.Now()
	d.arrivals = append(d.arrivals, l.lastArrival)
	if len(d.arrivals) > 1 {
		return
	}
	c := d.of
	l.sum.delivered++
	if c.err == nil {
		l.sum.backlog--
	}
	c.missing--
	if c.missing == 0 {
		c.completed = l.lastArrival
		close(c.done)
	}
}
