package cluster

import (
	"fmt"
	"strings"
)

// State is a stage in a node's lifecycle.
type State uint8

// The states, in lifecycle order.
const (
	Joining  State = iota // not ready for work yet
	Up                    // can own shards
	Draining              // handing over its shards before it leaves
)

// String returns the state's name.
func (s State) String() string {
	if s <= Draining {
		return [...]string{Joining: "joining", Up: "up", Draining: "draining"}[s]
	}
	return fmt.Sprintf("State(%d)", uint8(s))
}

// Roles is a set of node roles.
type Roles uint8

// The roles.
const (
	Core   Roles = 1 << iota // stores the log, and owns shards while no worker is up
	Edge                     // serves clients
	Worker                   // owns shards
)

// Has reports whether r includes every role in other.
func (r Roles) Has(other Roles) bool { return r&other == other }

// MayOwnShards reports whether a node with these roles can be assigned shards.
func (r Roles) MayOwnShards() bool { return r&(Core|Worker) != 0 }

// String returns the roles' names separated by commas.
func (r Roles) String() string {
	var names []string
	if r.Has(Core) {
		names = append(names, "core")
	}
	if r.Has(Worker) {
		names = append(names, "worker")
	}
	if r.Has(Edge) {
		names = append(names, "edge")
	}
	return strings.Join(names, ",")
}

// Endpoints lists a node's addresses as host:port. An empty field means that the node does not offer the
// service.
type Endpoints struct {
	Log        string // for log replication between core nodes
	LogClients string // for workers and edge nodes that connect to the log
	Peers      string // opaque value of peers.Peers.Addr; set once the node accepts requests from other nodes
	HTTP       string // for clients
}

// Member describes a node as other nodes see it.
type Member struct {
	Name        string // unique and stable across restarts, because it determines shard placement
	Addr        string // gossip address; "" for a single node
	Roles       Roles
	State       State
	Incarnation uint64 // increases with each restart
	Endpoints   Endpoints
	Version     string // release of the node
	Empty       bool   // has no log data on disk
	Failed      bool   // it is unfit, and gets no shards
	Reason      string // why it is unfit
	CutOff      bool   // it is unfit, and must have no connection to the other replicas of the log
	Shards      int    // number of shards in the log; 0 while the node joins
	Level       uint8  // see upgrade.Level
}
