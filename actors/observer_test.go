package actors_test

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// awaitActor waits until the worst actor that matches q satisfies want.
func (n *node) awaitActor(description string, q observer.ActorQuery, want func(observer.ActorStatus) bool) {
	n.t.Helper()
	testkit.Eventually(n.t, description, func() (observer.ActorList, bool) {
		list := n.Actors(n.t.Context(), []string{n.name}, q)
		return list, len(list.Items) > 0 && want(list.Items[0])
	})
}

func (n *node) restartsByKind() map[string]float64 {
	n.t.Helper()
	families, err := n.metrics.Gather()
	if err != nil {
		n.t.Fatal(err)
	}
	restarts := map[string]float64{}
	for _, f := range families {
		if f.GetName() == "wedsync_actor_restarts_total" {
			for _, m := range f.GetMetric() {
				restarts[m.GetLabel()[0].GetValue()] = m.GetCounter().GetValue()
			}
		}
	}
	return restarts
}

func TestActorsShowBreakerAndBackoff(t *testing.T) {
	t.Parallel()
	for breaker, threshold := range map[string]int{"open": 1, "closed": 5} {
		t.Run(breaker, func(t *testing.T) {
			t.Parallel()
			n, s := start(t, func(c *actors.Config) {
				c.Breaker = delivery.BreakerConfig{Threshold: threshold, OpenFor: time.Hour}
				c.Retry = delivery.RetryPolicy{Waits: []time.Duration{time.Hour}}
			}), newSink(t)
			n.connect("studio", s)
			s.answers(always(http.StatusServiceUnavailable))
			n.publish("studio", "a", 0, 1)
			studio := observer.ActorQuery{Kind: "integration"}
			n.awaitActor("the backoff", studio, func(a observer.ActorStatus) bool {
				return a.ID == "studio" && *a.Shard == n.journal.ShardOf("studio") && a.State == "backoff" && a.Breaker == breaker && a.NextAttempt.After(time.Now())
			})
			n.awaitActor("the channel", observer.ActorQuery{Kind: "channel", ID: "supplier:dashboard:studio:a"}, func(a observer.ActorStatus) bool {
				return a.State == "running" && a.Breaker == ""
			})
			s.answers(always(http.StatusOK))
			if err := n.ResetBreaker(t.Context(), "studio"); err != nil {
				t.Fatal(err)
			}
			n.awaitActor("the recovery", studio, func(a observer.ActorStatus) bool {
				return a.State == "running" && a.Breaker == "closed" && a.NextAttempt.IsZero()
			})
		})
	}
}

func TestActorsShowAnActorThatWaitsForItsRestart(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *actors.Config) { c.Restart = job.RestartPolicy{Initial: time.Hour, Max: time.Hour} })
	n.connect("studio", newSink(t))
	n.BreakIntegration("studio")
	n.BreakIntegration("studio") // stays in the mailbox
	n.awaitActor("the pending restart", observer.ActorQuery{}, func(a observer.ActorStatus) bool {
		return a.ID == "studio" && a.State == "restarting" && a.Mailbox > 0 && a.RestartAt.After(time.Now()) && a.LastPanic.Text != ""
	})
}

func TestRestartsAreCountedByKind(t *testing.T) {
	t.Parallel()
	n := start(t, brittle)
	n.connect("studio", newSink(t))
	restarted := func(a observer.ActorStatus) bool {
		return a.State == "running" && a.Restarts == 1 && a.LastPanic != nil
	}
	n.BreakIntegration("studio")
	n.awaitActor("the integration's restart", observer.ActorQuery{Kind: "integration"}, restarted)
	n.BreakShard(0)
	n.awaitActor("the shard's restart", observer.ActorQuery{Kind: "shard"}, restarted)
	if got, want := n.restartsByKind(), map[string]float64{"host": 0, "shard": 1, "integration": 1, "channel": 0, "wedding": 0}; !maps.Equal(got, want) {
		t.Errorf("restarts: %v, want %v", got, want)
	}
}

func TestClusterActorsNameTheMissingNodes(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("n1", "n2")
	failing := func(err error) peers.Handler {
		return func(context.Context, string, []byte) ([]byte, error) { return nil, fmt.Errorf("node: %w", err) }
	}
	x := &exchange{handlers: map[string]peers.Handler{"old actors.list": failing(peers.ErrUnsupported), "slow actors.list": failing(context.DeadlineExceeded)}}
	first := c.join("n1", func(cfg *actors.Config) { cfg.Peers = end{x, "n1"} })
	c.join("n2", func(cfg *actors.Config) { cfg.Peers = end{x, "n2"} })
	list := testkit.Eventually(t, "the shards of both nodes", func() (observer.ActorList, bool) {
		list := first.Actors(t.Context(), []string{"slow", "old", "n2", "n1", "gone"}, observer.ActorQuery{Kind: "shard", Limit: 3})
		return list, list.Total == sharedShards && len(list.Totals) == 2
	})
	if len(list.Items) != 3 || list.Totals[0].Node != "n1" || list.Totals[1].Node != "n2" || len(list.Missing) != 3 {
		t.Fatalf("got %+v", list)
	}
	for i, want := range []string{"gone: it is not reachable", "old: it is still starting", "slow: it did not respond"} {
		if got := list.Missing[i].Node + ": " + list.Missing[i].Reason; !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
