package main

import (
	"context"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// delayLeaderSyncs delays each sync of the log's leader.
func delayLeaderSyncs(delay time.Duration) faultFunc {
	return func(s *stage) []int {
		hit := []int{s.roles().leader}
		return s.holdFault(hit, s.delaySyncs(hit, delay))
	}
}

// freezeDisk blocks the leader's writes in the kernel, and not only its syncs.
func freezeDisk(s *stage) []int {
	i := s.roles().leader
	must.Do(s.disks[i].control(fsFreeze, 0))
	return s.holdFault([]int{i}, func() { must.Do(s.disks[i].control(fsThaw, 0)) })
}

// stallAllDisks stalls the syncs of all core nodes.
func stallAllDisks(s *stage) []int {
	repair := s.delaySyncs(s.allCores(), stalled)
	s.Sleep(s.hold)
	repair()
	s.awaitHealthy(returnWithin)
	return s.all()
}

// failSyncs fails the syncs of one node for two seconds.
func failSyncs(s *stage) []int {
	i := s.rng.IntN(s.cores)
	s.gates[i].failing.Store(true)
	s.Sleep(2 * time.Second)
	s.gates[i].failing.Store(false)
	s.Sleep(waitLimit) // a dead replica looks current until it has fallen behind
	s.awaitHealthy(returnWithin)
	return []int{i}
}

// fillDisk keeps a node's disk full, even if the node deletes files.
func fillDisk(s *stage) []int {
	i := s.rng.IntN(s.cores)
	s.disks[i].fill()
	stop := s.repeat(func(context.Context) { s.disks[i].fill() })
	return s.holdFault([]int{i}, func() {
		stop()
		if s.nodes[i].Process.CheckReady(s.Ctx) == nil {
			s.problemf("%s reports ready although its disk is full", nodeName(i))
		}
		s.disks[i].unfill()
	})
}

// dependOn returns a fault that stops other core nodes, so that the log needs the given node's replica for its quorum.
func dependOn(node int) fault {
	return fault{name: "depend on " + nodeName(node), inOrder: true, bound: inTime, run: func(s *stage) []int {
		others := without(s.allCores(), node)[:s.cores/2]
		for _, i := range others {
			s.stopNode(s.nodes[i])
		}
		wedding := weddingRegister(s.nodes[node].API, fmt.Sprintf("quorum-%d", len(s.windows)))
		if err := wedding.write(s.Ctx, 1); err != nil {
			s.problemf("no wedding can be saved while the log depends on %s: %v", nodeName(node), err)
		}
		s.Sleep(waitLimit) // any other dead stream makes an event late
		s.start(others...)
		return others
	}}
}

// emptyDisk replaces a node with one that has the same name and an empty disk.
func emptyDisk(s *stage) []int {
	i := s.rng.IntN(s.cores)
	s.nodes[i].Kill()
	s.Sleep(s.seconds(1, 5))
	s.disks[i].empty()
	s.start(i)
	return []int{i}
}
