package settings

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/op"
)

// AddressesIn returns the settings that have a matching address, by their JSON names.
func AddressesIn(s *registry.Settings, matches func(address string) bool) map[string]*string {
	all := map[string]*string{"plannerEmail": &s.PlannerEmail, "plannerMobile": &s.PlannerMobile, "replyTo": &s.ReplyTo}
	maps.DeleteFunc(all, func(_ string, address *string) bool { return *address == "" || !matches(*address) })
	return all
}

// ClearAddresses removes the matching addresses from the stored settings of an agency or the installation.
func (svc *Service) ClearAddresses(ctx context.Context, agency string, matches func(address string) bool) error {
	names := slices.Sorted(maps.Keys(AddressesIn(&svc.Stored(agency).Settings, matches)))
	if len(names) == 0 {
		return nil
	}
	err := svc.cfg.Registry.Settings.Change(ctx, agency, func(r *registry.Stored) error {
		for _, address := range AddressesIn(&r.Settings, matches) {
			*address = ""
		}
		return nil
	})
	svc.cfg.Audit.Record(ctx, op.AgencyOrNone(agency), "settings.change", "", strings.Join(names, ", "), err)
	return err
}
