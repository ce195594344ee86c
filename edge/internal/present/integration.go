package present

import (
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

// IntegrationTitle returns an integration's display name. It falls back to the vendor and the owner, or to an id that a user chose.
// ownerName is from the owner's contact, and may be empty.
func IntegrationTitle(in *event.Integration, ownerName string) string {
	if in.Name == "" && ownerName != "" {
		return registry.VendorName(in.Vendor) + " of " + ownerName
	}
	return registry.Title(in.ID, in.Name, in.Vendor, in.Owner)
}
