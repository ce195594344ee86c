package quota

import (
	"cmp"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

// agencyOf returns the agency that causes a message through an integration, or "".
func agencyOf(reg *registry.Registry, in *event.Integration, d *event.Delivery) string {
	return cmp.Or(d.Agency, reg.Agencies.Of(in), reg.Agencies.OfTenant(in.ChargedTo))
}

// PayerOf returns the tenant whose budget a delivery counts toward, or "" if there is none.
func PayerOf(reg *registry.Registry, in *event.Integration, d *event.Delivery) string {
	if !HasBudget(in) && !toAgencysPlanner(reg, d) {
		return ""
	}
	agency := agencyOf(reg, in, d)
	if agency == "" {
		return in.Tenant()
	}
	if account := cmp.Or(AccountOf(reg, in), in); len(account.Owner) > 0 { // the agency or the supplier has the account
		return ""
	}
	return event.TenantOf(event.AgencyOwner(agency))
}

// toAgencysPlanner reports whether a delivery goes to one of an agency's planners.
func toAgencysPlanner(reg *registry.Registry, d *event.Delivery) bool {
	return d.Agency != "" && d.Recipient != "" && reg.Planners.HasAddress(d.Agency, d.Recipient)
}
