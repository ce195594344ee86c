package registry_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

func inCategory(id, supplier string, c event.Category) event.Integration {
	in := studio(id, supplier)
	in.Vendor, in.Category = "webhook", c
	return in
}

func TestCustomCategorySelectsTheOwnersIntegrations(t *testing.T) {
	t.Parallel()
	r, _, _ := inMemory(t)
	m := putMapping(t, r, "m", "supplier:{supplierId}", nil, event.Target{Category: "florist"})
	if wrong := r.Unreachable(&m); len(wrong) != 1 || wrong[0].Field != "targets[0].category" {
		t.Errorf("warnings without a florist: %v", wrong)
	}
	put(t, r, inCategory("cakes", "42", "baker"))
	put(t, r, inCategory("petals", "42", "florist"))
	put(t, r, inCategory("roses", "43", "florist"))
	ev := event.Event{ID: "e", Channel: "supplier:42", Type: "a.b", Payload: json.RawMessage(`{}`)}
	if got := r.Resolve(&ev); len(got) != 1 || got[0].Entry.Integration.ID != "petals" {
		t.Errorf("the event goes to %v", got)
	}
	put(t, r, inCategory("petals", "42", "baker"))
	if wrong := r.Unreachable(&m); len(wrong) != 0 {
		t.Errorf("warnings with one florist left: %v", wrong)
	}
	put(t, r, inCategory("roses", "43", "baker"))
	if wrong := r.Unreachable(&m); len(wrong) != 1 {
		t.Errorf("warnings after the last florist has left: %v", wrong)
	}
	m.Targets[0].Recipients = []string{"rose@example.com"}
	if err := registry.CheckMapping(m); err == nil || !strings.Contains(err.Error(), "remove recipients") {
		t.Errorf("with recipients: %v", err)
	}
}

// If either of two segments may be the ID, an owner is recognized by its integrations.
func TestOwnersInCustomCategoriesAreRecognized(t *testing.T) {
	t.Parallel()
	r, _, _ := inMemory(t)
	put(t, r, inCategory("flowers", "oldbarn", "florist"))
	put(t, r, inCategory("cakes", "oldbarn", "baker"))
	for _, id := range []string{"flowers", "cakes"} {
		if owner, _ := r.Owners.Of("supplier:jobs:oldbarn"); owner["supplierId"] != "oldbarn" {
			t.Errorf("before %s is deleted, the owner is %v", id, owner)
		}
		if err := r.Delete(t.Context(), id); err != nil {
			t.Fatal(err)
		}
	}
	if owner, _ := r.Owners.Of("supplier:jobs:oldbarn"); owner != nil {
		t.Errorf("without integrations, the owner is %v", owner)
	}
}
