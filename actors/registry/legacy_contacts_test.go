package registry_test

import (
	"slices"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

func TestUnlinkedMappingsDecodesNoIntegration(t *testing.T) {
	t.Parallel()
	store, sealer := registry.Store{Config: newMemory(), Secrets: newMemory()}, newSealer(t)
	r := open(t, store, sealer, zerolog.Nop())
	put(t, r, studio("own", "42"))
	put(t, r, studio("moved", "43"))
	putMapping(t, r, "linked", "supplier:a", nil, event.Target{Integration: "own"})
	putMapping(t, r, "not-linked", "supplier:b", nil, event.Target{Integration: "own"})
	putMapping(t, r, "other-owner", "supplier:c", nil, event.Target{Integration: "moved"})
	putMapping(t, r, "two-targets", "supplier:d", nil, event.Target{Integration: "own"}, event.Target{Integration: "moved"})
	contact := &registry.Contact{V: event.Version, Owner: map[string]string{"supplierId": "42"}, Links: []registry.ContactLink{
		{Integration: "own", Mappings: []string{"linked"}},
		{Integration: "moved", Mappings: []string{"other-owner"}},
	}}
	if err := r.Contacts.Put(t.Context(), contact); err != nil {
		t.Fatal(err)
	}

	started := open(t, store, sealer, zerolog.Nop())
	var got []string
	for _, m := range started.Contacts.UnlinkedMappings() {
		got = append(got, m.ID)
	}
	if want := []string{"not-linked", "other-owner"}; !slices.Equal(got, want) {
		t.Errorf("the unlinked mappings are %v, want %v", got, want)
	}
	if n := started.DecodedIntegrations(); n != 0 {
		t.Errorf("%d integrations were decoded, want 0", n)
	}
}
