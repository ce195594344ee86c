// Package client lets a product's backend publish events to wedsync, check their delivery status, read and change
// weddings, and create the tokens that browsers and phones connect with.
//
//	c, err := client.New(client.Config{URL: "https://wedsync.example.com", Key: os.Getenv("WEDSYNC_KEY")})
//	done, err := c.Publish(ctx, client.Event{
//		Channels: []string{"couple:updates:c1", "supplier:dashboard:42"}, Type: "timeline.updated",
//		WeddingID: "c1", Payload: map[string]any{"ceremonyTime": "2027-06-12T16:00:00+02:00"},
//	})
//
// Publish returns once the event is stored durably. It retries while the node is unavailable. Every event has an
// ID, so a retry does not store the event twice.
//
// [Client.Operations] has a method for every operation of the API. The other methods of Client are shortcuts for the most
// common ones.
//
//	w, err := c.Operations().PatchWedding(ctx, "c1", client.WeddingPatch{
//		Place: client.Set("Old Mill"), Room: client.Null[string](),
//	}, nil)
//
// "make generate-clients" generates the operations and most types from the OpenAPI document, as the directory codegen
// describes. Their names are as stable as the others.
//
// The package imports only the standard library and starts no goroutines. It belongs to the server's module, so
// importing it adds that module's requirements and Go version to an application; docs/build/api.md shows how to avoid
// this. The js directory contains the equivalent JavaScript client.
package client
