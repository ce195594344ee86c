package fitness

import (
	"cmp"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
)

const (
	// slowSync is the sync time at which leases begin to lapse.
	slowSync    = 200 * time.Millisecond
	stalledSync = time.Second
	// lapseLimit is how long a node's leases may be expired before it counts as unable to write. An election is shorter.
	lapseLimit = 3 * time.Second
)

// Cause is a kind of fault, worded as a clause about the node. Nodes exchange these values.
type Cause string

// The causes.
const (
	Damaged     Cause = "its copy of the log is damaged"
	WriteFailed Cause = "a write to its disk has failed"
	DiskFull    Cause = "its disk is full"
	DiskStalled Cause = "its disk has stalled"
	DiskSlow    Cause = "its disk is slow"
	Partitioned Cause = "it cannot reach another node"
	NoLog       Cause = "it cannot write to the log"
	NoVendors   Cause = "it cannot reach vendors"
)

// blocksLog reports whether a node with this fault can hold up the other nodes' writes and reads.
func (c Cause) blocksLog() bool { return c == WriteFailed || c == DiskStalled || c == DiskSlow }

// stopsAllWork reports whether a node with this fault can finish no delivery.
func (c Cause) stopsAllWork() bool { return c == WriteFailed || c == DiskFull || c == NoLog }

// patience returns how long a fault must last, while other nodes could do better, before the node steps aside.
func (c Cause) patience(leader bool) time.Duration {
	switch {
	case c == DiskStalled && !leader, c == DiskSlow: // a quorum does not wait for a follower
		return 8 * time.Second
	case c == Partitioned, c == NoLog: // longer than reconnecting and moving the leader
		return 5 * time.Second
	}
	return time.Second // by then, the other nodes have reported a fault that they share
}

// Fault is something that keeps a node from working. The zero value means that there is none.
type Fault struct {
	Cause  Cause
	Detail string // may name paths and vendors' hosts
}

// String returns the cause and the detail.
func (f Fault) String() string {
	if f.Detail == "" {
		return string(f.Cause)
	}
	return fmt.Sprintf("%s (%s)", f.Cause, f.Detail)
}

// Vitals is what a node has measured about itself.
type Vitals struct {
	nodehealth.Vitals
	Damaged error
	Lapsed  time.Duration // how long its leases have been expired
	Vendors error         // why it cannot reach vendors that another node reaches
}

// diskFault returns the worst fault of the node's disk and replica.
func (v *Vitals) diskFault() Fault {
	switch {
	case v.Stopped != nil, v.SyncErr != nil:
		return Fault{WriteFailed, cmp.Or(v.Full, v.SyncErr, v.Stopped).Error()}
	case v.Sync >= stalledSync:
		return Fault{Cause: DiskStalled}
	case v.Full != nil:
		return Fault{DiskFull, v.Full.Error()}
	case v.Damaged != nil:
		return Fault{Damaged, v.Damaged.Error()}
	case v.Sync >= slowSync:
		return Fault{DiskSlow, fmt.Sprintf("a sync takes %d ms", v.Sync.Milliseconds())}
	}
	return Fault{}
}

// diskWorks reports whether a restarted replica could write.
func (v *Vitals) diskWorks() bool { return v.SyncErr == nil && v.Full == nil && v.Sync < stalledSync }

// fault returns the node's worst fault.
func (v *Vitals) fault(c *Cluster) Fault {
	if f := v.diskFault(); f.Cause != "" {
		return f
	}
	switch peer := c.yieldsTo(); {
	case peer != "":
		return Fault{Partitioned, peer}
	case v.Lapsed >= lapseLimit:
		return Fault{Cause: NoLog}
	case v.Vendors != nil:
		return Fault{NoVendors, v.Vendors.Error()}
	}
	return Fault{}
}
