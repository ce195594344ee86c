package registry_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

func TestFiltersTypes(t *testing.T) {
	t.Parallel()
	r, _, _ := inMemory(t)
	put(t, r, studio("studio-42", "42"))
	cancelled := []string{event.TypeWeddingCancelled}
	putMapping(t, r, "all", "supplier:*:{supplierId}", nil, event.Target{Category: event.PhotographyCRM})
	putMapping(t, r, "by-mapping", "supplier:jobs:*", cancelled, event.Target{Integration: "studio-42"})
	putMapping(t, r, "by-target", "supplier:leads:*", nil, event.Target{Integration: "studio-42", Types: cancelled})
	for channel, want := range map[string]bool{
		"supplier:dashboard:42":     false,
		"unmapped":                  false,
		"supplier:jobs:42":          true,
		"supplier:leads:42":         true,
		event.PlannerChannel + "w1": true, // the planner's addresses choose types without a mapping
	} {
		if got := r.FiltersTypes(channel); got != want {
			t.Errorf("FiltersTypes(%q) = %t, want %t", channel, got, want)
		}
	}
}
