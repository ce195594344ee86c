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
	{name: "drain worker", run: drainWorker, inOrder: true},
	{name: "join worker", run: joinWorker},
}

func (s *stage) anyWorker(rng *rand.Rand) int { return s.cores + rng.IntN(s.workers) }

// cutOffWorker partitions a worker from the other nodes.
func cutOffWorker(ctx context.Context, s *stage, rng *rand.Rand) ([]int, error) {
	i := s.anyWorker(rng)
	return []int{i}, s.filtered(ctx, []int{i}, s.drop("saddr", s.all(), i), s.drop("daddr", s.all(), i), time.Duration(5+rng.IntN(12))*time.Second)
}

// drainWorker replaces one worker.
func drainWorker(ctx context.Context, s *stage, rng *rand.Rand) ([]int, error) {
	i := s.anyWorker(rng)
	return []int{i}, s.replace(ctx, i)
}

// joinWorker adds a worker, lets it own shards for a while, and stops it. It must leave no trace among the members.
func joinWorker(ctx context.Context, s *stage, rng *rand.Rand) ([]int, error) {
	name, err := s.hostGuest(ctx, rng)
	if err != nil {
		return nil, err
	}
	return nil, s.until(ctx, name+" has gone", func(list []member) bool {
		return !slices.ContainsFunc(list, func(m member) bool { return m.Name == name })
	})
}
