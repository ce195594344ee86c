package main

import (
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/internal/surge"
)

// offerSurge offers three times the spare capacity, and then half of it until the backlog is gone. It excuses no node.
func offerSurge(s *stage) []int {
	if s.surge == nil {
		// The name of a load test keeps its events apart from the campaign's mappings.
		cfg := surge.Config{Name: event.LoadRunPrefix + "00000001", Host: s.net.host(), Weddings: 150}
		for _, n := range s.nodes {
			cfg.Nodes = append(cfg.Nodes, n.API)
		}
		s.surge = surge.Start(cfg)
		s.Cleanup(s.surge.Close)
		s.surge.Populate(s.Ctx)
	}
	capacity := s.surge.Capacity(s.Ctx, 5*time.Second)
	res := s.surge.Run(s.Ctx, surge.Plan{Capacity: capacity, Times: 3, Lasts: s.seconds(5, 10), RecoverWithin: settleFor, Settle: time.Minute})
	must.Do(s.Ctx.Err())
	fmt.Fprintln(s.progress, res.Summary(), res.Details())
	if !res.Recovered {
		must.Failf("the nodes %s", res.RecoveryText())
	}
	if c := res.Check; !c.Clean() || c.Pending > 0 {
		must.Failf("%d deliveries were missing, %d reordered and %d wrong, and %d publishes failed; for example, %s",
			c.Lost+c.Pending, c.Reordered, c.Wrong, c.NotAllowed, c.Findings[0])
	}
	return nil
}
