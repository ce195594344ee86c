package api

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

// addressesIn returns the settings that have a matching address, by their JSON names.
func addressesIn(s *registry.Settings, matches func(address string) bool) map[string]*string {
	all := map[string]*string{"plannerEmail": &s.PlannerEmail, "plannerMobile": &s.PlannerMobile, "replyTo": &s.ReplyTo}
	maps.DeleteFunc(all, func(_ string, address *string) bool { return *address == "" || !matches(*address) })
	return all
}

// clearAddresses removes the matching addresses from the stored settings of an agency or the installation.
func (a *API) clearAddresses(ctx context.Context, agency string, matches func(address string) bool) error {
	names := slices.Sorted(maps.Keys(addressesIn(&a.stored(agency).Settings, matches)))
	if len(names) == 0 {
		return nil
	}
	err := a.changeStored(ctx, agency, func(r *registry.Stored) error {
		for _, address := range addressesIn(&r.Settings, matches) {
			*address = ""
		}
		return nil
	})
	var owner map[string]string
	if agency != "" {
		owner = event.AgencyOwner(agency)
	}
	a.audit(ctx, owner, "settings.change", "", strings.Join(names, ", "), err)
	return err
}
