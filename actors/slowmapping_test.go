package actors_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

// A slow expression delays only the events of its own channel. Together they need many seconds of CPU time, and the
// test ends long before that.
func TestSlowMappingDoesNotStallItsShard(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	fast := "l"
	for i := 0; n.journal.ShardOf("supplier:dashboard:studio:"+fast) != n.journal.ShardOf("supplier:dashboard:slow:l"); i++ {
		fast = fmt.Sprint("l", i)
	}
	if _, err := n.registry.PutMapping(t.Context(), event.Mapping{
		ID: "slow", Pattern: "supplier:dashboard:slow:*", Targets: []event.Target{{Integration: "studio"}}, When: `payload.text matches "[ab]{400}[cd]"`,
	}); err != nil {
		t.Fatal(err)
	}
	n.placement.set("")
	n.awaitNoShards()
	const slow = 1000
	for i := range slow {
		n.append("slow", "l", fmt.Sprint(i), fmt.Sprintf(`{"text":%q}`, strings.Repeat("a", 8000)))
	}
	n.publish("studio", fast, 0, 1)
	n.placement.set(n.name)
	s.wait(t, 1)
	if routed := n.counts("wedsync_events_routed_total"); routed >= slow {
		t.Errorf("%v events were routed before the one on the other channel", routed)
	}
}
