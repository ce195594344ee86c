package actors_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// The node that has the deliveries in memory learns of the erasures from another node.
func TestClusterErasureKeepsToItsAgency(t *testing.T) {
	t.Parallel()
	c, s := newNodes(t), newSink(t)
	c.owners("n1", "n2")
	x := &exchange{handlers: map[string]peers.Handler{}, cut: map[string]bool{}}
	first := c.join("n1", func(cfg *actors.Config) { cfg.Peers = end{x, "n1"} })
	second := c.join("n2", func(cfg *actors.Config) { cfg.Peers = end{x, "n2"} })
	first.awaitShards()
	second.awaitShards()
	agencies := []string{"iris", "lily", "rose"}
	publish := func(agency, id, note string) {
		first.append(event.AgencyID(agency, "1"), "a", id,
			fmt.Sprintf(testkit.NextYear(`{"coupleId":%q,"ceremonyTime":"YYYY-06-12T16:00:00+02:00","notes":"%s %s"}`), event.AgencyID(agency, "c1"), agency, note))
	}
	s.answers(always(http.StatusServiceUnavailable))
	for _, agency := range agencies {
		first.connect(agency, s, func(in *event.Integration) { in.Owner["supplierId"] = event.AgencyID(agency, "1") })
		second.health(agency, func(event.Health) bool { return true })
		publish(agency, "before", "ida@flowers.test")
		first.health(agency, func(h event.Health) bool { return h.State == event.Open })
	}
	for _, n := range []*node{first, second} {
		for _, what := range []erasure.Erase{{Agency: "iris"}, {Agency: "rose", Person: "ida@flowers.test"}} {
			if _, _, err := n.Erase(t.Context(), what); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, agency := range agencies {
		first.health(agency, func(h event.Health) bool { return h.InFlight == 0 }) // an erasure does not cancel a call
	}
	s.answers(always(http.StatusOK))
	for _, agency := range agencies {
		publish(agency, "after", "later")
	}
	var notes []string
	for _, r := range s.wait(t, 5) {
		notes = append(notes, r.note)
	}
	slices.Sort(notes)
	// The request without a note repeats the change that rose's erased event had.
	if !slices.Equal(notes, []string{"", "iris later", "lily ida@flowers.test", "lily later", "rose later"}) {
		t.Errorf("the vendor has got %q", notes)
	}
}
