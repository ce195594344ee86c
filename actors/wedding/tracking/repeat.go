package tracking

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// GetsElsewhere reports whether other deliveries have brought a recipient a value, or are about to. Only those for whose stamps
// counts returns true are considered.
func (r *Recipient) GetsElsewhere(f event.Fact, counts func(event.Stamp) bool) bool {
	for _, p := range slices.Backward(r.Pending) {
		if at := slices.Index(p.Facts, f.Name); at >= 0 {
			return counts(p.Stamp) && p.Values[at] == facts.Hash(f.Value) && !p.Refusal.Permanent
		}
	}
	delivered, ok := r.Delivered[f.Name]
	_, owed := r.Owed[f.Name]
	certain := ok && !owed && !delivered.Unsure && !delivered.Overtaken
	return certain && counts(delivered.Stamp) && facts.Same(f.Name, delivered.Value, f.Value)
}

// GetsEvent reports whether a recipient has or awaits a value with a wanted stamp.
func (r *Recipient) GetsEvent(wanted func(event.Stamp) bool) bool {
	for _, delivered := range r.Delivered {
		if wanted(delivered.Stamp) {
			return true
		}
	}
	return slices.ContainsFunc(r.Pending, func(p *Pending) bool { return wanted(p.Stamp) })
}

// AwaitsEvent reports whether the delivery of the event at a position is pending.
func (r *Recipient) AwaitsEvent(seq uint64) bool {
	return slices.ContainsFunc(r.Pending, func(p *Pending) bool { return p.Event == seq || p.Stamp.Seq == seq && p.Correction == "" })
}
