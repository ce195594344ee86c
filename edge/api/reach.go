package api

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// What a key does not reach (package access says what it does) is answered as what does not exist.
// Ids are chosen by the node where a bound key makes something, so that none can be found taken.

// reachable reports whether an integration is there and within the caller's reach.
func (a *API) reachable(c caller, id string) bool {
	if !c.Limited() {
		return true
	}
	e, ok := a.cfg.Integrations.Lookup(id)
	return ok && c.Owns(e.Integration.Owner)
}

// own returns the ids of the caller's integrations, or nil where that is all.
func (a *API) own(c caller) []string {
	if !c.Limited() {
		return nil
	}
	ids := []string{}
	for _, in := range a.cfg.Integrations.Integrations() {
		if c.Owns(in.Owner) {
			ids = append(ids, in.ID)
		}
	}
	return ids
}

// ownerOf returns the owner of an integration that the caller reaches, else nil: what somebody tries on what
// is not theirs is not for its owner to know.
func (a *API) ownerOf(ctx context.Context, id string) map[string]string {
	e, err := a.entry(ctx, id)
	if err != nil {
		return nil
	}
	return maps.Clone(e.Integration.Owner)
}

// ownerOfMapping returns whose a mapping that the caller reaches is: the owner variables that the integrations of
// all its targets have, and whose values its pattern names.
func (a *API) ownerOfMapping(ctx context.Context, id string) map[string]string {
	m, err := a.mapping(ctx, id)
	if err != nil {
		return nil
	}
	var owner map[string]string
	for i, t := range m.Targets {
		e, ok := a.cfg.Integrations.Lookup(t.Integration)
		switch {
		case !ok: // a category too: whom it means changes
			return nil
		case i == 0:
			owner = maps.Clone(e.Integration.Owner)
		default:
			maps.DeleteFunc(owner, func(name, v string) bool { return e.Integration.Owner[name] != v })
		}
	}
	segments := strings.Split(m.Pattern, ":")
	maps.DeleteFunc(owner, func(_, v string) bool { return !slices.Contains(segments, v) })
	return owner
}

// onIntegration begins an action on an integration; what it returns is called in the end, and records it.
func (a *API) onIntegration(ctx context.Context, action, id string) func(detail string, err error) {
	return a.on(ctx, action, id, a.ownerOf)
}

// onMapping is onIntegration for a mapping.
func (a *API) onMapping(ctx context.Context, action, id string) func(detail string, err error) {
	return a.on(ctx, action, id, a.ownerOfMapping)
}

// on finds whose the target is before the action, after which it may be gone or another's; of a new one after it.
func (a *API) on(ctx context.Context, action, target string, ownerOf func(context.Context, string) map[string]string) func(string, error) {
	owner := ownerOf(ctx, target)
	return func(detail string, err error) {
		if owner == nil {
			owner = ownerOf(ctx, target)
		}
		a.audit(ctx, owner, action, target, detail, err)
	}
}

// reachesMapping reports whether a mapping is within the caller's reach.
func (a *API) reachesMapping(c caller, m *event.Mapping) bool {
	return a.mappingProblem(c, m) == nil
}

// changeable returns a problem unless the caller may change an integration, use it or see who its clients are. One that
// has no owner serves all channels.
func (a *API) changeable(ctx context.Context, id string) (*registry.Entry, error) {
	e, err := a.entry(ctx, id)
	if err == nil && callerOf(ctx).SomeChannels() {
		err = problem.New(problem.OwnerBound, "integration %s serves all channels, but the API key is restricted to some channels", id)
	}
	return e, err
}

