package integrations

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/mappings"
)

// checkExposure returns a problem if an integration would show events to more people than the request has asked for. What its
// stored version already does is accepted, so that it stays editable. beside holds mappings that are about to be stored.
func (svc *Service) checkExposure(c op.Caller, in *event.Integration, beside []mappings.Mapping) error {
	stored := new(event.Integration)
	if e, ok := svc.cfg.Registry.Lookup(in.ID); ok {
		stored = &e.Integration
	}
	return cmp.Or(checkOwnerChosen(in, stored), svc.checkOwnerNames(c, in, stored, beside), checkEncrypted(in, stored))
}

func checkOwnerChosen(in, stored *event.Integration) error {
	if !registry.LacksOwner(in) || registry.LacksOwner(stored) {
		return nil
	}
	return invalidIntegration("owner", `is required; set it, such as {"supplierId":"42"}, or set "everybody":true to send this system all owners' events`)
}

// checkOwnerNames returns a problem if no channel has one of an integration's owner variables. No event would name a different owner
// by that variable, so the integration would receive the events of all owners.
func (svc *Service) checkOwnerNames(c op.Caller, in, stored *event.Integration, beside []mappings.Mapping) error {
	for _, name := range slices.Sorted(maps.Keys(in.Owner)) {
		if stored.Owner[name] != "" || slices.Contains(event.BuiltInVars(), name) || svc.channelHas(name, in, beside) {
			continue
		}
		field := fmt.Sprintf("owner.%.64s", name)
		if meant := input.Misspelled(strings.Replace(name, "_id", "Id", 1), event.BuiltInVars()); meant != "" {
			return invalidIntegration(field, "no channel has this variable; did you mean "+meant+"?")
		}
		if !c.Bound() { // otherwise the key's owner and channels bound the integration
			return invalidIntegration(field, fmt.Sprintf("no channel has this variable; use supplierId, or first store a mapping that captures {%.64s}", name))
		}
	}
	return nil
}

// channelHas reports whether a mapping's pattern or the integration's own channel captures a variable.
func (svc *Service) channelHas(name string, in *event.Integration, beside []mappings.Mapping) bool {
	captures := func(pattern string) bool { return strings.Contains(pattern, "{"+name+"}") }
	return captures(in.Channel) ||
		slices.ContainsFunc(beside, func(m mappings.Mapping) bool { return captures(m.Pattern) }) ||
		slices.ContainsFunc(svc.cfg.Registry.Mappings(), func(m event.Mapping) bool { return captures(m.Pattern) })
}

func checkEncrypted(in, stored *event.Integration) error {
	for _, to := range registry.Exposed(in) {
		if !in.Unencrypted && !slices.Contains(registry.Exposed(stored), to) {
			return invalidIntegration("settings", to+` does not use TLS, so anyone on the network path could read the events; use an address with TLS, or set "unencrypted":true`)
		}
	}
	return nil
}

func invalidIntegration(field, reason string) error {
	return op.WithFields(problem.New(problem.IntegrationInvalid, "%s: %s", field, reason), problem.Field{Field: field, Reason: reason})
}
