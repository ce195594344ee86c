package registry

import (
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// LacksOwner reports whether an integration is a system that has no owner and is not declared to be for everybody. An account
// that sends to people needs neither, and nor does an integration that publishes on another channel.
func LacksOwner(in *event.Integration) bool {
	if in.Everybody || len(in.Owner) > 0 {
		return false
	}
	vendor, err := adapter.Lookup(in.Vendor)
	return err == nil && !vendor.Describe().Internal && !vendor.Describe().Reach.Personal()
}

// Ownerless returns the sorted IDs of the integrations for which [LacksOwner] is true.
func (o *Owners) Ownerless() []string {
	ids := o.r.idsOf(func(s *slot) bool { return s.lacksOwner })
	slices.Sort(ids)
	return ids
}
