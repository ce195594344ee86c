package surge

import (
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/internal/latency"
)

const (
	maxFindings = 20
	// Missing deliveries count as lost if nothing has arrived for this long, and as pending otherwise.
	lostAfter = 15 * time.Second
)

// evaluate adds the outcomes of all changes to a result.
func (l *ledger) evaluate(res *Result, faulty bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	res.Offered, res.OtherCalls = l.sum.offered, l.sum.otherCalls
	res.Urgent = urgentOf(l.changes)
	res.checkLanes(l.changes, faulty)
	res.countPublishes(l.changes, faulty)
	if time.Since(l.lastArrival) < lostAfter {
		res.Check.Pending, res.Check.Lost = res.Check.Lost, 0
	}
}

func urgentOf(changes []*change) (u Urgent) {
	var took latency.Samples
	for _, c := range changes {
		if !c.wedding.today || errors.Is(c.err, errWithdrawn) {
			continue
		}
		u.Count++
		if c.missing > 0 {
			u.Missing++
			continue
		}
		wait := c.completed.Sub(c.due)
		took = append(took, wait)
		if wait <= model.LatencyLimit {
			u.InTime++
		}
	}
	u.P50 = took.Percentile(50).Seconds()
	u.P99 = took.Percentile(99).Seconds()
	u.Max = took.Percentile(100).Seconds()
	return u
}

func (r *Result) countPublishes(changes []*change, faulty bool) {
	var refusals latency.Samples
	for _, c := range changes {
		took := c.answered.Sub(c.due)
		switch {
		case c.err == nil:
			r.Check.Accepted++
			r.Check.Slowest = max(r.Check.Slowest, took)
			r.Accept = append(r.Accept, took)
			r.countDeliveries(c)
		case history.Retryable(c.err):
			r.Check.Refused++
			refusals = append(refusals, took)
		case errors.Is(c.err, errWithdrawn):
		case faulty:
			r.Check.Failed++
		default:
			r.Check.Failed++
			r.Check.NotAllowed++
			r.note(fmt.Sprintf("publishing %s failed after %v: %v", c.id, took.Round(time.Millisecond), c.err))
		}
	}
	r.RefusalP99 = refusals.Percentile(99).Seconds()
}

func (r *Result) countDeliveries(c *change) {
	r.Due += teamSize
	r.Arrived += teamSize - c.missing
	for _, d := range &c.deliveries {
		if len(d.arrivals) > 0 && d.arrivals[0].Sub(c.due) <= model.LatencyLimit {
			r.InTime++
		}
	}
}

// checkLanes runs the checker on one lane at a time, which needs far less memory than one history of the whole run.
func (r *Result) checkLanes(changes []*change, faulty bool) {
	lanes := map[string][]*delivery{}
	for _, c := range changes {
		for role, supplier := range c.wedding.team {
			if d := &c.deliveries[role]; c.err == nil || len(d.arrivals) > 0 {
				lanes[supplier] = append(lanes[supplier], d)
			}
		}
	}
	for supplier, lane := range lanes {
		h := laneHistory(supplier, lane)
		if faulty {
			h.Faults = []checker.Window{{From: changes[0].due, To: time.Now()}}
		}
		found := checker.Check(h)
		r.Check.Lost += found.Lost
		r.Check.Reordered += found.Reordered
		r.Check.Duplicates += found.Duplicates
		r.Check.Wrong += found.Wrong
		if found.Lost+found.Reordered+found.Wrong > 0 { // countPublishes judges the responses
			r.note(found.Findings[0])
		}
	}
}

func laneHistory(supplier string, lane []*delivery) *checker.History {
	channel := channelPrefix + supplier
	h := &checker.History{Routes: map[string][]string{channel: {supplier}}}
	for i, d := range lane {
		c := d.of
		h.Ops = append(h.Ops, checker.Op{Channel: channel, ID: c.id, Client: i, Outcome: history.Outcome(c.err), Seq: d.seq, Start: c.due, End: c.answered})
		for _, at := range d.arrivals {
			h.Receipts = append(h.Receipts, checker.Receipt{Integration: supplier, Channel: channel, EventID: c.id, DeliveryID: d.id, At: at})
		}
	}
	return h
}

func (r *Result) note(finding string) {
	if len(r.Check.Findings) < maxFindings {
		r.Check.Findings = append(r.Check.Findings, finding)
	}
}
