package api

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/problem"
)

// A resource that a key cannot access is reported as not found (package access has the rules). When a key
// that is bound to an owner creates a resource, the server picks the id, so that the key cannot probe for
// existing ids.

// reachable reports whether the caller can access an integration. For a restricted caller, it must also exist.
func (a *API) reachable(c caller, id string) bool {
	if !c.Limited() {
		return true
	}
	e, ok := a.cfg.Integrations.Lookup(id)
	return ok && c.manages(&e.Integration)
}

// accessibleIDs returns the ids of the integrations that the caller can access, or nil if the caller is
// unrestricted.
func (a *API) accessibleIDs(c caller) []string {
	if !c.Limited() {
		return nil
	}
	return lists.Map(a.accessibleIntegrations(c), func(in event.Integration) string { return in.ID })
}

// accessibleIntegrations returns the integrations that the caller can access, sorted by id.
func (a *API) accessibleIntegrations(c caller) []event.Integration {
	foreign := func(in event.Integration) bool { return !c.manages(&in) }
	if a.registry != nil { // it need not read other owners' integrations
		return slices.DeleteFunc(a.registry.OwnedBy(c.Owner()), foreign)
	}
	return slices.DeleteFunc(a.cfg.Integrations.Integrations(), foreign)
}

// ownerOf returns the owner of an integration, or nil if the caller cannot access it. This keeps other
// callers' rejected attempts out of the owner's audit log.
func (a *API) ownerOf(ctx context.Context, id string) map[string]string {
	e, err := a.entry(ctx, id)
	if err != nil {
		return nil
	}
	return auditedOwner(e.Integration.Owner, e.Integration.ChargedTo)
}

// auditedOwner returns the owner of a resource without the variables that the tenant chargedTo has added, so that
// one owner cannot write into another's audit log.
func auditedOwner(owner map[string]string, chargedTo string) map[string]string {
	if agency := event.AgencyOf(owner); agency != "" {
		return event.AgencyOwner(agency)
	}
	owner = maps.Clone(owner)
	if chargedTo != "" {
		own := strings.Split(chargedTo, ",")
		maps.DeleteFunc(owner, func(name, v string) bool { return !slices.Contains(own, name+"="+v) })
	}
	return owner
}

// ownerOfMapping returns the owner of a mapping that the caller can access. The owner consists of the
// variables that all target integrations share and whose values appear in the pattern.
func (a *API) ownerOfMapping(ctx context.Context, id string) map[string]string {
	m, err := a.mapping(ctx, id)
	if err != nil {
		return nil
	}
	var owner map[string]string
	for i, t := range m.Targets {
		e, ok := a.cfg.Integrations.Lookup(t.Integration)
		switch {
		case !ok: // includes category targets, whose integrations can change
			return nil
		case i == 0:
			owner = auditedOwner(e.Integration.Owner, e.Integration.ChargedTo)
		default:
			maps.DeleteFunc(owner, func(name, v string) bool { return e.Integration.Owner[name] != v })
		}
	}
	segments := strings.Split(m.Pattern, ":")
	maps.DeleteFunc(owner, func(_, v string) bool { return !slices.Contains(segments, v) })
	return owner
}

// onIntegration starts an audited action on an integration. Defer the returned function to record it.
func (a *API) onIntegration(ctx context.Context, action, id string) func(detail string, err *error) {
	return a.startAudit(ctx, action, id, a.ownerOf)
}

// onMapping is like onIntegration, for a mapping.
func (a *API) onMapping(ctx context.Context, action, id string) func(detail string, err *error) {
	return a.startAudit(ctx, action, id, a.ownerOfMapping)
}

// startAudit looks up the target's owner before the action, because the action may delete or reassign it. For
// a new target, the owner is looked up afterward.
func (a *API) startAudit(ctx context.Context, action, target string, ownerOf func(context.Context, string) map[string]string) func(string, *error) {
	owner := ownerOf(ctx, target)
	return func(detail string, err *error) {
		if owner == nil {
			owner = ownerOf(ctx, target)
		}
		a.audit(ctx, owner, action, target, detail, *err)
	}
}

// changeable returns an integration if the caller may change it, send through it or see its clients. A caller
// that is restricted only by channels may not, because an integration without an owner serves all channels.
func (a *API) changeable(ctx context.Context, id string) (*registry.Entry, error) {
	e, err := a.entry(ctx, id)
	if err == nil && callerOf(ctx).SomeChannels() {
		err = problem.New(problem.OwnerBound, "integration %s serves all channels, but the API key is restricted to some channels", id)
	}
	return e, err
}

// mappingProblem returns an error if the caller cannot access a mapping's pattern or targets. A caller that
// is bound to an owner cannot target categories, because they include other owners' integrations.
func (a *API) mappingProblem(c caller, m *event.Mapping) error {
	if !c.Covers(m.Pattern, nil) && !c.mapsOwnWeddings(m) {
		advice := ""
		if c.Agency() != "" {
			advice = "; to map all of the agency's weddings, use *:updates:* with a key that has weddings:read"
		}
		return problem.New(problem.MappingInvalid, "pattern: the API key cannot access all channels that match %.300q%s", m.Pattern, advice)
	}
	for i, t := range m.Targets {
		switch {
		case t.Category != "" && !c.Bound():
		case t.Category != "":
			return problem.New(problem.MappingInvalid, "targets[%d]: an API key that is bound to an owner must target integrations, not categories", i)
		case !a.reachable(c, t.Integration):
			return problem.New(problem.MappingInvalid, "targets[%d]: there is no integration %.80q", i, t.Integration)
		case len(t.Recipients) > 0 && !a.mayChooseRecipients(c, t.Integration):
			return problem.New(problem.MappingInvalid, "targets[%d].recipients: %s uses another owner's account, so it can notify only the address in its settings", i, t.Integration)
		}
	}
	return nil
}

