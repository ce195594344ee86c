package journal_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// Occupants ends with the last response, even if the occupants use different NATS servers.
func TestClusterRooms(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	ctx, cancel := context.WithTimeout(t.Context(), 4*within)
	defer cancel()
	natstest.Listen(t, n.client(1), "node.rooms.occupant.*") // an operator's subscription, which never responds
	var all []*bus.Rooms
	for i, j := range append(n.nodes[:], openWith(t, n.edgeConfig())) {
		topic, err := j.Bus.Join(ctx, "rooms", func([]byte) {}, func() [][]byte { return nil })
		must(t, err)
		rooms := topic.Rooms(fmt.Sprint(i), func([]byte) {})
		t.Cleanup(rooms.Close)
		all = append(all, rooms)
	}
	const room = 7
	want := func(names ...string) {
		t.Helper()
		for _, rooms := range all {
			testkit.Eventually(t, fmt.Sprint("the occupants ", names), func() (found []string, ok bool) {
				must(t, rooms.Occupants(ctx, room, func(node string) { found = append(found, node) }))
				slices.Sort(found)
				return found, slices.Equal(found, names)
			})
		}
	}
	want()
	for _, rooms := range all {
		rooms.Occupy(room)
	}
	want("0", "1", "2", "3")
	all[2].Occupy(room)
	for _, rooms := range all {
		rooms.Vacate(room)
	}
	want("2")

	// A node that leaves while a request is on its way is not waited for.
	for i := range 1000 {
		var leaving sync.WaitGroup
		for _, rooms := range all {
			leaving.Go(func() {
				rooms.Occupy(room)
				rooms.Listen(ctx, room) // returns when the server has both subscriptions
				rooms.Vacate(room)
			})
		}
		call, cancel := context.WithTimeout(ctx, 20*time.Second)
		must(t, all[i%len(all)].Occupants(call, room, func(string) {}))
		cancel()
		leaving.Wait()
	}
}
