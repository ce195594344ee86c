package incidents

import (
	"cmp"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/alerts"
)

// foldAccounts replaces the integrations that wait for an account by that account, if the viewer sees it.
func foldAccounts(f *alerts.Facts) {
	accounts := map[string]*event.Health{}
	for i := range f.Integrations {
		if h := &f.Integrations[i].Health; h.StoppedBy == h.Integration {
			accounts[h.Integration] = h
		}
	}
	folded := map[string]string{} // the account, by integration
	for i := range f.Integrations {
		h := &f.Integrations[i].Health
		if account := accounts[h.StoppedBy]; account != nil && account != h {
			folded[h.Integration] = h.StoppedBy
			account.Late += h.Late
			account.InFlight += h.InFlight
		}
	}
	for _, account := range accounts {
		*account = account.WithShared()
	}
	f.Integrations = slices.DeleteFunc(f.Integrations, func(s alerts.Subject) bool { return folded[s.Health.Integration] != "" })
	for i := range f.Waits {
		w := &f.Waits[i]
		w.Integration = cmp.Or(folded[w.Integration], w.Integration)
	}
}
