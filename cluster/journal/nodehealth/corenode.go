package nodehealth

import "time"

// CoreNode describes the replication state of one core node. Edge nodes receive it as JSON.
type CoreNode struct {
	Name    string        `json:"name"`
	Copy    bool          `json:"copy"`    // has a replica of the event log; with more core nodes than replicas, some do not
	Leader  bool          `json:"leader"`  // leads the event log
	Online  bool          `json:"online"`  // was heard from recently
	Current bool          `json:"current"` // its replica has all committed entries
	Lag     uint64        `json:"lag"`     // entries that it has yet to replicate
	Active  time.Duration `json:"active"`  // time since it was last heard from
	// Partial means that it stores some streams, but not the event log.
	Partial bool `json:"partial,omitempty"`
}

// A core node announces changes to its own clients on these subjects. The message is the node's name.
const (
	// RoutesSubject means that it has lost or gained a route. Earlier reads of a replica may get no response.
	RoutesSubject = "cores.routes"
	// LeadersSubject means that it reaches other leaders than before, or has reconnected to them. Earlier consumers may
	// get no more messages.
	LeadersSubject = "cores.leaders"
)
