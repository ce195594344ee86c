package cores

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A cluster has three or five core nodes, and each of them stores a replica of every stream.
const (
	smallCluster = 3
	largeCluster = 5
)

// ReplicasFor returns the number of replicas for a new log with the given number of core nodes.
func ReplicasFor(cores int) int {
	if cores >= largeCluster {
		return largeCluster
	}
	return smallCluster
}

// layout describes where the streams are stored.
type layout struct {
	cores   []string          // the members of the log's cluster, sorted
	waiting []string          // the connected core nodes that are not members yet, sorted
	streams []placement       // the event log is last
	lags    map[string]uint64 // see largeLags
}

// placement describes where one stream is stored.
type placement struct {
	name     string
	replicas int      // the configured number
	nodes    []string // the nodes that are assigned a replica
	changing bool     // JetStream is adding or removing a replica
	bytes    int64
}

// wanted returns the number of replicas that every stream should have, or 0 if they should keep theirs. fixed is the
// configured number, or 0. Four core nodes are a cluster of three or five in which a node is being replaced.
func (l layout) wanted(fixed int) int {
	switch n := len(l.cores); {
	case fixed > n, fixed > 0 && fixed < smallCluster:
		return 0
	case fixed > 0:
		return fixed
	case n == smallCluster, n >= largeCluster:
		return ReplicasFor(n)
	}
	return 0
}

// split returns the streams that have the wanted number of replicas, and those that do not have it yet.
func (l layout) split(wanted int) (done, pending []placement) {
	for _, s := range l.streams {
		if wanted == 0 || s.replicas == wanted && !s.changing {
			done = append(done, s)
		} else {
			pending = append(pending, s)
		}
	}
	return done, pending
}

// describe reports how the streams differ from the wanted number of replicas, or returns "" if they do not.
func (l layout) describe(fixed int) string {
	wanted, needed := l.wanted(fixed), fixed
	if done, pending := l.split(wanted); len(pending) > 0 {
		text := fmt.Sprintf("%d of %d streams have %d replicas", len(done), len(l.streams), wanted)
		if wanted == largeCluster {
			text += ", so the log cannot survive the loss of two core nodes yet"
		}
		return text
	}
	for _, s := range l.streams {
		needed = max(needed, s.replicas)
	}
	var troubles []string
	if needed > len(l.cores) {
		troubles = append(troubles, fmt.Sprintf("the log needs %d core nodes for its replicas but has %d", needed, len(l.cores)))
	}
	for _, name := range l.waiting { // the delay is peerRemoveTimeout in nats-server's raft.go
		troubles = append(troubles, name+" has no replica and waits to join the log, which takes about five minutes after a removal")
	}
	if needed > len(l.cores)+len(l.waiting) {
		troubles = append(troubles, "add a core node")
	}
	return strings.Join(troubles, "; ")
}

// stores reports whether a node is assigned a replica of any stream.
func (l layout) stores(node string) bool {
	return slices.ContainsFunc(l.streams, func(s placement) bool { return slices.Contains(s.nodes, node) })
}

// capacity is a core node's response on capacitySubject.
type capacity struct {
	Fixed  int   `json:"fixed,omitempty"`  // its configured number of replicas
	Spare  int64 `json:"spare"`            // the disk space that new replicas may use
	Failed bool  `json:"failed,omitempty"` // its replicas are not working
}

// obstacle returns why the numbers of replicas must not change now, or "" if they may. nodes has the responses of the
// core nodes.
func (l layout) obstacle(fixed int, nodes map[string]capacity) string {
	for _, name := range l.cores {
		if _, ok := nodes[name]; !ok {
			return name + " is offline"
		}
	}
	wanted := l.wanted(fixed)
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		var need int64
		for _, s := range l.streams {
			if s.replicas < wanted && !slices.Contains(s.nodes, name) {
				need += s.bytes
			}
		}
		switch c := nodes[name]; {
		case c.Failed:
			return "the replicas on " + name + " are not working"
		case l.wanted(c.Fixed) != wanted:
			return name + " is configured for a different number of replicas"
		case need > 0 && need > c.Spare:
			return fmt.Sprintf("%s needs %d MiB more free disk space", name, (need-c.Spare)>>20+1)
		}
	}
	return ""
}
