package e2e_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/centrifugal/centrifuge-go"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// checkPresence connects one Go SDK client to each node. Every node must list all the clients, and every earlier
// client must be notified when the last one joins.
func checkPresence(ctx context.Context, t *testing.T, nodes ...*testNode) {
	t.Helper()
	const channel = "presence:here"
	var clients []*centrifuge.Client
	var subs []*centrifuge.Subscription
	joined := make(chan string, 100) // join events received by all clients except the last
	defer func() {
		for _, client := range clients {
			client.Close()
		}
	}()
	for i, s := range nodes {
		client := centrifuge.NewProtobufClient(s.WebSocketURL(), centrifuge.Config{
			ReadTimeout: testkit.Timeout, HandshakeTimeout: testkit.Timeout, WriteTimeout: testkit.Timeout,
		})
		clients = append(clients, client)
		sub, err := client.NewSubscription(channel, centrifuge.SubscriptionConfig{JoinLeave: true})
		if err != nil {
			t.Fatal(err)
		}
		there := make(chan struct{}, 1)
		sub.OnSubscribed(func(centrifuge.SubscribedEvent) { there <- struct{}{} })
		if i < len(nodes)-1 {
			sub.OnJoin(func(e centrifuge.JoinEvent) { joined <- e.Client })
		}
		if err := sub.Subscribe(); err != nil {
			t.Fatal(err)
		}
		if err := client.Connect(); err != nil {
			t.Fatal(err)
		}
		select {
		case <-there:
		case <-ctx.Done():
			t.Fatalf("%s: cannot subscribe: %v", s.Addr, ctx.Err())
		}
		subs = append(subs, sub)
	}
	for i, sub := range subs {
		testkit.Eventually(t, nodes[i].Addr+" to count all clients", func() (string, bool) {
			stats, err := sub.PresenceStats(ctx)
			return fmt.Sprintf("%+v, %v", stats, err), err == nil && stats.NumClients == len(nodes) && stats.NumUsers == 1
		})
	}
	all, err := subs[len(subs)-1].Presence(ctx)
	if err != nil || len(all.Clients) != len(clients) {
		t.Fatalf("presence %+v, %v", all, err)
	}
	joins := map[string]int{}
	for len(joins) < len(clients) || len(nodes) > 1 && maxCount(joins) < len(nodes)-1 {
		select {
		case id := <-joined:
			joins[id]++
		case <-ctx.Done():
			t.Fatalf("the clients received only these join events: %v", joins)
		}
	}
	for id := range joins {
		if _, ok := all.Clients[id]; !ok {
			t.Errorf("got a join event for %s, which is not present", id)
		}
	}
}

// maxCount returns the highest count. The last client to join has it, because all the others were notified.
func maxCount(joins map[string]int) (n int) {
	for _, times := range joins {
		n = max(n, times)
	}
	return n
}
