package node_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestNodeSyncsBeforeEachResponseByDefault(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	n := testnode.Start(t)
	for i := range 100 {
		before := eventSyncs(t, n)
		publishNote(t, n)
		if eventSyncs(t, n) == before {
			t.Fatalf("response %d was not preceded by a sync", i+1)
		}
	}
}

func TestNodeDoesNotSyncEventsWithoutSyncAlways(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	n := testnode.Start(t, func(c *node.Config) {
		*c = c.WithDefaults()
		c.Log.SyncAlways = false
	})
	for range 10 {
		publishNote(t, n)
	}
	if got := eventSyncs(t, n); got != 0 {
		t.Errorf("%v syncs, want 0", got)
	}
}

func TestConfiguredSyncAlwaysSurvivesTheDefaults(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{"log: {shards: 4}": true, "log: {syncAlways: true}": true, "log: {syncAlways: false}": false} {
		c, err := node.ReadConfig(writeConfig(t, text), nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := c.WithDefaults().Log.SyncAlways; got != want {
			t.Errorf("%s: SyncAlways is %v, want %v", text, got, want)
		}
	}
}

func publishNote(t *testing.T, n *testnode.Node) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, n.URL()+"/api/channels/couple:updates:1/publish",
		strings.NewReader(`{"type":"note.added","payload":{}}`))
	if err != nil {
		t.Fatal(err)
	}
	req.Header = http.Header{"Authorization": {"Bearer " + n.APIKey().Reveal()}, "Content-Type": {"application/json"}}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	if body, err := io.ReadAll(resp.Body); err != nil || resp.StatusCode != http.StatusAccepted {
		t.Fatalf("publishing: %s, %s, %v", resp.Status, body, err)
	}
}

// eventSyncs returns the number of times that the node has synced the event log on demand.
func eventSyncs(t *testing.T, n *testnode.Node) float64 {
	t.Helper()
	families, err := n.Metrics.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			if family.GetName() == "wedsync_log_syncs_total" && m.GetLabel()[0].GetValue() == "events" {
				return m.GetCounter().GetValue()
			}
		}
	}
	t.Fatal("the node does not report syncs of the event log")
	return 0
}
