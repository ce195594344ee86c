package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"
)

// fiveFaults apply to five core nodes, which must survive the loss of any two.
var fiveFaults = []fault{
	{name: "kill leader and owner", run: killNodes(leaderAndOwner)},
	{name: "kill two followers", run: killNodes(func(r roles) []int { return []int{r.owner, r.bystander} })},
	{name: "kill two for long", run: killTwoForLong},
	{name: "power cut two", run: cutPower(leaderAndOwner)},
	{name: "cut off two", run: cutOffTwo},
}

// twoAway is longer than a node waits for the log, so a publish fails if the other three nodes cannot store it.
const twoAway = 20 * time.Second

func leaderAndOwner(r roles) []int { return []int{r.leader, r.owner} }

// killTwoForLong kills any two core nodes, and keeps them down for longer than twoAway.
func killTwoForLong(ctx context.Context, s *stage, rng *rand.Rand) []int {
	hit := s.kill(ctx, func(roles) []int { return rng.Perm(s.cores)[:2] })
	sleep(ctx, twoAway)
	s.restartLater(ctx, hit, rng)
	return hit
}

// cutOffTwo partitions the leader and another core node from the other three. The two can still reach each other.
func cutOffTwo(ctx context.Context, s *stage, _ *rand.Rand) []int {
	hit := leaderAndOwner(s.roles(ctx))
	others := slices.DeleteFunc(s.all(), func(i int) bool { return slices.Contains(hit, i) })
	s.filtered(ctx, hit, s.drop("saddr", others, -1), s.drop("daddr", others, -1), twoAway)
	return hit
}
