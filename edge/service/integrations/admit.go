package integrations

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/mappings"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// mayPut is like [op.CheckPut], but also returns an error if the caller cannot store an integration under the id. A
// restricted caller can only replace one.
func (svc *Service) mayPut(c op.Caller, id, body, ifMatch string, revision *uint64) error {
	err := op.CheckPut(id, body, ifMatch, revision)
	if err == nil && !visible.Reachable(svc.cfg.Registry, c, id) {
		return visible.NoIntegration(id)
	}
	return err
}

// admit sets the owner of an integration that the caller wants to store, and checks that the caller may store it.
func (svc *Service) admit(c op.Caller, in *event.Integration) error {
	if err := AssignOwner(c, in); err != nil {
		return err
	}
	if in.Account != "" && !visible.Reachable(svc.cfg.Registry, c, in.Account) {
		return problem.New(problem.IntegrationInvalid, "account: there is no integration %.80q", in.Account)
	}
	if c.Agency() != "" && svc.cfg.Contacts.Verified(in) {
		return problem.New(problem.IntegrationInvalid, "%s is an address that its owner has verified, so only she can change it, in her portal", in.ID)
	}
	svc.chargeIntegration(c, in)
	return cmp.Or(svc.checkCeilings(c, in), svc.checkRedirect(c, *in))
}

// chargeIntegration sets the tenant whose limits an integration counts toward. The tenant changes only when the
// owner does, and then becomes the caller's.
func (svc *Service) chargeIntegration(c op.Caller, in *event.Integration) {
	switch e, stored := svc.cfg.Registry.Lookup(in.ID); {
	case stored && maps.Equal(e.Integration.Owner, in.Owner):
		in.ChargedTo = e.Integration.ChargedTo
	case c.Tenant() == event.TenantOf(in.Owner):
		in.ChargedTo = ""
	default:
		in.ChargedTo = c.Tenant()
	}
}

// checkCeilings returns a problem if a bound caller sets one of an integration's limits beyond both its default and
// its stored value. The default is the vendor's, or else the node's.
func (svc *Service) checkCeilings(c op.Caller, in *event.Integration) error {
	if !c.Bound() {
		return nil
	}
	usual := vendors.Describe(in.Vendor).Limits.Or(svc.cfg.Limits)
	usual.MaxInFlight = cmp.Or(usual.MaxInFlight, delivery.OwnedCalls)
	stored := usual
	if e, ok := svc.cfg.Registry.Lookup(in.ID); ok {
		stored = e.Integration.Limits.Or(usual)
	}
	wanted := in.Limits
	errs := []error{
		atMost("timeout", time.Duration(wanted.Timeout), time.Duration(max(usual.Timeout, stored.Timeout))),
		atMost("parkLimit", time.Duration(wanted.ParkLimit), time.Duration(max(usual.ParkLimit, stored.ParkLimit))),
		atMost("maxInFlight", wanted.MaxInFlight, max(usual.MaxInFlight, stored.MaxInFlight)),
		atMost("webhooksPerHour", wanted.WebhooksPerHour, max(usual.WebhooksPerHour, stored.WebhooksPerHour)),
	}
	if wanted.PerDay != 0 && wanted.PerDay != stored.PerDay { // reaching it alerts the admins
		errs = append(errs, refuseLimit("perDay", "cannot be set by an owner"))
	}
	if wanted.Unpaced && !stored.Unpaced {
		errs = append(errs, refuseLimit("unpaced", "cannot be set by an owner"))
	}
	if usual.PerSecond > 0 { // otherwise the default is unlimited, and every rate is lower
		errs = append(errs,
			atMost("perSecond", wanted.PerSecond, max(usual.PerSecond, stored.PerSecond)),
			atMost("burst", wanted.Burst, max(usual.Burst, stored.Burst, 1)))
	}
	if usual.PerRecipient > 0 {
		if least := min(usual.PerRecipient, stored.PerRecipient); wanted.PerRecipient != 0 && wanted.PerRecipient < least {
			errs = append(errs, beyondCeiling("perRecipient", time.Duration(wanted.PerRecipient), "least", time.Duration(least)))
		}
		errs = append(errs, atMost("recipientBurst", wanted.RecipientBurst, max(usual.RecipientBurst, stored.RecipientBurst, 1)))
	}
	return cmp.Or(errs...)
}

func atMost[T cmp.Ordered](field string, wanted, ceiling T) error {
	if wanted <= ceiling {
		return nil
	}
	return beyondCeiling(field, wanted, "most", ceiling)
}

func beyondCeiling(field string, wanted any, side string, ceiling any) error {
	return refuseLimit(field, fmt.Sprintf("is %v, but an owner may set at %s %v", wanted, side, ceiling))
}

func refuseLimit(field, why string) error {
	p := problem.New(problem.IntegrationInvalid, "limits.%s: %s; omit it, or ask an admin to set it", field, why)
	return op.WithFields(p, problem.Field{Field: "limits." + field, Reason: p.Detail})
}

// AssignOwner adds the caller's owner variables to an integration. It also rejects channels that the caller
// cannot access, because the integration could publish on them.
func AssignOwner(c op.Caller, in *event.Integration) error {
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
	if to := mappings.PublishesOn(in); to != "" && !c.Covers(to, in.Owner) {
		return problem.New(problem.IntegrationInvalid, "settings.channel: the API key cannot access all channels that match %.300q", to)
	}
	return nil
}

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