// mapsOwnWeddings reports whether the caller is an agency that may have the mapping for all of its weddings. The registry
// keeps the other weddings from it.
func (c caller) mapsOwnWeddings(m *event.Mapping) bool {
	return c.Agency() != "" && c.Has(access.WeddingsRead) && event.SpansWeddings(m.Pattern)
}

// mayChooseRecipients reports whether the caller may choose an integration's recipients.
func (a *API) mayChooseRecipients(c caller, id string) bool {
	e, ok := a.cfg.Integrations.Lookup(id)
	return !ok || e.Integration.Account == "" || a.reachable(c, e.Integration.Account)
}

// assignOwner adds the caller's owner variables to an integration. It also rejects channels that the caller
// cannot access, because the integration could publish on them.
func assignOwner(c caller, in *event.Integration) error {
	owner := c.Owner()
	for name, v := range in.Owner {
		if own, bound := owner[name]; bound && v != own {
			return problem.New(problem.IntegrationInvalid, "owner: the API key is bound to %s=%s", name, own)
		}
	}
	if c.Agency() != "" && len(in.Owner) > 0 && !c.Owns(in.Owner) {
		return problem.New(problem.IntegrationInvalid, "owner: must be the agency or one of its own contacts; leave it out")
	}
	if c.Bound() && !c.Owns(in.Owner) {
		maps.Copy(owner, in.Owner)
		in.Owner = owner
	}
	if c.SomeChannels() {
		return problem.New(problem.IntegrationInvalid, "owner: an API key that is restricted to some channels cannot store integrations, because an integration can get events from any channel; use a key that is bound to an owner")
	}
	if in.Channel != "" && !c.Covers(in.Channel, in.Owner) {
		return problem.New(problem.IntegrationInvalid, "channel: the API key cannot access all channels that match %.300q", in.Channel)
	}
	if to := publishesOn(in); to != "" && !c.Covers(to, in.Owner) {
		return problem.New(problem.IntegrationInvalid, "settings.channel: the API key cannot access all channels that match %.300q", to)
	}
	return nil
}

// publishesOn returns the channel template that an integration publishes its deliveries on, or "" if its
// vendor is an external system.
func publishesOn(in *event.Integration) string {
	if !vendors.Describe(in.Vendor).Internal {
		return ""
	}
	var settings map[string]json.RawMessage
	var channel string
	if json.Unmarshal(in.Settings, &settings) == nil {
		_ = json.Unmarshal(settings["channel"], &channel) // a non-string value is rejected when it is stored
	}
	return strings.TrimSpace(channel)
}

// targetIntegrations returns the integrations that a target selects. A category selects those of all owners.
func (a *API) targetIntegrations(t event.Target) []event.Integration {
	if t.Category != "" {
		return slices.DeleteFunc(a.cfg.Integrations.Integrations(), func(in event.Integration) bool { return in.Category != t.Category })
	}
	if e, ok := a.cfg.Integrations.Lookup(t.Integration); ok {
		return []event.Integration{e.Integration}
	}
	return nil
}

// checkTargetChannels returns a problem if a mapping would forward events to channels that the caller cannot
// access.
func (a *API) checkTargetChannels(c caller, m *event.Mapping) error {
	if !c.Limited() {
		return nil
	}
	for i, t := range m.Targets {
		for _, in := range a.targetIntegrations(t) {
			to := publishesOn(&in)
			switch {
			case to == "" || c.Covers(to, in.Owner):
			case !c.manages(&in):
				return problem.New(problem.MappingInvalid, "targets[%d]: an integration in the category %s publishes on channels that the API key cannot access", i, t.Category)
			default:
				return problem.New(problem.MappingInvalid, "targets[%d]: %s publishes on %.300q, and the API key cannot access all of those channels", i, in.ID, to)
			}
		}
	}
	return nil
}

// reachChannel returns a problem if the caller cannot access the channel. The problem does not reveal whether
// the channel has events.
func reachChannel(c *access.Caller, channel string) error {
	if c.Reaches(channel) {
		return nil
	}
	return problem.New(problem.ChannelOutOfReach, "the API key has no access to the channel %.300q", channel)
}

// readableChannel returns an error unless channel is a valid name that the caller can access.
func readableChannel(ctx context.Context, channel string) error {
	return cmp.Or(event.CheckChannel(channel), reachChannel(callerOf(ctx).Caller, channel))
}

// hidesAnswers reports whether a channel is one of the planner's, and an unrestricted caller lacks the scope for it.
func hidesAnswers(c caller, channel string) bool { return !c.Limited() && !c.Reaches(channel) }

// requireAllOwners returns a problem if the caller is restricted. what says why the request needs full access.
func requireAllOwners(ctx context.Context, what string) error {
	switch c := callerOf(ctx); {
	case c.Bound():
		return problem.New(problem.OwnerBound, "%s, but the API key is bound to an owner", what)
	case c.SomeChannels():
		return problem.New(problem.OwnerBound, "%s, but the API key is restricted to some channels", what)
	}
	return nil
}
