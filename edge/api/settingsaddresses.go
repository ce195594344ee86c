package api

import (
	"context"
	"encoding/json"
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
	a.audit(ctx, ownerOrNone(agency), "settings.change", "", strings.Join(names, ", "), err)
	return err
}

// ownerOrNone returns the owner that an agency is, or nil for the installation.
func ownerOrNone(agency string) map[string]string {
	if agency == "" {
		return nil
	}
	return event.AgencyOwner(agency)
}

// hasAddress reports whether the subject is a person with the address.
func (all subjects) hasAddress(address string) bool {
	return slices.ContainsFunc(all, func(who *event.DataSubject) bool { return who.Person != "" && who.In(address) })
}

// searchedAgencies returns the agencies whose settings a search covers. The empty ID stands for the installation.
func (a *API) searchedAgencies(who subjects) []string {
	if who[0].Limited() || a.registry == nil {
		return []string{who[0].Agency}
	}
	return append([]string{""}, a.registry.Agencies.IDs()...)
}

// eraseAddresses removes a person's addresses from the stored settings. Those in the node's configuration remain.
func (a *API) eraseAddresses(ctx context.Context, who subjects) error {
	for _, agency := range a.searchedAgencies(who) {
		if err := a.clearAddresses(ctx, agency, who.hasAddress); err != nil {
			return err
		}
	}
	return nil
}

// findAddresses returns the settings that have a person's address, with IDs such as plannerEmail and rose/replyTo.
func (a *API) findAddresses(who subjects) (all []named) {
	for _, agency := range a.searchedAgencies(who) {
		settings := a.SettingsOf(agency)
		found := addressesIn(&settings, who.hasAddress)
		for _, name := range slices.Sorted(maps.Keys(found)) {
			id := strings.TrimPrefix(agency+"/"+name, "/")
			text, _ := json.Marshal(map[string]string{"id": id, "value": *found[name]}) // text cannot fail
			all = append(all, named{"setting", id, text})
		}
	}
	return all
}
