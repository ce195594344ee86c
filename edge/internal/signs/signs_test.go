package signs_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/edge/internal/signs"
)

func draw(t *testing.T, vendor string) string {
	t.Helper()
	var b strings.Builder
	if err := signs.Of(vendor).Render(t.Context(), &b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// Every vendor that can be connected has a distinct icon.
func TestVendorsHaveSigns(t *testing.T) {
	t.Parallel()
	whose := map[string]string{draw(t, "nobody"): "nobody"}
	for _, id := range contract.Vendors() {
		vendor, err := adapter.Lookup(id)
		if err != nil {
			t.Fatal(err)
		}
		if vendor.Describe().Internal {
			continue
		}
		drawn := draw(t, id)
		if other := whose[drawn]; other != "" {
			t.Errorf("%s has the sign of %s", id, other)
		}
		whose[drawn] = id
	}
}
