package adapter_test

import (
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

func TestEveryVendorThatAddressesPeopleDeclaresItsReach(t *testing.T) {
	t.Parallel()
	for _, vendor := range contract.Vendors() {
		a, err := adapter.Lookup(vendor)
		if err != nil {
			t.Fatal(err)
		}
		d := a.Describe()
		r := d.Reach
		if _, addresses := a.(contract.Addresser); addresses != r.Personal() {
			t.Errorf("%s: is an Addresser: %t, but declares %+v", vendor, addresses, r)
		}
		if got := contract.ReachOf(d.Category); got != r {
			t.Errorf("%s declares %+v, but its category has %+v", vendor, r, got)
		}
		if got := contract.ReachByKind(r.Kind); got != r {
			t.Errorf("%s declares %+v, but its kind has %+v", vendor, r, got)
		}
		hasSetting := slices.ContainsFunc(d.Settings, func(f contract.Field) bool { return f.Name == r.Setting })
		if r.Personal() && (!hasSetting || r.Name == "" || r.Address == "" || r.Rank == 0 || d.Category == "") {
			t.Errorf("%s: %+v needs a name, a kind of address, a rank, one of the vendor's settings and a category", vendor, r)
		}
	}
}

func TestReachesAreInOrderOfPreference(t *testing.T) {
	t.Parallel()
	want := []string{"email", "whatsapp", "sms", "slack"}
	var got []string
	for _, r := range contract.Reaches() {
		if slices.Contains(want, r.Kind) {
			got = append(got, r.Kind)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	for _, c := range []event.Category{event.PhotographyCRM, "florist", ""} {
		if r := contract.ReachOf(c); r.Personal() {
			t.Errorf("the category %q has %+v, but its integrations are systems", c, r)
		}
	}
}
