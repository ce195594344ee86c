package settings

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// Agency returns an agency, or a problem if there is none. It checks no permissions.
func (svc *Service) Agency(id string) (Agency, error) {
	if !svc.HasAgency(id) {
		return Agency{}, problem.New(problem.AgencyUnknown, "there is no agency %.80q; an admin creates it with PATCH /api/agencies/{id}", id)
	}
	return Agency{id, svc.Stored(id).Settings}, nil
}

// HasAgency reports whether an agency exists.
func (svc *Service) HasAgency(id string) bool {
	return id != "" && svc.cfg.Registry.Settings.Stored(id) != nil
}

// SentByAccounts returns the most secret data that the accounts of an agency or the installation send without a mapping.
func (svc *Service) SentByAccounts(agency string) visible.Secrecy {
	isPerson := func(k access.Key) bool { return k.Email != "" }
	if agency == "" && slices.ContainsFunc(svc.cfg.Keyring.Keys(access.Everybody("")), isPerson) {
		return visible.SignInCodes
	}
	return visible.SupplierAnswers
}

// Stored returns the record of an agency or, if there is no such agency, that of the installation.
func (svc *Service) Stored(agency string) *registry.Stored {
	return cmp.Or(svc.cfg.Registry.Settings.Stored(agency), svc.cfg.Registry.Settings.Stored(""))
}

// Of returns the settings that are in effect for an agency, or for the installation. It checks no permissions.
func (svc *Service) Of(agency string) registry.Settings {
	s := *svc.cfg.Registry.Settings.Of(agency)
	own := registry.Settings{}
	if svc.HasAgency(agency) {
		own = svc.Stored(agency).Settings
	}
	if len(svc.cfg.Accounts) > 0 && len(own.Accounts) == 0 {
		s.Accounts = svc.cfg.Accounts
	}
	s.URL, s.Country = cmp.Or(strings.TrimRight(svc.cfg.URL, "/"), s.URL), cmp.Or(own.Country, svc.cfg.Country, s.Country)
	return s
}

// OfCaller returns the settings that are in effect for the caller's agency, or else for the installation.
func (svc *Service) OfCaller(ctx context.Context) registry.Settings {
	return svc.Of(op.CallerOf(ctx).Agency())
}

// Installation returns the settings that are in effect for the installation.
func (svc *Service) Installation() registry.Settings { return svc.Of("") }

// InSettings reports whether the settings of the installation or an agency name an integration as an account.
func (svc *Service) InSettings(in *event.Integration) bool {
	if in.Account != "" || contract.ReachOf(in.Category).Setting != "to" {
		return false
	}
	return slices.ContainsFunc(append(svc.cfg.Registry.Agencies.IDs(), ""), func(agency string) bool {
		return slices.Contains(svc.Of(agency).Accounts, in.ID)
	})
}

// failedTestsKept limits the size of the stored record.
const failedTestsKept = 200

// NoteTest remembers whether an integration's last test failed.
func (svc *Service) NoteTest(ctx context.Context, id string, failed bool) {
	agency := op.CallerOf(ctx).Agency()
	if slices.Contains(svc.Stored(agency).FailedTests, id) == failed {
		return
	}
	_ = svc.cfg.Registry.Settings.Change(ctx, agency, func(r *registry.Stored) error { // the caller gets the test's result in any case
		if r.FailedTests = slices.DeleteFunc(r.FailedTests, func(other string) bool { return other == id }); failed {
			r.FailedTests = append(r.FailedTests[max(0, len(r.FailedTests)+1-failedTestsKept):], id)
		}
		return nil
	})
}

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
