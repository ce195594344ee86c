package routing

import (
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

// ChannelUpdatePrefix begins the ID of an update on a participant's channel.
const ChannelUpdatePrefix = "update-"

// IsChannelUpdate reports whether a wedding has published an event on a participant's channel. Such an event is not routed when it
// arrives, because the wedding sends each of the participant's recipients what that recipient lacks. Previews and backfills route it.
func IsChannelUpdate(ev *event.Event) bool {
	return ev.Source == event.SystemSource && strings.HasPrefix(ev.ID, ChannelUpdatePrefix)
}

// IsChannelRemoval reports whether an event is the update that takes a participant off a wedding. It repeats none of the wedding's facts.
func IsChannelRemoval(ev *event.Event) bool {
	return IsChannelUpdate(ev) && len(ev.OwnIntent().Repeats) == 0
}

// OwnerReached returns the owner whom a match reaches, or nil for the product's own people and systems. An integration
// without an owner reaches the owner of the channel if the mapping is for that owner's channels alone.
func (r *Router) OwnerReached(match registry.Match, channelOwner map[string]string, ownChannel bool) map[string]string {
	if owner := match.Entry.Integration.Principal(); len(owner) > 0 {
		return owner
	}
	for _, id := range channelOwner {
		if ownChannel && r.Registry.MappingNames(match.Mapping, id) {
			return channelOwner
		}
	}
	return nil
}

// getsUpdates reports whether a match on a participant's channel leads to one of the participant's own recipients.
func (r *Router) getsUpdates(match registry.Match, channel string) bool {
	owner, _ := r.Registry.Owners.Of(channel)
	vendor, err := adapter.Lookup(match.Entry.Integration.Vendor)
	return err == nil && !vendor.Describe().Internal && r.OwnerReached(match, owner, true) != nil
}
