package registry

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
)

// GeneratedPrefix begins the ID of an integration if no user chose it.
const GeneratedPrefix = "int_"

// Title returns an integration's display name. It falls back to the vendor and owner, or to an ID that a user chose.
func Title(id, name, vendor string, owner map[string]string) string {
	switch {
	case name != "":
		return name
	case len(owner) > 0:
		return VendorName(vendor) + " of " + OwnerWords(owner)
	case strings.HasPrefix(id, GeneratedPrefix):
		return VendorName(vendor)
	}
	return id
}

// VendorName returns a vendor's display name, or its ID if the vendor is unknown.
func VendorName(vendor string) string {
	if v, err := adapter.Lookup(vendor); err == nil {
		return v.Describe().Name
	}
	return vendor
}

// OwnerWords formats owner variables for display. For example, supplierId=42 becomes "supplier 42".
func OwnerWords(owner map[string]string) string {
	all := make([]string, 0, len(owner))
	for _, name := range slices.Sorted(maps.Keys(owner)) {
		all = append(all, cmp.Or(strings.TrimSuffix(name, "Id"), name)+" "+owner[name])
	}
	return strings.Join(all, ", ")
}
