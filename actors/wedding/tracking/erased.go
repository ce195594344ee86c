package tracking

import (
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Erased lists what an erasure has removed from the log, as far as it concerns one wedding.
type Erased struct {
	Events     []uint64         `json:"events,omitempty"` // their positions
	Deliveries []ErasedDelivery `json:"deliveries,omitempty"`
}

// ErasedDelivery is a pending delivery that an erasure has removed. Its events may still exist, as in a digest.
type ErasedDelivery struct {
	To      []Address     `json:"to"`
	Content event.Content `json:"content"`
}

// has reports whether a recipient's pending delivery has been erased. An update outlives the events that have stated its values, but an
// attempt that is in flight may have a value that the erasure has removed from the wedding.
func (e Erased) has(r *Recipient, p *Pending) bool {
	needsEvent := p.Correction == "" || p.state().calling()
	return needsEvent && slices.Contains(e.Events, p.Stamp.Seq) || slices.ContainsFunc(e.Deliveries, func(d ErasedDelivery) bool {
		return slices.Contains(d.To, r.Address) && p.belongsTo(d.Content)
	})
}

// ForgetErased removes a recipient's pending entries and failures that are due to an erasure. It returns the facts that their deliveries
// would have brought, and reports whether a removal was among them.
func (tr *Tracker) ForgetErased(r *Recipient, e Erased) (names []string, removal bool) {
	maps.DeleteFunc(r.Failures, func(name string, f Failure) bool {
		if f.Reason == event.ReasonErased {
			names, r.Updated = append(names, name), ""
		}
		return f.Reason == event.ReasonErased
	})
	erased := collect.Filter(r.Pending, func(p *Pending) bool { return e.has(r, p) })
	for _, p := range erased {
		names = collect.AppendNew(names, p.Facts...)
		for i, name := range p.Facts {
			_, had := r.Delivered[name]
			if had && !r.Personal && p.state().mayArrive() && !facts.IsDetail(name) && !r.hasValueHash(name, p.Values[i]) {
				MarkUnsure(r, name)
			}
		}
	}
	return names, tr.forget(r, func(p *Pending) bool { return slices.Contains(erased, p) })
}
