package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// A node without ClickHouse goes on delivering when its record log is full.
func TestDeliveriesWithoutAnalytics(t *testing.T) {
	t.Parallel()
	c := testConfig(t)
	c.Log.RecordBytes, c.Delivery.AllowPrivate = 16<<20, []string{"127.0.0.0/8"}
	n := startNode(t, c)
	taken := make(chan struct{}, 100)
	studio, err := vendors.StartStudioCloud(t.Context(), vendors.Config{Keep: 1, Notify: func(r vendors.Receipt) {
		if r.Taken && r.Repeat == 0 {
			taken <- struct{}{}
		}
	}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = studio.Close() })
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
		big := event.Record{V: event.Version, Node: "test", Audit: &event.Audit{At: time.Now(), Actor: "test", Action: "fill", Detail: strings.Repeat("x", 500<<10)}}
		if err := n.Journal.Record(t.Context(), "", &big); err != nil {
			t.Fatal(err)
		}
	}
	for i := range cap(taken) {
		_, err := n.Ingest.Publish(t.Context(), ingest.Draft{Channel: fmt.Sprint("a:", i%10), Type: "timeline.updated", Payload: []byte(timeline), Source: "api"})
		if err != nil {
			t.Fatal(err)
		}
	}
	for delivered := range cap(taken) {
		select {
		case <-taken:
		case <-time.After(testkit.Timeout):
			t.Fatalf("deliveries stand still after %d", delivered)
		}
	}
}
