package upgrade_test

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"

	"github.com/centrifugal/centrifuge-go"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// checkPresence checks that a watcher on each node, whichever release it runs, sees a guest of each node join and
// leave, and counts the clients of all nodes.
func (c *cluster) checkPresence(ctx context.Context, channel string) {
	c.t.Helper()
	var joins, leaves [nodes]atomic.Int32
	var watchers [nodes]*centrifuge.Subscription
	for i := range watchers {
		var client *centrifuge.Client
		client, watchers[i] = c.enter(ctx, i, channel, func(s *centrifuge.Subscription) {
			s.OnJoin(func(centrifuge.JoinEvent) { joins[i].Add(1) })
			s.OnLeave(func(centrifuge.LeaveEvent) { leaves[i].Add(1) })
		})
		defer client.Close() //nolint:gocritic // all watchers must stay connected until the check ends
	}
	for i, watcher := range watchers {
		testkit.Eventually(c.t, c.nodes[i].Name+" to count all watchers", func() (string, bool) {
			stats, err := watcher.PresenceStats(ctx)
			return fmt.Sprintf("%+v, %v", stats, err), err == nil && stats.NumClients == nodes
		})
		testkit.Eventually(c.t, c.nodes[i].Name+" to list all watchers", func() (string, bool) {
			var p event.Presence
			err := c.nodes[i].API.Call(ctx, http.MethodGet, "/api/channels/"+channel+"/presence", nil, &p)
			return fmt.Sprintf("%+v, %v", p, err), err == nil && len(p.Items) == nodes && !p.Partial
		})
	}
	for i := range nodes {
		guest, _ := c.enter(ctx, i, channel, func(*centrifuge.Subscription) {})
		guest.Close()
	}
	for i := range nodes {
		// A watcher also sees itself and the later watchers join.
		testkit.Eventually(c.t, c.nodes[i].Name+" to see the guests join and leave", func() ([2]int, bool) {
			joined, left := int(joins[i].Load()), int(leaves[i].Load())
			return [2]int{joined, left}, joined >= 2*nodes-i && left == nodes
		})
	}
}

// enter subscribes a new client at a node, with joins and leaves. The caller must close the client.
func (c *cluster) enter(ctx context.Context, node int, channel string, prepare func(*centrifuge.Subscription)) (*centrifuge.Client, *centrifuge.Subscription) {
	c.t.Helper()
	client := centrifuge.NewJsonClient(c.nodes[node].WebSocketURL(), centrifuge.Config{
		ReadTimeout: testkit.Timeout, HandshakeTimeout: testkit.Timeout, WriteTimeout: testkit.Timeout,
	})
	sub, err := client.NewSubscription(channel, centrifuge.SubscriptionConfig{JoinLeave: true})
	if err != nil {
		c.t.Fatal(err)
	}
	subscribed := make(chan struct{}, 1)
	sub.OnSubscribed(func(centrifuge.SubscribedEvent) { subscribed <- struct{}{} })
	prepare(sub)
	if err := sub.Subscribe(); err != nil {
		c.t.Fatal(err)
	}
	if err := client.Connect(); err != nil {
		c.t.Fatal(err)
	}
	select {
	case <-subscribed:
	case <-ctx.Done():
		c.t.Fatalf("%s: cannot subscribe: %v", c.nodes[node].Name, ctx.Err())
	}
	return client, sub
}
