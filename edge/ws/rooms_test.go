package ws_test

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// relayedCluster is a cluster whose nodes reach the log through relays.
type relayedCluster struct {
	*fakeCluster
	log    *natstest.Server
	nodes  []*node
	relays []*natstest.Relay
}

// startRelayed starts the nodes n0, n1 and so on.
func startRelayed(t *testing.T, size int, change ...func(*ws.Config)) *relayedCluster {
	t.Helper()
	s := &relayedCluster{fakeCluster: &fakeCluster{handlers: map[string]map[string]peers.Handler{}}, log: natstest.Serve(t)}
	for i := range size {
		name, relay := fmt.Sprint("n", i), natstest.Between(t, s.log.Addr())
		j, err := journal.Open(t.Context(), journal.Config{URL: relay.URL(), Shards: 1, Logger: zerolog.Nop()})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := j.Close(context.Background()); err != nil {
				t.Error(err)
			}
		})
		among := func(c *ws.Config) {
			c.Nodes, c.Node, c.CheckInterval = clusterMember{j.Bus, s.fakeCluster, name}, name, time.Hour
		}
		s.nodes, s.relays = append(s.nodes, startNode(t, j, append([]func(*ws.Config){among}, change...)...)), append(s.relays, relay)
	}
	return s
}

// received returns how many messages the subscriptions that match a filter have received.
func (s *relayedCluster) received(filter string) (subscriptions, messages int) {
	for _, sub := range s.log.Subscriptions() {
		if server.SubjectMatchesFilter(sub.Subject, filter) {
			subscriptions, messages = subscriptions+1, messages+int(sub.Msgs)
		}
	}
	return subscriptions, messages
}

func (s *fakeCluster) requests() map[string]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.asked)
}

// The messages that joins, leaves and presence cause are the same in a small and a large cluster.
func TestPresenceCostIgnoresClusterSize(t *testing.T) {
	t.Parallel()
	for _, size := range []int{3, 9} {
		t.Run(fmt.Sprint(size, " nodes"), func(t *testing.T) {
			t.Parallel()
			s := startRelayed(t, size)
			broadcasts := natstest.Listen(t, s.log.Connect(t), "node.arrivals")
			for i, n := range s.nodes { // every node has a client whose channel has no watcher
				dialConnected(t, n, all(t)).subscribe(fmt.Sprint("supplier:elsewhere:", i%2))
			}
			stays := dialConnected(t, s.nodes[1], watchToken(t, "stays"))
			watcher := dialConnected(t, s.nodes[0], watchToken(t, "watcher"))
			watcher.joinLeave(channel)
			watcher.wantArrival("watcher", false)
			stays.subscribe(channel)
			watcher.wantArrival("stays", false)
			guest := dialConnected(t, s.nodes[1], watchToken(t, "guest"))
			guest.subscribe(channel)
			watcher.wantArrival("guest", false)
			_ = guest.conn.Close()
			watcher.wantArrival("guest", true)
			testkit.Eventually(t, "one subscription to receive three joins and a leave", func() ([2]int, bool) {
				subscriptions, messages := s.received("node.arrivals.room.*")
				return [2]int{subscriptions, messages}, subscriptions == 1 && messages == 4
			})

			if p, err := s.nodes[2].server.Present(t.Context(), channel); err != nil || p.Clients != 2 || p.Partial {
				t.Errorf("presence is %+v, %v; want two clients", p, err)
			}
			if p, err := s.nodes[2].server.Present(t.Context(), "supplier:empty:1"); err != nil || p.Clients != 0 || p.Partial {
				t.Errorf("presence of an empty channel is %+v, %v", p, err)
			}
			// The watcher's node also looks for the channel's clients, which may be before or after n1 has any.
			if asked := s.requests(); len(asked) != 2 || asked["n0"] != 1 || asked["n1"] > 2 {
				t.Errorf("presence requests by receiver: %v; want only n0 and n1", asked)
			}
			if _, messages := s.received("node.arrivals.occupant.*"); messages > 4 {
				t.Errorf("two searches reached nodes %d times; want at most twice each", messages)
			}
			for len(broadcasts) > 0 {
				if m := <-broadcasts; !bytes.Contains(m.Data, []byte(`"begun":true`)) {
					t.Errorf("all nodes received %s", m.Data)
				}
			}

			// The node stops listening with its last watcher, although it still has a subscriber.
			dialConnected(t, s.nodes[0], all(t)).subscribe(channel)
			_ = watcher.conn.Close()
			testkit.EventuallyEqual(t, "the subscriptions to joins and leaves", 0, func() int {
				subscriptions, _ := s.received("node.arrivals.room.*")
				return subscriptions
			})
			_ = stays.conn.Close()
			testkit.EventuallyEqual(t, "the subscriptions of nodes with clients", size+1, func() int {
				subscriptions, _ := s.received("node.arrivals.occupant.*")
				return subscriptions
			})
		})
	}
}

