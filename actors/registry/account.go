package registry

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// An integration can share the account of another integration with the same vendor. For example, a supplier can
// be notified through the planner's mail server. The integration then connects with the account's current
// settings and secrets, and sets only its own recipient, language and time zone.

// ownSettings returns the settings that an integration may set when it shares an account.
func ownSettings() []string { return []string{"to", "language", "time_zone"} }

// Draft returns the Entry that in would have if it were stored, without any secrets of its own.
func (r *Registry) Draft(in event.Integration) *Entry {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.index.bind(cloneIntegration(in), nil, 0)
}

// useAccount makes e use the settings and secrets of account. A nil account means that it does not exist.
func (e *Entry) useAccount(account *Entry) {
	if account == nil || !canShareAccount(&account.Integration, &e.Integration) {
		e.accountErr = &contract.SettingsError{Vendor: e.Integration.Vendor, Problems: []contract.Problem{{
			Field: "account", Reason: e.Integration.Account + " is not an integration with the same vendor and its own account; create it, or name another one",
		}}}
		return
	}
	e.secrets = account.secrets
	e.readdressed = e.readdressed || account.readdressed
	e.complete = func(in event.Integration) event.Integration { return withAccountSettings(in, &account.Integration) }
}

// canShareAccount reports whether in may share account.
func canShareAccount(account, in *event.Integration) bool {
	return account.Vendor == in.Vendor && account.Account == ""
}

// withAccountSettings returns in with the account's settings merged under its own.
func withAccountSettings(in event.Integration, account *event.Integration) event.Integration {
	var all, own map[string]json.RawMessage
	if json.Unmarshal(account.Settings, &all) != nil || json.Unmarshal(in.Settings, &own) != nil {
		return in // the adapter reports invalid settings
	}
	if all == nil {
		all = map[string]json.RawMessage{}
	}
	for _, name := range ownSettings() {
		if v, given := own[name]; given {
			all[name] = v
		}
	}
	if settings, err := json.Marshal(all); err == nil {
		in.Settings = settings
	}
	in.SecretsFor = account.SecretsFor
	return in
}

// checkAccount validates an integration's use of a shared account. The account does not have to exist yet.
func (r *Registry) checkAccount(in *event.Integration) error {
	if in.Account == "" {
		return nil
	}
	if e, ok := r.Lookup(in.Account); ok && !canShareAccount(&e.Integration, in) {
		return fmt.Errorf("account: %s must be an integration with vendor %s that has its own account", in.Account, in.Vendor)
	}
	var own map[string]json.RawMessage
	_ = json.Unmarshal(in.Settings, &own) // the adapter reports invalid settings
	var problems []contract.Problem
	for _, name := range slices.Sorted(maps.Keys(own)) {
		if !slices.Contains(ownSettings(), name) {
			problems = append(problems, contract.Problem{Field: fmt.Sprintf("settings.%.64s", name), Reason: "comes from the shared account " + in.Account + "; remove it here"})
		}
	}
	return settingsError(in.Vendor, problems)
}

// settingsProblems validates the merged settings of an integration that shares an account. It returns nil if the
// account is not usable yet.
func (e *Entry) settingsProblems(a contract.Adapter) error {
	if e.accountErr != nil {
		return nil
	}
	secrets, _ := e.secrets() // secrets that cannot be decrypted do not make the settings invalid
	return settingsProblems(a, e.complete(e.Integration), secrets)
}

// setAccount records which account the integration in s shares. An empty account means none.
func (x *index) setAccount(s *slot, account string) {
	if s.account == account {
		return
	}
	if of := x.accountUsers[s.account]; of != nil {
		if delete(of, s.id); len(of) == 0 {
			delete(x.accountUsers, s.account)
		}
	}
	if s.account = account; account != "" {
		users := x.accountUsers[account]
		collect.Put(&users, s.id, struct{}{})
		x.accountUsers[account] = users
	}
}

// invalidateAccountUsers invalidates the cached entries of the integrations that share a changed account, and returns their IDs.
func (x *index) invalidateAccountUsers(account string) []string {
	ids := slices.Sorted(maps.Keys(x.accountUsers[account]))
	for _, id := range ids {
		x.integrations[id].entry.Store(nil)
	}
	return ids
}

// IsAccount reports whether another integration shares the account of the integration with the given ID.
func (r *Registry) IsAccount(id string) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return len(r.index.accountUsers[id]) > 0
}

// AccountUsers returns the IDs of the integrations that share an account.
func (r *Registry) AccountUsers(account string) []string {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return slices.Collect(maps.Keys(r.index.accountUsers[account]))
}
