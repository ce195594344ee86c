package directory

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
)

// Reaches reports whether one of the accounts can send to a kind of address.
func (svc *Service) Reaches(ctx context.Context, kind event.AddressKind) bool {
	return slices.ContainsFunc(svc.Accounts(svc.cfg.Settings.Of(op.CallerOf(ctx).Agency()).Accounts...), func(a contacts.Account) bool { return a.Address == kind })
}

// AccountVendor returns the vendor of an account, which is an integration that can notify owners. It returns
// "" if the integration is missing, disabled or not usable as an account. It does not check access, so id
// must come from the caller's invitation.
func (svc *Service) AccountVendor(id string) string {
	if all := svc.Accounts(id); len(all) > 0 {
		return all[0].Vendor
	}
	return ""
}

// Accounts returns those of some integrations that can notify owners. Like [Local.AccountVendor], it does not check access.
func (svc *Service) Accounts(ids ...string) []contacts.Account {
	return svc.cfg.Contacts.Accounts(ids...)
}

// AddressKinds returns the kinds of contact methods that [Local.CorrectAddress] can add. It checks no scopes.
func (svc *Service) AddressKinds(ctx context.Context) []string {
	return lists.Distinct(lists.Map(svc.Accounts(svc.cfg.Settings.Of(op.CallerOf(ctx).Agency()).Accounts...), func(a contacts.Account) string { return a.Kind }))
}
