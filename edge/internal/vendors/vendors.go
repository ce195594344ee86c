// Package vendors reads the descriptions that the adapters declare.
package vendors

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/edge/internal/lists"
)

// Describe returns a vendor's description, or the zero value if there is no such vendor.
func Describe(id string) contract.Description {
	a, err := adapter.Lookup(id)
	if err != nil {
		return contract.Description{}
	}
	return a.Describe()
}

// NeedsBridge reports whether a vendor has no API of its own, so that a service must enter wedsync's signed webhooks in it.
func NeedsBridge(d contract.Description) bool {
	return slices.ContainsFunc(d.Secrets, func(f contract.Field) bool { return f.Name == "signing" && f.Required })
}

// All returns the description of every vendor, in the order of [adapter.Vendors].
func All() []contract.Description { return lists.Map(contract.Vendors(), Describe) }

// External returns the vendors that are external systems, sorted by name.
func External() []contract.Description {
	all := slices.DeleteFunc(All(), func(d contract.Description) bool { return d.Internal })
	slices.SortFunc(all, func(a, b contract.Description) int {
		return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name))
	})
	return all
}
