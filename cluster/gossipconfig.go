package cluster

import (
	"cmp"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/rs/zerolog"
)

// GossipConfig describes this node and the cluster to join. Name, Bind, Roles and Keyring are required.
type GossipConfig struct {
	Name      string   // unique in the cluster; 1 to 64 characters from A-Z a-z 0-9 _ and -
	Bind      string   // host:port to listen on, for TCP and UDP; port 0 picks a free port
	Advertise string   // host:port that other nodes connect to; default Bind, or a private address if Bind is a wildcard
	Join      []string // host:port of the seed nodes, which may include this node; if empty, other nodes must join this one
	Roles     Roles
	Endpoints Endpoints
	Version   string // release of this node
	Level     uint8  // see upgrade.Level
	Empty     bool   // this node has no log data on disk
	Keyring   *Keyring

	// ProbeInterval is the time between probes; default 200 ms. A node becomes suspect if it answers neither a
	// direct probe within half the interval nor an indirect probe through another node. It is declared dead
	// unless it refutes the suspicion within three to six intervals. Above 10 nodes, that time grows with the
	// logarithm of the cluster size.
	ProbeInterval time.Duration
	// SyncInterval is the time between full state exchanges with another node; default 5 s.
	SyncInterval time.Duration
	// NameWait is how long to wait for another node with the same name to leave; default 10 s.
	NameWait time.Duration

	Logger zerolog.Logger

	transport memberlist.Transport // replaces the network in simulations
}

// WithDefaults returns the configuration with zero fields filled in.
func (c GossipConfig) WithDefaults() GossipConfig {
	c.ProbeInterval = cmp.Or(c.ProbeInterval, 200*time.Millisecond)
	c.SyncInterval = cmp.Or(c.SyncInterval, 5*time.Second)
	c.NameWait = cmp.Or(c.NameWait, 10*time.Second)
	return c
}
