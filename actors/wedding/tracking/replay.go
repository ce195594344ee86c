package tracking

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// Awaits reports whether a delivery is pending.
func (r *Recipient) Awaits(c event.Content) bool {
	return slices.ContainsFunc(r.Pending, func(p *Pending) bool { return p.belongsTo(c) })
}

// Settled finishes a past delivery that may have been superseded. It never makes a value owed.
func (r *Recipient) Settled(c event.Content) {
	r.finish(c)
	c.Facts = slices.DeleteFunc(slices.Clone(c.Facts), func(f event.Fact) bool { return !f.Stamp.After(r.best(f.Name).Stamp) })
	r.receive(c, false)
}

// Arrived finishes a delivery that was sent while the wedding was unavailable. It assumes that events arrived in the
// order of the log, unless the delivery was still pending and may therefore have come last.
func (r *Recipient) Arrived(c event.Content) {
	ended, pending := r.finish(c)
	var last, overwritten event.Content
	for _, f := range c.Facts {
		switch delivered, ok := r.Delivered[f.Name]; {
		case !ok || pending || delivered.Stamp.Seq < f.Stamp.Seq:
			last.Facts = append(last.Facts, f)
		case f.Stamp.After(r.best(f.Name).Stamp):
			overwritten.Facts = append(overwritten.Facts, f)
		}
	}
	r.receive(last, len(ended.raced) > 0)
	r.receive(overwritten, true)
}
