package answers

import (
	"cmp"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// A decline outlasts changes of the wedding. It ends only when the person or the planner clearly withdraws it.

// DeclineOf returns the person's decline, or nil. p may be nil.
func DeclineOf(p *Person) *Answer {
	if p == nil || p.Answer == nil || !p.Answer.Declined {
		return nil
	}
	return p.Answer
}

// Decline says whether a person has declined, and whether the wedding has had another date since.
func (bk *Book) Decline(key string) event.Decline {
	p := bk.People.Get(key)
	if DeclineOf(p) == nil {
		return ""
	}
	then, known := p.Values[facts.Start]
	start := bk.Facts.Start()
	scheduled := !start.IsZero() && bk.Facts.Status() != facts.Cancelled
	if known && scheduled && !facts.DayOf(start).Equal(facts.DayOf(bk.Facts.Local(cmp.Or(p.Declined, then)))) {
		return event.DeclinedOtherDate
	}
	return event.DeclinedThisDate
}

// WithDecline adds a person's decline to a summary of that person's brief, and returns the summary.
func (bk *Book) WithDecline(b *brief.Brief, sum *event.WeddingSummary) *event.WeddingSummary {
	if b.Need != brief.NeedRemoved {
		sum.Decline = bk.Decline(b.Key)
	}
	return sum
}

// withdraws reports whether a yes to the given version takes back a person's decline. A "Got it" to some later message
// only means that they have read it.
func (bk *Book) withdraws(key string, version uint64, a *Answer) bool {
	p := bk.People.Get(key)
	sameMessage := version < p.Version || p.Version == 0 && Answered(p, bk.AskedOf(key)) // earlier releases kept no version
	explicit := a.Withdraws || a.Via == ViaPhone || a.Via == ViaCalendar
	return explicit || sameMessage || bk.Decline(key) == event.DeclinedOtherDate
}

// WithdrawDecline forgets a person's decline, so that they are asked again. It reports whether there was one.
func (bk *Book) WithdrawDecline(key string) bool {
	p := bk.People.Get(key)
	if DeclineOf(p) == nil {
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