func TestPresenceWithASlowNode(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	s := startRelayed(t, 3, func(c *ws.Config) {
		if c.Node == "n0" {
			c.NodeTimeout = 200 * time.Millisecond
		}
	})
	const other = "supplier:dashboard:7"
	for _, n := range s.nodes {
		dialConnected(t, n, all(t)).subscribe(channel)
	}
	dialConnected(t, s.nodes[0], all(t)).subscribe(other)
	asks := dialConnected(t, s.nodes[0], all(t))
	s.relays[2].Hold(true, true)
	defer s.relays[2].Hold(false, false)

	if p, err := s.nodes[1].server.Present(t.Context(), other); err != nil || p.Clients != 1 || p.Partial {
		t.Errorf("a channel without clients on the slow node: %+v, %v", p, err)
	}
	testkit.Eventually(t, "the clients of the nodes that respond", func() (int, bool) { // a stall can make n1 late too
		p, err := s.nodes[0].server.Present(t.Context(), channel)
		if err != nil || !p.Partial {
			t.Fatalf("a channel with clients on the slow node: %+v, %v; want a partial result", p, err)
		}
		return p.Clients, p.Clients == 2
	})
	if got := asks.ok(fmt.Sprintf(`"presence_stats":{"channel":%q}`, channel)).PresenceStats.NumClients; got < 1 || got > 2 {
		t.Errorf("a client counts %d clients; want those of the nodes that respond", got)
	}
	if got := metric(t, s.nodes[0], "wedsync_ws_presence_partial_total"); got < 2 {
		t.Errorf("%v partial results were counted", got)
	}

	s.relays[2].Hold(false, false)
	if p, err := s.nodes[1].server.Present(t.Context(), channel); err != nil || p.Clients != 3 || p.Partial {
		t.Errorf("after the node has recovered: %+v, %v", p, err)
	}
	s.mu.Lock()
	s.away = "n2" // it is found, but its request fails
	s.mu.Unlock()
	if p, err := s.nodes[1].server.Present(t.Context(), channel); err != nil || p.Clients != 2 || !p.Partial {
		t.Errorf("with an unreachable node: %+v, %v", p, err)
	}
}

// A node that appears is asked only about the watched channels on which it has clients.
func TestNewNodeIsAskedOnlyAboutItsChannels(t *testing.T) {
	t.Parallel()
	s := startRelayed(t, 2, func(c *ws.Config) { c.CheckInterval = 10 * time.Millisecond })
	c, list := dialConnected(t, s.nodes[0], watchToken(t, "watcher")), map[string]string{}
	const channels = 20
	idle := dialConnected(t, s.nodes[0], watchToken(t, "idle"))
	for i := range channels {
		idle.do(fmt.Sprintf(`"subscribe":{"channel":"supplier:idle:%d","join_leave":true}`, i))
	}
	c.joinLeave(channel)
	dialConnected(t, s.nodes[1], watchToken(t, "guest")).subscribe(channel)
	c.keepAs(list, "guest", "watcher")
	s.mu.Lock()
	n1 := s.handlers["n1"]
	delete(s.handlers, "n1")
	s.mu.Unlock()
	c.keepAs(list, "watcher")
	s.mu.Lock()
	s.handlers["n1"] = n1
	s.mu.Unlock()
	c.keepAs(list, "guest", "watcher")
	if got := s.requests()["n1"]; got > 3 { // the first watcher, and each of the node's two appearances
		t.Errorf("the node got %d presence requests", got)
	}
}
