package wedding

import (
	"cmp"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// A decline outlasts changes of the wedding. It ends only when the person or the planner clearly withdraws it.

// decline returns the person's standing decline, or nil. p may be nil.
func (p *Person) decline() *Answer {
	if p == nil || p.Answer == nil || !p.Answer.Declined {
		return nil
	}
	return p.Answer
}

// Decline says whether a person has declined, and whether the wedding has had another date since.
func (w *Wedding) Decline(key string) event.Decline {
	p := w.People[key]
	if p.decline() == nil {
		return ""
	}
	then, known := p.Values[FactStart]
	start := w.Start()
	scheduled := !start.IsZero() && w.Status() != Cancelled
	if known && scheduled && !dayOf(start).Equal(dayOf(w.local(cmp.Or(p.Declined, then)))) {
		return event.DeclinedOtherDate
	}
	return event.DeclinedThisDate
}

// withdraws reports whether a yes to the given version takes back a person's decline. A "Got it" to some later message
// only means that they have read it.
func (w *Wedding) withdraws(key string, version uint64, a *Answer) bool {
	p := w.People[key]
	sameMessage := version < p.Version || p.Version == 0 && p.answered(w.askedOf(key)) // earlier releases kept no version
	explicit := a.Withdraws || a.Via == ViaPhone || a.Via == ViaCalendar
	return explicit || sameMessage || w.Decline(key) == event.DeclinedOtherDate
}

// WithdrawDecline forgets a person's decline, so that they are asked again. It reports whether there was one.
func (w *Wedding) WithdrawDecline(key string) bool {
	p := w.People[key]
	if p.decline() == nil {
		return false
	}
	p.forgetAnswer()
	return true
}

// object notes the time of a decline or a "maybe". Vendors round the times of answers down to seconds.
func (p *Person) object(at time.Time) {
	if at.After(p.Objected) {
		p.Objected = at.Truncate(time.Second).UTC()
	}
}

func (p *Person) forgetAnswer() {
	p.Answer = nil
	p.Values = nil
	p.Version = 0
	p.Outdated = false
	p.Unannounced = false
}
