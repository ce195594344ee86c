package node_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

var waitsInRealTime = testnode.RealTime("a request with ?wait= stays open until timers have fired")

// mailStatus returns whether an event is settled, followed by the outcomes of the mails that carry it.
func (a agency) mailStatus(id, wait string) string {
	a.t.Helper()
	var s deliveries.Settlement
	a.must(json.Unmarshal([]byte(a.get("events/"+id+"?wait="+wait).text), &s))
	var outcomes []string
	for _, d := range s.Deliveries {
		if d.Vendor == "email" && d.Reason != "digested" {
			outcomes = append(outcomes, string(d.Outcome))
		}
	}
	slices.Sort(outcomes)
	return fmt.Sprint(s.Settled, outcomes)
}

func (a agency) wantMailStatus(id, wait, want string) {
	a.t.Helper()
	if got := a.mailStatus(id, wait); got != want {
		a.t.Fatalf("the status of %s is %s, want %s", id, got, want)
	}
}

// retriesOnce lets a refused message become a dead letter soon.
func retriesOnce(c *node.Config) { c.Delivery.RetryWaits = []time.Duration{100 * time.Millisecond} }

func TestAnEventIsSettledOnceItsUpdatesAre(t *testing.T) {
	t.Parallel()
	a := openStudio(t, waitsInRealTime, retriesOnce)
	for _, name := range []string{"tuva", "odd"} {
		a.call("PUT /api/weddings/w1/participants/"+name, `{"email":"%s@cakes.test"}`, name)
		a.awaitRow(name, inState(tracking.Delivered))
	}
	restricted := a.withKey("deliveries:read", `,"channels":["couple:updates:*"]`)
	publish := func(id string) {
		a.call("POST /api/channels/couple:updates:w1/publish", `{"id":%q,"type":"guest_count.changed","payload":{"guestCount":12}}`, id)
	}
	a.sims.Email.Faults().Add(vendors.Fault{Status: 554, Contains: "odd@"})
	release := a.sims.Email.Faults().Add(vendors.Fault{Hang: true, Contains: "tuva@"})
	publish("fewer")
	testkit.EventuallyEqual(t, "one refused update", "false [dead waiting]", func() string {
		restricted.wantMailStatus("fewer", "0s", "false []") // at no step on the way is it settled
		return a.mailStatus("fewer", "0s")
	})
	release()
	a.wantMailStatus("fewer", "30s", "true [dead delivered]")
	restricted.wantMailStatus("fewer", "0s", "true []")

	publish("again") // it changes nothing
	a.wantMailStatus("again", "30s", "true []")
}

func TestAnEventFollowsItsDigest(t *testing.T) {
	t.Parallel()
	a := openStudio(t, waitsInRealTime, retriesOnce)
	a.call("PUT /api/weddings/w1/participants/tuva", `{"email":"tuva@cakes.test"}`)
	a.awaitRow("tuva", inState(tracking.Delivered))
	a.sims.Email.Faults().Add(vendors.Fault{Status: 554})
	var patched struct{ Events []struct{ ID string } }
	a.must(json.Unmarshal([]byte(a.call("PATCH /api/weddings/w1?together=true", `{"place":"Barn","guestCount":20}`).text), &patched))
	if len(slices.Compact(slices.Clone(patched.Events))) < 2 {
		t.Fatalf("the change has the events %v, want several", patched.Events)
	}
	for _, ev := range patched.Events {
		a.wantMailStatus(ev.ID, "30s", "true [dead]")
	}
}
