package main

import "time"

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
func killTwoForLong(s *stage) []int {
	s.roles() // waits until all nodes are up
	hit := s.kill(s.rng.Perm(s.cores)[:2])
	s.Sleep(twoAway)
	return s.restartLater(hit)
}

// cutOffTwo partitions the leader and another core node from the other three. The two can still reach each other.
func cutOffTwo(s *stage) []int { return s.cutOff(leaderAndOwner(s.roles()), s.all(), twoAway) }
