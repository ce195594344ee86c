package tracking

import (
	"cmp"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
)

// Lost forgets the values of a delivery that the vendor accepted, but later reported as failed.
func (r *Recipient) Lost(c event.Content) {
	for _, p := range r.Pending {
		ownEvent := p.Event != 0 && slices.Contains(c.Events, p.Event)
		if p.state().mayArrive() && (ownEvent || slices.Contains(c.Events, p.Stamp.Seq)) {
			r.loseAttempt(p)
		}
	}
	maps.DeleteFunc(r.Delivered, func(name string, delivered facts.DeliveredValue) bool {
		_, owed := r.Owed[name]
		repeated := slices.ContainsFunc(c.Facts, func(f event.Fact) bool { return f.Name == name && f.Stamp == delivered.Stamp })
		return !owed && (repeated || slices.Contains(c.Events, cmp.Or(delivered.By, delivered.Stamp.Seq)))
	})
	r.Calendar = ""
	if f := r.Farewell; f != nil && f.By != 0 && slices.Contains(c.Events, f.By) { // any message can have announced the removal
		r.Farewell = &RemovalStatus{State: Failed}
	}
}

// loseAttempt handles a report of failure that has overtaken the vendor's response. It forgets the values that the attempt has
// restated, as a later report would, so that the retry has something to say.
func (r *Recipient) loseAttempt(p *Pending) {
	p.Lost = true
	for i, name := range p.Facts {
		if _, owed := r.Owed[name]; !owed && r.hasValueHash(name, p.Values[i]) {
			delete(r.Delivered, name)
		}
	}
}

// LoseNotice forgets the message of the notice with a key, and returns the hashes of the values that only this message has brought.
func LoseNotice(r *Recipient, key string, by uint64) map[string]string {
	lost := map[string]string{}
	for _, p := range collect.Filter(r.Pending, func(p *Pending) bool { return p.Correction == key }) {
		if p.state().calling() {
			r.loseAttempt(p)
		}
		for i, name := range p.Facts {
			lost[name] = p.Values[i]
		}
		if p.isRemoval() {
			lost[FactRemoval] = facts.Hash("")
		}
	}
	for name, delivered := range r.Delivered {
		if delivered.By == by {
			lost[name] = facts.Hash(delivered.Value)
		}
	}
	if f := r.Farewell; f != nil && f.State == Delivered && cmp.Or(f.By, by) == by { // earlier releases do not set By
		lost[FactRemoval] = facts.Hash("")
	}
	if len(lost) > 0 {
		r.Lost(event.Content{Events: []uint64{by}})
	}
	return lost
}

// ReopenMessage returns the pending entry for the retry of a lost message, which it adds if necessary.
func ReopenMessage(r *Recipient, c event.Content, kind outreach.Kind) *Pending {
	if r.liveEntry(c) == nil {
		ExpectMessage(r, c, kind)
	}
	return r.liveEntry(c)
}
