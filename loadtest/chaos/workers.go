package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"
)

// workerFaults apply to a topology with workers, in which a worker has the most shards.
var workerFaults = []fault{
	{name: "kill worker", run: killNodes(func(r roles) []int { return []int{r.owner} })},
	{name: "kill all workers", run: killNodes(func(r roles) []int { return r.allWorkers() })},
	{name: "pause worker", run: pauseNode(func(r roles) int { return r.owner }), frozen: true},
	{name: "cut off worker", run: cutOffWorker},
	{name: "worker without log", run: cutLogOffWorker},
	{name: "cut off core", run: cutOffCore},
	{name: "drain worker", run: drainWorker, inOrder: true},
	{name: "join worker", run: joinWorker},
}

func (s *stage) anyWorker(rng *rand.Rand) int { return s.cores + rng.IntN(s.workers) }

// cutOffWorker partitions a worker from the other nodes and the log.
func cutOffWorker(ctx context.Context, s *stage, rng *rand.Rand) []int {
	i, others := s.anyWorker(rng), append(s.all(), s.serverPlaces()...)
	s.filtered(ctx, []int{i}, s.drop("saddr", others, i), s.drop("daddr", others, i), time.Duration(5+rng.IntN(12))*time.Second)
	return []int{i}
}

// drainWorker replaces one worker.
func drainWorker(ctx context.Context, s *stage, rng *rand.Rand) []int {
	i := s.anyWorker(rng)
	s.replace(ctx, i)
	return []int{i}
}

// joinWorker adds a worker, lets it own shards for a while, and stops it. It must leave no trace among the members.
func joinWorker(ctx context.Context, s *stage, rng *rand.Rand) []int {
	name := s.hostGuest(ctx, rng)
	s.until(ctx, name+" has gone", func(list []member) bool {
		return !slices.ContainsFunc(list, func(m member) bool { return m.Name == name })
	})
	return nil
}

// cutLogOffWorker cuts a worker's connections to the log while it keeps gossiping, until its shards are assigned to others.
func cutLogOffWorker(ctx context.Context, s *stage, rng *rand.Rand) []int {
	i := s.anyWorker(rng)
	s.net.filter(ctx, i, nil, []string{"tcp dport { 4222, 7948 } drop"})
	s.until(ctx, nodeName(i)+" has failed", func(list []member) bool {
		return slices.ContainsFunc(list, func(m member) bool { return m.Name == nodeName(i) && m.State == "failed" && len(m.Shards) == 0 })
	})
	sleep(ctx, 3*time.Second)
	s.net.filter(ctx, i, nil, nil)
	s.ready(ctx, i)
	return []int{i}
}

// cutOffCore partitions a core node from the other core nodes. The workers can still reach it, and must move to the others.
func cutOffCore(ctx context.Context, s *stage, rng *rand.Rand) []int {
	i := rng.IntN(s.cores)
	s.filtered(ctx, []int{i}, s.drop("saddr", s.allCores(), i), s.drop("daddr", s.allCores(), i), 20*time.Second)
	return []int{i}
}
