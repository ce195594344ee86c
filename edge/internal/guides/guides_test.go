package guides_test

import (
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/gcal"
	"github.com/wedsync/wedsync/edge/internal/guides"
)

// TestEachVendorHasAGuide checks that every guide exists in both languages.
func TestEachVendorHasAGuide(t *testing.T) {
	t.Parallel()
	for _, vendor := range contract.Vendors() {
		a, err := adapter.Lookup(vendor)
		if err != nil {
			t.Fatal(err)
		}
		d := a.Describe()
		hasRecipient := slices.ContainsFunc(d.Settings, func(f contract.Field) bool { return f.Name == "to" })
		g, has := guides.For(vendor, "en")
		if has == (d.Internal || hasRecipient || vendor == gcal.Vendor) {
			t.Errorf("%s has a guide: %v", vendor, has)
		}
		if !has {
			continue
		}
		hasGeneratedSecret := slices.ContainsFunc(d.Secrets, func(f contract.Field) bool { return f.Makeable })
		other, translated := guides.For(vendor, "de")
		if !translated || len(other.Steps) != len(g.Steps) || (g.Secret != "") != hasGeneratedSecret || (other.Secret != "") != hasGeneratedSecret || g.Works == "" || other.Works == "" {
			t.Errorf("the guide for %s is incomplete: %+v, %+v", vendor, g, other)
		}
	}
}
