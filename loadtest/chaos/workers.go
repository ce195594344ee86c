package main

import (
	"time"

	"github.com/wedsync/wedsync/loadtest/rig"
)

// workerFaults apply to a topology with workers, in which a worker has the most shards.
var workerFaults = []fault{
	{name: "kill worker", run: killNodes(func(r roles) []int { return []int{r.owner} }), bound: inTime},
	{name: "kill all workers", run: killNodes(func(r roles) []int { return r.allWorkers() })},
	{name: "pause worker", run: pauseNode(func(r roles) int { return r.owner }), frozen: true, bound: inTime},
	{name: "cut off worker", run: cutOffWorker, bound: inTime},
	{name: "worker without log", run: cutLogOffWorker},
	{name: "cut off core", run: cutOffCore},
	{name: "drain worker", run: drainWorker, inOrder: true, bound: inTime},
	{name: "join worker", run: joinWorker, bound: inTime},
}

func (s *stage) anyWorker() int { return s.cores + s.rng.IntN(s.workers) }

// cutOffWorker partitions a worker from the other nodes and the log.
func cutOffWorker(s *stage) []int {
	return s.cutOff([]int{s.anyWorker()}, append(s.all(), s.serverPlaces()...), s.seconds(5, 16))
}

// drainWorker replaces one worker.
func drainWorker(s *stage) []int { return s.replace(s.anyWorker()) }

// joinWorker adds a worker, lets it own shards for a while, and stops it. It must leave no trace among the members.
func joinWorker(s *stage) []int {
	s.awaitMember(s.hostGuest(), "has gone", func(m rig.Member) bool { return m.Name == "" })
	return nil
}

// cutLogOffWorker cuts a worker's connections to the log while it keeps gossiping, until its shards are assigned to others.
func cutLogOffWorker(s *stage) []int {
	hit := []int{s.anyWorker()}
	s.net.filter(hit, nil, []string{"tcp dport { 4222, 7948 } drop"})
	s.awaitMember(nodeName(hit[0]), "has failed", func(m rig.Member) bool { return m.State == "failed" && len(m.Shards) == 0 })
	s.Sleep(3 * time.Second)
	s.net.filter(hit, nil, nil)
	s.awaitReady(s.nodes[hit[0]])
	return hit
}

// cutOffCore partitions a core node from the other core nodes. The workers can still reach it, and must move to the others.
func cutOffCore(s *stage) []int {
	return s.cutOff([]int{s.rng.IntN(s.cores)}, s.allCores(), 20*time.Second)
}
