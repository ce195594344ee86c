package index

import (
	"cmp"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
)

// named returns the wedding with the given [event.Event.WeddingNames], or nil. It picks the same wedding as the keeper does.
func (x *Index) named(names []event.WeddingName) *wedding.Entry {
	e := x.Lookup(names[0].String())
	if e != nil || len(names) == 1 {
		return e
	}
	if couple := x.Lookup(names[1].String()); couple != nil && couple.WeddingID == "" { // otherwise it is their second wedding
		return couple
	}
	return nil
}

// Meant returns the wedding that an event with the given [event.Event.WeddingNames] is about, or nil. If the event names only a couple
// with several weddings, it means the only one that is neither over nor cancelled. If there is none, it means the latest that took place.
func (x *Index) Meant(names []event.WeddingName) *wedding.Entry {
	all := x.OfCouple(names[0].ID)
	if names[0].Kind != event.CoupleID || len(all) < 2 {
		return x.named(names)
	}
	now := x.common.Now()
	all = collect.Filter(all, func(e *wedding.Entry) bool { return !e.Cancelled })
	switch current := collect.Filter(all, func(e *wedding.Entry) bool { return e.OnOrAfter(now) }); {
	case len(current) == 1:
		return current[0]
	case len(current) == 0 && len(all) > 0:
		return slices.MaxFunc(all, func(a, b *wedding.Entry) int { return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.Key, b.Key)) })
	}
	return nil
}
