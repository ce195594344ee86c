// This is edge/client/example_test.go of release 1.8.

package example

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/client"
)

// An event with ceremonyTime moves the ceremony.
func ExampleClient_Publish() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	c, stop := startNode(ctx)
	defer stop()

	published, err := c.Publish(ctx, client.Event{
		Channels:  []string{"couple:updates:c1", "supplier:dashboard:42"},
		Type:      "timeline.updated",
		WeddingID: "c1",
		Payload:   map[string]any{"ceremonyTime": "2027-06-12T16:00:00+02:00"},
	})
	check(err)
	fmt.Println("channels:", len(published.Channels))

	// The facts change shortly after the event has been stored.
	for range time.Tick(10 * time.Millisecond) {
		w, err := c.Wedding(ctx, "c1")
		check(err)
		if w.Start != firstStart {
			fmt.Println("start:", w.Start)
			break
		}
	}
	// Output:
	// channels: 2
	// start: 2027-06-12T16:00:00+02:00
}

// A version keeps a change from overwriting one that the caller has not seen.
func ExampleClient_PatchWedding() {
	ctx := context.Background()
	c, stop := startNode(ctx)
	defer stop()

	w, err := c.Wedding(ctx, "c1")
	check(err)
	ifUnchanged := client.PatchOptions{Version: &w.Version}

	patched, err := c.PatchWedding(ctx, "c1", client.WeddingChanges{Place: "Old Mill"}, ifUnchanged)
	check(err)
	fmt.Println("place:", patched.Place)

	_, err = c.PatchWedding(ctx, "c1", client.WeddingChanges{Place: "Boathouse"}, ifUnchanged)
	var stale *client.StaleVersionError
	fmt.Println("stale:", errors.As(err, &stale))
	// Output:
	// place: Old Mill
	// stale: true
}

// An item that follows the ceremony moves with it.
func ExampleClient_SetItem() {
	ctx := context.Background()
	c, stop := startNode(ctx)
	defer stop()

	_, err := c.SetItem(ctx, "c1", client.Item{ID: "portraits", Title: "Portraits", After: "ceremony", Offset: 60}, client.PatchOptions{})
	check(err)
	_, err = c.PatchWedding(ctx, "c1", client.WeddingChanges{Start: "2027-06-12T16:00:00+02:00"}, client.PatchOptions{})
	check(err)

	schedule, err := c.Schedule(ctx, "c1")
	check(err)
	for _, item := range schedule.Items {
		fmt.Println(item.Start, item.Title)
	}
	// Output:
	// 2027-06-12T16:00:00+02:00 Ceremony
	// 2027-06-12T17:00:00+02:00 Portraits
}

const firstStart = "2027-06-12T15:00:00+02:00"

// startNode starts a temporary node with the wedding c1, whose ceremony is at firstStart. An application needs only client.New.
func startNode(ctx context.Context) (c *client.Client, stop func()) {
	dir, err := os.MkdirTemp("", "wedsync-client-")
	check(err)
	cfg := node.Config{Data: dir, Logger: zerolog.Nop()}
	cfg.HTTP.Addr = "127.0.0.1:0"
	cfg.ClickHouse.DSN = node.ClickHouseOff
	n, err := node.Start(ctx, cfg)
	check(err)
	check(n.Ready(ctx))

	c, err = client.New(client.Config{URL: n.URL(), Key: n.APIKey().Reveal()})
	check(err)
	_, err = c.PatchWedding(ctx, "c1", client.WeddingChanges{Couple: "Ana & Ben", Start: firstStart}, client.PatchOptions{})
	check(err)
	return c, func() { check(errors.Join(n.Close(), os.RemoveAll(dir))) }
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
