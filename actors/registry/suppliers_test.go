package registry_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

func TestSuppliersFollowChanges(t *testing.T) {
	t.Parallel()
	n := start(t)
	check := func(err error, want ...string) {
		t.Helper()
		var got []string
		for _, s := range n.Suppliers() {
			got = append(got, fmt.Sprintf("%s %q %d", s.Owner, s.Name, len(s.Records)))
		}
		if slices.Sort(got); err != nil || !slices.Equal(got, want) {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
	store := func(id, owner string) error {
		in := studio(id, "")
		in.Owner = event.OwnerOfTenant(owner)
		_, err := n.Put(t.Context(), in)
		return err
	}
	rosa := &registry.Contact{V: event.Version, Owner: event.OwnerOfTenant("supplierId=1"), Name: "Rosa Müller"}
	check(store("album", "coupleId=c9"))
	check(store("crm", "supplierId=1,team=north"), `supplierId=1 "" 1`)
	check(n.Contacts.Put(t.Context(), rosa), `supplierId=1 "rosa muller" 2`)
	check(store("crm", "venueId=2"), `supplierId=1 "rosa muller" 1`, `venueId=2 "" 1`)
	check(store("album", "supplierId=1"), `supplierId=1 "rosa muller" 2`, `venueId=2 "" 1`)
	check(n.Contacts.Delete(t.Context(), registry.ContactID(rosa.Owner)), `supplierId=1 "" 1`, `venueId=2 "" 1`)
	check(n.Delete(t.Context(), "album"), `venueId=2 "" 1`)
	check(n.Delete(t.Context(), "crm"))
}
