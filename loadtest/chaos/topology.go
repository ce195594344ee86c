package main

import (
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// topology is the shape of a cluster, with the faults that apply to it. The core nodes come first in a stage's
// nodes, and the workers follow them. Clients use all nodes.
type topology struct {
	name    string
	cores   int // nodes that store the log, each on its own disk
	workers int // nodes that own the shards and store nothing
	// external means that the log is on external NATS servers, and that there are no core nodes.
	external bool
	faults   []fault
}

var topologies = []topology{
	{name: "cores", cores: 3, faults: faults},
	{name: "five", cores: 5, faults: slices.Concat(faults, fiveFaults)},
	{name: "workers", cores: 3, workers: 3, faults: slices.Concat(faultsExcept("kill owner", "pause owner", "upgrade", "join"), workerFaults)},
	{name: "external", workers: 3, external: true, faults: externalTopologyFaults()},
	{name: "single", cores: 1, faults: singleFaults},
}

func topologyNames() string {
	var names []string
	for _, t := range topologies {
		names = append(names, t.name)
	}
	return strings.Join(names, ", ")
}

func topologyNamed(name string) topology {
	i := slices.IndexFunc(topologies, func(t topology) bool { return t.name == name })
	if i < 0 {
		must.Failf("unknown topology %q; use one of %s", name, topologyNames())
	}
	return topologies[i]
}

// faultsExcept returns the faults of three core nodes, without the named ones.
func faultsExcept(names ...string) []fault {
	return slices.DeleteFunc(slices.Clone(faults), func(f fault) bool { return slices.Contains(names, f.name) })
}

// pick returns the faults in a comma-separated list, or all faults if it is empty.
func (t topology) pick(names string) (chosen []fault) {
	if names == "" {
		return t.faults
	}
	for name := range strings.SplitSeq(names, ",") {
		i := slices.IndexFunc(t.faults, func(f fault) bool { return f.name == name })
		if i < 0 {
			must.Failf("unknown fault %q for the topology %s; see go doc ./loadtest/chaos for the list", name, t.name)
		}
		chosen = append(chosen, t.faults[i])
	}
	return chosen
}

// size returns the number of nodes.
func (t topology) size() int { return t.cores + t.workers }

// alone reports whether there is only one node, which is in no cluster.
func (t topology) alone() bool { return t.size() == 1 }

// all, allCores and allWorkers return the indexes of nodes.
func (t topology) all() []int        { return indexes(0, t.size()) }
func (t topology) allCores() []int   { return indexes(0, t.cores) }
func (t topology) allWorkers() []int { return indexes(t.cores, t.size()) }

func indexes(from, to int) (all []int) {
	for i := from; i < to; i++ {
		all = append(all, i)
	}
	return all
}

func without(all []int, exceptions ...int) []int {
	return slices.DeleteFunc(slices.Clone(all), func(i int) bool { return slices.Contains(exceptions, i) })
}

// defaultPace leaves two cores enough time to catch up after a fault. Each further node takes a share of them.
func (t topology) defaultPace() time.Duration {
	if t.size() > 3 {
		return time.Second
	}
	return 500 * time.Millisecond
}
