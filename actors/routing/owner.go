package routing

import (
	"github.com/wedsync/wedsync/actors/registry"
)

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
