package fitness

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/cluster"
)

// Report is what a witness says about itself. Fields are only ever added, because other releases read it.
type Report struct {
	Node      string        `json:"node"`
	Cause     Cause         `json:"cause,omitempty"` // of its fault, even if it has not stepped aside
	Sync      time.Duration `json:"sync,omitempty"`
	Lapsed    time.Duration `json:"lapsed,omitempty"`
	Unreached []string      `json:"unreached,omitempty"`
}

// Report returns the report of a node with these vitals.
func (v *Vitals) Report(c *Cluster) Report {
	return Report{Node: c.Self, Cause: v.fault(c).Cause, Sync: v.Sync, Lapsed: v.Lapsed, Unreached: c.Unreached}
}

// Witness is another node with which a node compares itself.
type Witness struct {
	cluster.Member
	Report      // the latest; zero until the first arrives
	Fresh  bool // the report is recent
}

// Cluster is what a node knows about the others.
type Cluster struct {
	Self      string
	Size      int       // the number of witnesses that there should be, including this node if it is one
	Witnesses []Witness // the other witnesses that are running
	Unreached []string  // the running core nodes to which this core node has no connection
}

func (c *Cluster) count(matches func(*Witness) bool) (n int) {
	for i := range c.Witnesses {
		if matches(&c.Witnesses[i]) {
			n++
		}
	}
	return n
}

// successors returns the number of witnesses that could take shards now.
func (c *Cluster) successors() int {
	return c.count(func(w *Witness) bool {
		return w.State == cluster.Up && !w.Failed && w.Cause == ""
	})
}

// hasBetterQuorum reports whether a majority of the core nodes have just reported disks that are much faster than own.
// It ignores their leases, which this node's disk may be holding up.
func (c *Cluster) hasBetterQuorum(own time.Duration) bool {
	better := c.count(func(w *Witness) bool {
		if !w.Fresh || w.CutOff || w.Cause == WriteFailed {
			return false
		}
		return w.Sync < max(own/4, slowSync/2)
	})
	return better > c.Size/2
}

// writes reports whether the leases of any witness have been valid within a period.
func (c *Cluster) writes(within time.Duration) bool {
	return c.count(func(w *Witness) bool { return w.Fresh && w.Lapsed < within }) > 0
}

// yieldsTo returns a fit node that this node cannot reach and must give way to, or "". Of two such nodes, the one with
// fewer connections yields, and otherwise the one with the greater name. Third nodes supply the numbers, because the two
// may not get each other's reports.
func (c *Cluster) yieldsTo() string {
	for _, peer := range c.Witnesses {
		if peer.Failed || !slices.Contains(c.Unreached, peer.Name) {
			continue
		}
		own := len(c.Unreached)
		theirs := 1 + c.count(func(w *Witness) bool { return slices.Contains(w.Unreached, peer.Name) })
		if own > theirs || own == theirs && c.Self > peer.Name {
			return peer.Name
		}
	}
	return ""
}
