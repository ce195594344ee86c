package registry

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// An integration can use the account of another one with the same vendor: a supplier is told by the planner's mail server.
// It is connected with that one's settings and secrets, as they are at the time, and has of its own whom it tells, in which
// language and in which time zone.

// ownSettings are what an integration has beside those of its account.
func ownSettings() []string { return []string{"to", "language", "time_zone"} }

// Draft returns an integration as it would be if it were stored, without secrets of its own.
func (r *Registry) Draft(in event.Integration) *Entry {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.index.bind(cloneIntegration(in), nil, 0)
}

// borrow has an integration connected with the account of another one; nil: there is none.
func (e *Entry) borrow(account *Entry) {
	if account == nil || !lends(&account.Integration, &e.Integration) {
		e.refused = &adapter.SettingsError{Vendor: e.Integration.Vendor, Problems: []adapter.Problem{{
			Field: "account", Reason: e.Integration.Account + " is not an integration with the same vendor and its own account; create it, or name another one",
		}}}
		return
	}
	e.secrets = account.secrets
	e.complete = func(in event.Integration) event.Integration { return completed(in, &account.Integration) }
}

// lends reports whether one integration can use the account of another.
func lends(account, in *event.Integration) bool {
	return account.Vendor == in.Vendor && account.Account == ""
}

// completed puts the settings of an account around an integration's own.
func completed(in event.Integration, account *event.Integration) event.Integration {
	var all, own map[string]json.RawMessage
	if json.Unmarshal(account.Settings, &all) != nil || json.Unmarshal(in.Settings, &own) != nil {
		return in // the adapter says what is wrong with them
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

// checkAccount returns what is wrong with the account that an integration is to use. It need not be there yet.
func (r *Registry) checkAccount(in *event.Integration) error {
	if in.Account == "" {
		return nil
	}
	if e, ok := r.Lookup(in.Account); ok && !lends(&e.Integration, in) {
		return fmt.Errorf("account: %s must be an integration with vendor %s that has its own account", in.Account, in.Vendor)
	}
	var own map[string]json.RawMessage
	_ = json.Unmarshal(in.Settings, &own) // the adapter says what is wrong with them
	refused := &adapter.SettingsError{Vendor: in.Vendor}
	for _, name := range slices.Sorted(maps.Keys(own)) {
		if !slices.Contains(ownSettings(), name) {
			refused.Problems = append(refused.Problems, adapter.Problem{Field: fmt.Sprintf("settings.%.64s", name), Reason: "comes from the shared account " + in.Account + "; remove it here"})
		}
	}
	if len(refused.Problems) > 0 {
		return refused
	}
	return nil
}

// settingsProblems returns what the adapter finds wrong with the settings of one that uses an account, if that is there.
func (e *Entry) settingsProblems(a adapter.Adapter) error {
	if e.refused != nil {
		return nil
	}
	secrets, _ := e.secrets() // that they do not open is no reason to refuse settings
	return settingsProblems(a, e.complete(e.Integration), secrets)
}

// lend notes whose account an integration uses; "": its own.
func (x *index) lend(s *slot, account string) {
	if s.account == account {
		return
	}
	if of := x.borrowers[s.account]; of != nil {
		if delete(of, s.id); len(of) == 0 {
			delete(x.borrowers, s.account)
		}
	}
	if s.account = account; account == "" {
		return
	}
	if x.borrowers[account] == nil {
		x.borrowers[account] = map[string]struct{}{}
	}
	x.borrowers[account][s.id] = struct{}{}
}

// renew has the integrations that use an account connected anew, since it has changed, and returns their ids.
func (x *index) renew(account string) []string {
	ids := slices.Sorted(maps.Keys(x.borrowers[account]))
	for _, id := range ids {
		x.integrations[id].entry.Store(nil)
	}
	return ids
}