// mappingProblem returns what keeps the caller from making a mapping. Whom a category means is not for
// a bound one to say.
func (a *API) mappingProblem(c caller, m *event.Mapping) error {
	if !c.Covers(m.Pattern, nil) {
		return problem.New(problem.MappingInvalid, "pattern: the API key cannot access all channels that match %.300q", m.Pattern)
	}
	for i, t := range m.Targets {
		switch {
		case t.Category != "" && !c.Bound():
		case t.Category != "":
			return problem.New(problem.MappingInvalid, "targets[%d]: an API key that is bound to an owner must target integrations, not categories", i)
		case !a.reachable(c, t.Integration):
			return problem.New(problem.MappingInvalid, "targets[%d]: there is no integration %.80q", i, t.Integration)
		case len(t.Recipients) > 0 && !a.tellsAnybody(c, t.Integration):
			return problem.New(problem.MappingInvalid, "targets[%d].recipients: %s uses another owner's account, so it can notify only the address in its settings", i, t.Integration)
		}
	}
	return nil
}

// tellsAnybody reports whether the caller may choose whom an integration tells.
func (a *API) tellsAnybody(c caller, id string) bool {
	e, ok := a.cfg.Integrations.Lookup(id)
	return !ok || e.Integration.Account == "" || a.reachable(c, e.Integration.Account)
}

// settle gives an integration that the caller stores to their owner, and refuses a channel that they
// do not reach: its vendor's webhooks would be published there.
func settle(c caller, in *event.Integration) error {
	owner := c.Owner()
	for name, v := range in.Owner {
		if own, bound := owner[name]; bound && v != own {
			return problem.New(problem.IntegrationInvalid, "owner: the API key is bound to %s=%s", name, own)
		}
	}
	if c.Bound() {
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

// publishesOn returns the template of the channel that an integration's deliveries go to, where its vendor is a
// channel of our own, else "".
func publishesOn(in *event.Integration) string {
	vendor, err := adapter.Lookup(in.Vendor)
	if err != nil || !vendor.Describe().Internal {
		return ""
	}
	var settings map[string]json.RawMessage
	var channel string
	if json.Unmarshal(in.Settings, &settings) == nil {
		_ = json.Unmarshal(settings["channel"], &channel) // what is no text is refused when it is stored
	}
	return strings.TrimSpace(channel)
}

// meant returns the integrations that a target means: of a category, those of all owners.
func (a *API) meant(t event.Target) []event.Integration {
	if t.Category != "" {
		return slices.DeleteFunc(a.cfg.Integrations.Integrations(), func(in event.Integration) bool { return in.Category != t.Category })
	}
	if e, ok := a.cfg.Integrations.Lookup(t.Integration); ok {
		return []event.Integration{e.Integration}
	}
	return nil
}

// leadsOut returns a problem where events would go by a mapping to channels that the caller does not reach.
func (a *API) leadsOut(c caller, m *event.Mapping) error {
	if !c.Limited() {
		return nil
	}
	for i, t := range m.Targets {
		for _, in := range a.meant(t) {
			to := publishesOn(&in)
			switch {
			case to == "" || c.Covers(to, in.Owner):
			case !c.Owns(in.Owner):
				return problem.New(problem.MappingInvalid, "targets[%d]: an integration in the category %s publishes on channels that the API key cannot access", i, t.Category)
			default:
				return problem.New(problem.MappingInvalid, "targets[%d]: %s publishes on %.300q, and the API key cannot access all of those channels", i, in.ID, to)
			}
		}
	}
	return nil
}

// reachChannel returns a problem unless the channel is within the caller's reach. It is the same
// whether there is anything on the channel or not.
func reachChannel(c *access.Caller, channel string) error {
	if c.Reaches(channel) {
		return nil
	}
	return problem.New(problem.ChannelOutOfReach, "the API key has no access to the channel %.300q", channel)
}

// allOwners refuses a caller who does not reach all owners what is about all of them.
func allOwners(ctx context.Context, what string) error {
	switch c := callerOf(ctx); {
	case c.Bound():
		return problem.New(problem.OwnerBound, "%s, but the API key is bound to an owner", what)
	case c.SomeChannels():
		return problem.New(problem.OwnerBound, "%s, but the API key is restricted to some channels", what)
	}
	return nil
}
