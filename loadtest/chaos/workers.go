package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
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
func cutOffWorker(ctx context.Context, s *stage, rng *rand.Rand) ([]int, error) {
	i, others := s.anyWorker(rng), append(s.all(), s.serverPlaces()...)
	return []int{i}, s.filtered(ctx, []int{i}, s.drop("saddr", others, i), s.drop("daddr", others, i), time.Duration(5+rng.IntN(12))*time.Second)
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

// cutLogOffWorker cuts a worker's connections to the log while it keeps gossiping, until its shards are assigned to others.
func cutLogOffWorker(ctx context.Context, s *stage, rng *rand.Rand) ([]int, error) {
	i := s.anyWorker(rng)
	if err := s.net.filter(ctx, i, nil, []string{"tcp dport { 4222, 7948 } drop"}); err != nil {
		return nil, err
	}
	err := s.until(ctx, nodeName(i)+" has failed", func(list []member) bool {
		return slices.ContainsFunc(list, func(m member) bool { return m.Name == nodeName(i) && m.State == "failed" && len(m.Shards) == 0 })
	})
	if err == nil {
		err = nodeproc.Sleep(ctx, 3*time.Second)
	}
	if err = errors.Join(err, s.net.filter(context.WithoutCancel(ctx), i, nil, nil)); err != nil {
		return nil, err
	}
	return []int{i}, s.ready(ctx, i)
}

// cutOffCore partitions a core node from the other core nodes. The workers can still reach it, and must move to the others.
func cutOffCore(ctx context.Context, s *stage, rng *rand.Rand) ([]int, error) {
	i := rng.IntN(s.cores)
	return []int{i}, s.filtered(ctx, []int{i}, s.drop("saddr", s.allCores(), i), s.drop("daddr", s.allCores(), i), 20*time.Second)
}
