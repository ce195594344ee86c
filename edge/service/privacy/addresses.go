package privacy

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/service/settings"
)

// hasAddress reports whether the subject is a person with the address.
func (all subjects) hasAddress(address string) bool {
	return slices.ContainsFunc(all, func(who *event.DataSubject) bool { return who.Person != "" && who.In(address) })
}

// searchedAgencies returns the agencies whose settings a search covers. The empty ID stands for the installation.
func (svc *Service) searchedAgencies(who subjects) []string {
	if who[0].Limited() {
		return []string{who[0].Agency}
	}
	return append([]string{""}, svc.cfg.Registry.Agencies.IDs()...)
}

// eraseAddresses removes a person's addresses from the stored settings. Those in the node's configuration remain.
func (svc *Service) eraseAddresses(ctx context.Context, who subjects) error {
	for _, agency := range svc.searchedAgencies(who) {
		if err := svc.cfg.Settings.ClearAddresses(ctx, agency, who.hasAddress); err != nil {
			return err
		}
	}
	return nil
}

// findAddresses returns the settings that have a person's address, with IDs such as plannerEmail and rose/replyTo.
func (svc *Service) findAddresses(who subjects) (all []named) {
	for _, agency := range svc.searchedAgencies(who) {
		own := svc.cfg.Settings.Of(agency)
		found := settings.AddressesIn(&own, who.hasAddress)
		for _, name := range slices.Sorted(maps.Keys(found)) {
			id := strings.TrimPrefix(agency+"/"+name, "/")
			text, _ := json.Marshal(map[string]string{"id": id, "value": *found[name]}) // text cannot fail
			all = append(all, named{"setting", id, text})
		}
	}
	return all
}
