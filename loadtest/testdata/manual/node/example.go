// This is cmd/wedsync/node/example_test.go of release 1.8.

package example

import (
	"context"
	"fmt"
	"os"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/ingest"
)

// This example embeds a node in a program. The API, the admin page and WebSockets are served at the node's URL.
func ExampleStart() {
	ctx := context.Background()
	data, err := os.MkdirTemp("", "wedsync")
	if err != nil {
		panic(err)
	}
	defer func() { _ = os.RemoveAll(data) }()

	n, err := node.Start(ctx, node.Config{
		Data:       data,
		HTTP:       node.HTTPConfig{Addr: "127.0.0.1:0"},
		ClickHouse: node.ClickHouseConfig{DSN: node.ClickHouseOff},
	})
	if err != nil {
		panic(err)
	}
	defer func() { _ = n.Close() }()

	seen := make(chan string)
	if _, err := n.System.Subscribe("couple:*", func(_ context.Context, e *event.Event, _ map[string]string) { seen <- e.Type }); err != nil {
		panic(err)
	}
	if _, err := n.Ingest.Publish(ctx, ingest.Draft{Channel: "couple:42", Type: "guests.updated", Payload: []byte(`{"guests":120}`), Source: "app"}); err != nil {
		panic(err)
	}
	fmt.Println(<-seen)
	// Output: guests.updated
}
