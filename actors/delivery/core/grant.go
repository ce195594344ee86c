package core

import (
	"github.com/wedsync/wedsync/actors/event"
)

// A wedding gives a delivery a grant if its recipient has nothing else pending. The wedding then counts the first attempt
// as begun, and need not be asked before it. A grant is used at most once, so Offers sends it only once. A grant
// that is lost looks like an attempt without a response.

// Decline is the effect that returns a grant to its wedding, because the delivery has to wait or is not sent.
type Decline struct{ Delivery *event.Delivery }

// Grant says what must precede an attempt.
type Grant uint8

// The results of Inbox.TakeGrant.
const (
	NoGrant    Grant = iota // ask the wedding
	StaleGrant              // decline the grant, and then ask the wedding
	ValidGrant              // call the vendor
)

// TakeGrant must be called before each attempt of a delivery with facts.
func (in *Inbox) TakeGrant(t *Task) Grant {
	d := t.Delivery
	if !t.granted {
		in.asked = max(in.asked, d.EventSeq)
		return NoGrant
	}
	t.granted = false
	mayBeOvertaken := in.asked >= d.EventSeq // the next delivery to the same recipient never has a grant
	if mayBeOvertaken {
		return StaleGrant
	}
	return ValidGrant
}

// decline gives up a task's grant, if it has one.
func (in *Inbox) decline(t *Task) {
	if t.granted {
		t.granted = false
		in.effects = append(in.effects, Decline{t.Delivery})
	}
}

// sendGrants returns the IDs of the deliveries whose grants have not been sent, and notes that they now have.
func (l *link) sendGrants(ds []*event.Delivery) (ids []string) {
	for _, d := range ds {
		if l.grants[d] {
			l.grants[d] = false
			ids = append(ids, d.ID)
		}
	}
	return ids
}

// reclaimGrants is called before a link is replaced. It keeps the grants that no Inbox can have received: those that were
// not sent, and those from the number refused on, unless that is nil.
func (l *link) reclaimGrants(refused *uint64) {
	for number, d := range l.unacked {
		switch unsent, granted := l.grants[d]; {
		case unsent, !granted:
		case refused != nil && number >= *refused:
			l.grants[d] = true
		default:
			delete(l.grants, d)
		}
	}
}
