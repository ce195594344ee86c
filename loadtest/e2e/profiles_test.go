package e2e_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// TestCrashDuringProfileSync kills the node in the middle of a profile sync. The restarted node must resume the sync,
// a repeated request must not send any profile twice, and each client must be counted once with the right outcome.
func TestCrashDuringProfileSync(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	sim, err := vendors.StartStudioCloud(ctx, vendors.Config{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sim.Close() })
	node := newTestNode(t, "--clickhouse", "off")
	node.start(ctx)
	in, secrets := sim.Integration("crm")
	in.Limits.MaxInFlight = 2
	if err := node.API.Connect(ctx, in, secrets); err != nil {
		t.Fatal(err)
	}

	const unchanged, updated, created, failed = 5, 5, 35, 5
	before := make([]event.Profile, unchanged+updated)
	for i := range before {
		before[i] = event.Profile{ClientID: fmt.Sprintf("c%d", i), Name: fmt.Sprintf("Couple %d", i)}
	}
	night := append([]event.Profile(nil), before...)
	for i := unchanged; i < len(night); i++ {
		night[i].Venue = "Old Mill"
	}
	for i := range created + failed {
		p := event.Profile{ClientID: fmt.Sprintf("new%d", i), Name: "Couple"}
		if i%(created/failed) == 0 && i/(created/failed) < failed {
			p.Name = "Odd"
		}
		night = append(night, p)
	}
	send := func(syncID string, profiles []event.Profile) (s event.ProfileSync) {
		body := map[string]any{"syncId": syncID, "profiles": profiles}
		if err := node.API.Call(ctx, http.MethodPost, "/api/integrations/crm/client-profiles/sync", body, &s); err != nil {
			t.Fatal(err)
		}
		return s
	}
	awaitSync := func(syncID string) (s event.ProfileSync) {
		testkit.Eventually(t, "the sync to finish", func() (string, bool) {
			err := node.API.Call(ctx, http.MethodGet, "/api/integrations/crm/client-profiles/sync/"+syncID, nil, &s)
			return fmt.Sprintf("%+v, %v", s, err), err == nil && s.Pending == 0
		})
		return s
	}
	send("before", before)
	if s := awaitSync("before"); s.Created != len(before) || s.Total != len(before) {
		t.Errorf("before: %+v", s)
	}

	sim.Faults().Add(vendors.Fault{Status: http.StatusUnprocessableEntity, Contains: "Odd"})
	sim.Faults().Add(vendors.Fault{Latency: event.Duration(20 * time.Millisecond)})
	if s := send("night", night); s.Total != len(night) {
		t.Errorf("first request: %+v", s)
	}
	for _, taken := range []int{8, 20} {
		if err := sim.Wait(ctx, len(before)+taken); err != nil {
			t.Fatal(err)
		}
		node.Kill()
		node.start(ctx)
		if s := send("night", night); s.Total != len(night) {
			t.Errorf("sent again: %+v", s)
		}
	}
	s := awaitSync("night")
	if s.Total != len(night) || s.Unchanged != unchanged || s.Updated != updated || s.Created != created || s.Failed != failed {
		t.Errorf("%+v", s)
	}
	if got := len(sim.Clients()); got != len(before)+created {
		t.Errorf("the vendor has %d clients, want %d", got, len(before)+created)
	}
	if got := sim.Counts(); got.Distinct != len(before)+updated+created {
		t.Errorf("the vendor accepted %+v", got)
	}
	node.stop(ctx)
	t.Logf("%d calls were duplicates", sim.Counts().Repeats)
}
