package channel

import (
	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/queue/admission"
	"github.com/wedsync/wedsync/cluster/journal/shards"
)

// Route adds an event to the channel.
type Route struct{ Event *shards.RoutedEvent }

// Routed passes an event's deliveries to the actor's parent, which must end the ticket. If More is set, another Routed
// follows when the rest of the result is stored.
type Routed struct {
	Route  core.Route
	Ticket *admission.Ticket
}
