package checker

import (
	"fmt"
	"slices"
	"time"
)

// arrival is one event in a call to a vendor.
type arrival struct {
	seq      uint64
	dead     bool // the delivery was dead-lettered or newer values replace it, so a repeat may leave it out
	delivery string
	at       time.Time
}

// lane is the arrivals of one channel's events at one integration, oldest first.
type lane []arrival

// skip is a place at which a lane passes over an event that had arrived before.
type skip struct {
	index int    // of the arrival after the skip; the lane's length if the lane ends too early
	seq   uint64 // the first event that was passed over
}

// CheckRepeats checks that a lane repeats events only as an in-order suffix. The argument is the sequences of
// the events that a vendor accepted, in order of arrival.
//
// A lane may go back to any earlier event, even in the middle of a repeat. From there it must not pass over an
// event that has arrived before, and it must end on its newest event. So 1,2,3,2,3,4 and 1,2,3,1,2,1,2,3 are
// right, but 1,2,3,1,2 and 1,2,3,1,3 are wrong. [Check] applies this rule to every lane.
func CheckRepeats(seqs []uint64) error {
	l := make(lane, len(seqs))
	for i, seq := range seqs {
		l[i].seq = seq
	}
	if skips := l.skips(); len(skips) > 0 {
		return fmt.Errorf("the lane %s", l.describe(skips[0]))
	}
	return nil
}

// skips returns the violations of the rule that CheckRepeats describes.
func (l lane) skips() []skip {
	var found []skip
	arrived := make([]uint64, 0, len(l)) // sorted, without dead letters
	next := 0                            // the index in arrived of the event that a repeat must send next
	for i, a := range l {
		pos, repeated := slices.BinarySearch(arrived, a.seq)
		if pos > next {
			found = append(found, skip{i, arrived[next]})
		}
		next = pos
		if !a.dead {
			next++
			if !repeated {
				arrived = slices.Insert(arrived, pos, a.seq)
			}
		}
	}
	if next < len(arrived) {
		found = append(found, skip{len(l), arrived[next]})
	}
	return found
}

func (l lane) describe(s skip) string {
	var recent []uint64
	for _, a := range l[max(0, s.index-8):min(len(l), s.index+1)] {
		recent = append(recent, a.seq)
	}
	if s.index == len(l) {
		return fmt.Sprintf("ended on sequence %d, although the newer %d had arrived; its last arrivals were %v", l[s.index-1].seq, s.seq, recent)
	}
	return fmt.Sprintf("went back to sequence %d and then skipped %d; its arrivals up to that point were %v", l[s.index-1].seq, s.seq, recent)
}

// withoutLateCall removes one call that arrived between from and to, if that leaves fewer skips. The call's
// events must also have arrived in another call.
func (l lane) withoutLateCall(from, to time.Time) lane {
	skips := l.skips()
	for _, s := range skips {
		// A late call is next to the skip that it causes.
		for i := s.index - 1; i <= min(s.index, len(l)-1); i++ {
			if l[i].at.Before(from) || l[i].at.After(to) {
				continue
			}
			rest := l.withoutCall(i)
			if slices.ContainsFunc(rest, func(a arrival) bool { return a.seq == l[i].seq }) && len(rest.skips()) < len(skips) {
				return rest
			}
		}
	}
	return l
}

// withoutCall returns a copy of the lane without the call that has arrival i. The events of a digest share a call.
func (l lane) withoutCall(i int) lane {
	sameCall := func(a, b arrival) bool { return a.delivery == b.delivery && a.at.Equal(b.at) && a.seq < b.seq }
	first, last := i, i
	for first > 0 && sameCall(l[first-1], l[first]) {
		first--
	}
	for last+1 < len(l) && sameCall(l[last], l[last+1]) {
		last++
	}
	return slices.Concat(l[:first], l[last+1:])
}

// lanes groups the receipts by lane, and removes the late calls that faults excuse. It leaves out events whose
// sequence is unknown. It also leaves out first arrivals that are out of order, which receipts reports.
func (c *check) lanes() map[place]lane {
	lanes := map[place]lane{}
	for _, g := range c.calls {
		here := place{g.Integration, g.Channel, g.EventID}
		if seq, known := c.seqs[at(g.Channel, g.EventID)]; known && !c.overtaken[here] {
			key := place{g.Integration, g.Channel, ""}
			optional := c.dead[here] || c.optional(g)
			lanes[key] = append(lanes[key], arrival{seq, optional, g.DeliveryID, g.At})
		}
	}
	for _, w := range c.h.Faults {
		if !w.Frozen {
			continue
		}
		for key, l := range lanes {
			lanes[key] = l.withoutLateCall(c.resumed(w))
		}
	}
	return lanes
}

// resumed returns the period in which the calls that a frozen node had begun may arrive.
func (c *check) resumed(w Window) (from, to time.Time) {
	if c.h.Lenient {
		return w.To.Add(-c.h.Back), w.To.Add(c.h.Grace)
	}
	return w.To.Add(-c.h.Back), w.To.Add(c.h.Back)
}

// repeats reports repeated deliveries that are not an in-order suffix of their lane.
func (c *check) repeats() {
	var findings []string
	for key, l := range c.lanes() {
		for _, s := range l.skips() {
			findings = append(findings, fmt.Sprintf("at %s, %s's lane of %s %s", clock(l[min(s.index, len(l)-1)].at), key.where, key.channel, l.describe(s)))
		}
	}
	slices.Sort(findings) // the same history must give the same report
	for _, text := range findings {
		c.r.find(&c.r.Reordered, "%s", text)
	}
}

// unfinishedRepeats counts the lanes whose last arrival is not their newest event.
func (c *check) unfinishedRepeats() (n int) {
	for _, l := range c.lanes() {
		if skips := l.skips(); len(skips) > 0 && skips[len(skips)-1].index == len(l) {
			n++
		}
	}
	return n
}
