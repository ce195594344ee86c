package main

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/natstest"
)

// natsServers is the size of an external NATS cluster.
const natsServers = 3

// externalFaults apply to a topology whose log is on external NATS servers. The nodes must keep accepting events
// unless they lose all servers.
var externalFaults = []fault{
	{name: "kill NATS leader", run: killServers(0)},
	{name: "kill NATS follower", run: killServers(1)},
	{name: "kill all NATS", run: killServers(0, 1, 2)},
	{name: "pause NATS leader", run: pauseServer(0), serving: true},
	{name: "pause NATS follower", run: pauseServer(1), serving: true},
	{name: "cut off NATS leader", run: cutOffServer(0, true), serving: true},
	{name: "cut off NATS follower", run: cutOffServer(1, true), serving: true},
	{name: "cut NATS routes", run: cutOffServer(0, false), serving: true},
}

// externalTopologyFaults adds the faults of nodes that need no core node.
func externalTopologyFaults() []fault {
	general := []string{"none", "full queue", "ClickHouse away", jumpClock, "roll all"}
	return slices.Concat(
		slices.DeleteFunc(slices.Clone(faults), func(f fault) bool { return !slices.Contains(general, f.name) }),
		slices.DeleteFunc(slices.Clone(workerFaults), func(f fault) bool { return f.name == "cut off core" }),
		externalFaults,
	)
}

// serverPlaces returns the places of the external servers. They follow the nodes and the node that joins.
func (t topology) serverPlaces() []int {
	if !t.external {
		return nil
	}
	return indexes(t.size()+1, t.size()+1+natsServers)
}

// startServers builds and starts the external servers.
func (s *stage) startServers() {
	binary := must.Get(natstest.Build(s.Ctx, s.dir))
	var places [natsServers]natstest.Place
	for i, p := range s.serverPlaces() {
		places[i] = natstest.Place{
			Clients: s.net.addr(p) + ":4222", Routes: s.net.addr(p) + ":6222", Prefix: []string{"ip", "netns", "exec", s.net.namespace(p)},
		}
	}
	s.servers = must.Get(natstest.StartCluster(binary, s.dir, places))
	s.Cleanup(s.servers.Close)
}

// serverAfterLeader waits until all replicas are current, and returns the server that is offset places after the leader
// of the events.
func (s *stage) serverAfterLeader(offset int) int {
	var leader int
	s.await("the NATS servers are current", time.Minute, func(ctx context.Context) (_ bool, err error) {
		leader, err = s.servers.Leader(ctx, "EV")
		return true, err
	})
	return (leader + offset) % natsServers
}

// killServers kills the servers at the given offsets from the leader, and restarts them a few seconds later. Only the
// loss of all servers excuses the nodes.
func killServers(offsets ...int) faultFunc {
	return func(s *stage) (hit []int) {
		leader := s.serverAfterLeader(0)
		for _, offset := range offsets {
			s.servers.Process((leader + offset) % natsServers).Kill()
		}
		if len(offsets) == natsServers {
			hit = s.all()
		}
		s.Sleep(s.seconds(1, 10))
		for _, offset := range offsets {
			must.Do(s.servers.Start((leader + offset) % natsServers))
		}
		s.serverAfterLeader(0)
		return hit
	}
}

// pauseServer suspends a server with SIGSTOP, for longer than an election timeout.
func pauseServer(offset int) faultFunc {
	return func(s *stage) []int {
		must.Do(s.servers.Process(s.serverAfterLeader(offset)).Pause(s.Ctx, s.seconds(8, 21)))
		return s.all()
	}
}

// cutOffServer partitions a server from the other servers, and also from the nodes if fromNodes is true. The partition
// can outlast the time that a publish may take, so the nodes must move to another server.
func cutOffServer(offset int, fromNodes bool) faultFunc {
	return func(s *stage) []int {
		others := s.serverPlaces()
		if fromNodes {
			others = append(others, s.all()...)
		}
		s.cutOff([]int{others[s.serverAfterLeader(offset)]}, others, s.seconds(16, 23))
		return s.all()
	}
}
