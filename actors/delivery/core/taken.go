package core

import "slices"

// Taken is the effect by which Offers reports that a delivery no longer counts as work in progress. It is acknowledged, or it
// waits for something that routing fewer events would not speed up, such as its vendor, a pause or its own limit.
// Each delivery is taken once.
type Taken struct{ Seq uint64 }

// take takes the deliveries of a link below a number.
func (o *Offers) take(l *link, below uint64) {
	for ; l.taken < min(below, l.next); l.taken++ {
		if d := l.unacked[l.taken]; d != nil {
			o.effects = append(o.effects, Taken{d.EventSeq})
		}
	}
}

// take reports to the senders of some tasks, which are in order, that the tasks are taken.
func (in *Inbox) take(tasks []*Task) {
	for _, t := range slices.Backward(tasks) {
		if s := t.session; !s.replaced && t.offer >= s.taken {
			s.taken = t.offer + 1
			in.reply(s)
		}
	}
}
