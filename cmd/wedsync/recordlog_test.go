package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/edge/ingest"
)

// A node without ClickHouse goes on delivering when its record log is full.
func TestDeliveriesWithoutAnalytics(t *testing.T) {
	t.Parallel()
	c := testConfig(t)
	c.Log.RecordBytes, c.Delivery.AllowPrivate = 16<<20, []string{"127.0.0.0/8"}
	n := startNode(t, c)
	studio := n.StartVendors().StudioCloud
	in, secrets := studio.Integration("studio")
	if _, err := n.Registry.Put(t.Context(), in); err != nil {
		t.Fatal(err)
	}
	if err := n.Registry.SetSecrets(t.Context(), in.ID, map[string]event.Secret{"signing": secrets.Current("signing")}); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Registry.PutMapping(t.Context(), event.Mapping{ID: "all", Pattern: "a:*", Targets: []event.Target{{Integration: in.ID}}}); err != nil {
		t.Fatal(err)
	}
	for counted(t, n.URL(), "wedsync_log_removed_total", "records") == 0 {
		big := event.Record{V: event.Version, Node: "test", Audit: &event.Audit{At: n.Now(), Actor: "test", Action: "fill", Detail: strings.Repeat("x", 500<<10)}}
		if err := n.Journal.Record(t.Context(), "", &big); err != nil {
			t.Fatal(err)
		}
	}
	const events = 100
	for i := range events {
		_, err := n.Ingest.Publish(t.Context(), ingest.Draft{Channel: fmt.Sprint("a:", i%10), Type: "timeline.updated", Payload: []byte(timeline), Source: "api"})
		if err != nil {
			t.Fatal(err)
		}
	}
	testnode.ExpectEqual(n, "the deliveries", events, func() int { return len(taken(studio)) })
}
