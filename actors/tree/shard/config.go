package shard

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/queue/admission"
	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/actors/tree/integration"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/logparts"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

// Config has the dependencies of a node's shards. All fields but Peers are required.
type Config struct {
	Jobs      *job.Supervisor
	Runtime   *tree.Runtime
	Directory *tree.Directory
	Journal   *logparts.Log
	Peers     remote.Peers           // nil if there are no other nodes
	Joiner    scheduled.Joiner       // combines scheduled deliveries when they are released
	Remapped  func() <-chan struct{} // the channel is closed when a mapping next changes
	Window    *admission.Window      // admits the events to routing
	IsUrgent  func(*event.Event) bool
	Routed    prometheus.Counter
	Now       func() time.Time

	// PassivateAfter is the idle time after which a child is stopped.
	PassivateAfter time.Duration

	// The children.
	Channel     tree.Factory
	Integration integration.Factory
	Wedding     tree.Factory
}
