package keeper

import (
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// earlierAuthor returns the author of an event that an earlier release has accepted from an unknown API key. If an
// owner's key could have published it, it counts as that owner's. If there are several, it changes no wedding.
func (at attributor) earlierAuthor(ev *event.Event) facts.Owner {
	if at.publishers == nil {
		return nil
	}
	switch owners := at.publishers(ev.Channel, ev.AcceptedAt); len(owners) {
	case 0:
		return nil
	case 1:
		return owners[0]
	}
	return facts.Owner{event.AuthorChannel: ev.Channel}
}
