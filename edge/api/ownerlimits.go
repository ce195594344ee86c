package api

import (
	"cmp"
	"fmt"
	"maps"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/problem"
)

// manages reports whether the caller can access an integration.
func (c caller) manages(in *event.Integration) bool { return c.Manages(in.Owner, in.ChargedTo) }

// chargeIntegration sets the tenant whose limits an integration counts toward. The tenant changes only when the
// owner does, and then becomes the caller's.
func (a *API) chargeIntegration(c caller, in *event.Integration) {
	switch e, stored := a.cfg.Integrations.Lookup(in.ID); {
	case stored && maps.Equal(e.Integration.Owner, in.Owner):
		in.ChargedTo = e.Integration.ChargedTo
	case c.Tenant() == event.TenantOf(in.Owner):
		in.ChargedTo = ""
	default:
		in.ChargedTo = c.Tenant()
	}
}

// chargeMapping sets the tenant whose limits a mapping counts toward. The first bound caller to store it decides.
func (a *API) chargeMapping(c caller, m *event.Mapping) {
	stored, _ := a.findMapping(m.ID)
	m.ChargedTo = cmp.Or(stored.ChargedTo, c.Tenant())
}

// checkCeilings returns a problem if a bound caller sets one of an integration's limits beyond both its default and
// its stored value. The default is the vendor's, or else the node's.
func (a *API) checkCeilings(c caller, in *event.Integration) error {
	if !c.Bound() {
		return nil
	}
	usual := vendors.Describe(in.Vendor).Limits.Or(a.cfg.Limits)
	usual.MaxInFlight = cmp.Or(usual.MaxInFlight, delivery.OwnedCalls)
	stored := usual
	if e, ok := a.cfg.Integrations.Lookup(in.ID); ok {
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
	return withFields(p, problem.Field{Field: "limits." + field, Reason: p.Detail})
}
