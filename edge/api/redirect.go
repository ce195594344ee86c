package api

import (
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/resource"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/problem"
)

// A caller who chooses where an integration sends can read everything that it receives, and therefore needs the right to read that.
// Replays and backfills need no check, because they follow the current mappings.

// secrecy ranks data by the right that reading it requires.
type secrecy int

const (
	noData secrecy = iota
	channelEvents
	supplierAnswers
	signInCodes
)

// presentationSettings cannot change who gets a message. Any other setting is assumed to.
var presentationSettings = []string{"language", "other_languages", "time_zone", "planner", "color", "stop_hint", "templates", "format"}

// destinationSecrets are a part of the address, or select an account at the vendor.
var destinationSecrets = []string{"webhook_url", "url_secret", "header_secret", "bearer_token", "basic_auth", "bot_token", "api_key", "refresh_token"}

// clearance returns the most secret data that the caller may redirect.
func (c caller) clearance() secrecy {
	switch {
	case c.Has(access.Admin):
		return signInCodes
	case c.Has(access.WeddingsRead):
		return supplierAnswers
	case c.Has(access.ChannelsRead):
		return channelEvents
	case !c.Plans(): // a supplier's or couple's integrations get only that owner's events
		return channelEvents
	case !c.Bound() && c.Has(access.MappingsWrite): // this scope is the right to route them
		return channelEvents
	}
	return noData
}

// mayRedirect returns a problem unless the caller may read the data that an integration or a setting directs.
func (c caller) mayRedirect(name string, data secrecy) error {
	if data <= c.clearance() {
		return nil
	}
	what, scope := "events", access.ChannelsRead
	switch data {
	case supplierAnswers:
		what, scope = "suppliers' answers", access.WeddingsRead
	case signInCodes:
		what, scope = "sign-in codes", access.Admin
	}
	return problem.New(problem.ScopeMissing, "this change to %.80q could redirect %s, so the scope %s is required; the API key has %s", name, what, scope, c.Scopes())
}

// checkRedirect returns a problem if storing an integration would redirect data that the caller may not read.
func (a *API) checkRedirect(c caller, in event.Integration) error {
	if in.Category == "" {
		in.Category = vendors.Describe(in.Vendor).Category
	}
	stored, exists := a.cfg.Integrations.Lookup(in.ID)
	if !exists {
		return c.mayRedirect(in.ID, a.hiddenData(c, &in))
	}
	was := &stored.Integration
	sameEvents := was.Category == in.Category && maps.Equal(was.Owner, in.Owner)
	sameRoute := sameEvents && was.Account == in.Account && was.Channel == in.Channel
	before, after := destinationOf(was), destinationOf(&in)
	if sameRoute && maps.Equal(before, after) {
		return nil
	}
	data := max(a.hiddenData(c, was), a.hiddenData(c, &in)) // pending deliveries follow the integration
	onlyServers := sameRoute && maps.Equal(withoutServers(before), withoutServers(after))
	if data == channelEvents && onlyServers && transmitsSecret(stored) {
		return nil // another server gets nothing until the secrets are entered again
	}
	return c.mayRedirect(in.ID, data)
}

// checkSecretsRedirect returns a problem if new secrets would redirect data that the caller may not read.
func (a *API) checkSecretsRedirect(c caller, id string, values map[string]event.Secret) error {
	e, exists := a.cfg.Integrations.Lookup(id)
	if !exists {
		return nil
	}
	redirects := len(e.Integration.SecretsFor) > 0 // they would approve a new server
	for name := range values {
		redirects = redirects || slices.Contains(destinationSecrets, name)
	}
	if !redirects || len(values) == 0 {
		return nil
	}
	return c.mayRedirect(id, a.hiddenData(c, &e.Integration))
}

// checkSettingsRedirect returns a problem if the new settings of an agency or the installation would redirect data that the caller may not read.
func (a *API) checkSettingsRedirect(c caller, agency string, before, after *registry.Settings) error {
	switch {
	case !slices.Equal(before.Accounts, after.Accounts):
		return c.mayRedirect("accounts", a.sentByAccounts(agency))
	case before.PlannerEmail != after.PlannerEmail:
		return c.mayRedirect("plannerEmail", supplierAnswers)
	case before.PlannerMobile != after.PlannerMobile:
		return c.mayRedirect("plannerMobile", supplierAnswers)
	case before.ReplyTo != after.ReplyTo:
		return c.mayRedirect("replyTo", supplierAnswers)
	case before.URL != after.URL: // suppliers' links lead there
		return c.mayRedirect("url", supplierAnswers)
	}
	return nil
}

// checkUnmapping returns a problem if a stored mapping routes answers that the caller may not read. Without that mapping, nothing would
// keep the caller from redirecting its pending deliveries.
func (a *API) checkUnmapping(c caller, id string) error {
	if m, exists := a.findMapping(id); exists && hidesAnswers(c, m.Pattern) {
		return allow(c.Caller, access.WeddingsRead)
	}
	return nil
}

// hiddenData returns the most secret data that passes through an integration, which need not be stored. It does not search for
// data that the caller may redirect in any case.
func (a *API) hiddenData(c caller, in *event.Integration) secrecy {
	switch {
	case a.registry == nil, !c.Plans() && !isPlanners(in):
		return noData
	case in.Vendor == "email" && slices.Contains(a.Settings().Accounts, in.ID):
		return a.sentByAccounts("")
	case slices.Contains(a.SettingsOf(in.Owner[event.AgencyVar]).Accounts, in.ID):
		return supplierAnswers
	case c.clearance() >= supplierAnswers:
		return noData
	}
	data := a.mappedTo(in)
	for _, id := range a.registry.AccountUsers(in.ID) {
		data = max(data, channelEvents)
		if user, ok := a.registry.Lookup(id); ok && isPlanners(&user.Integration) {
			data = max(data, a.mappedTo(&user.Integration))
		}
	}
	return data
}

// sentByAccounts returns the most secret data that the accounts of an agency or the installation send without a mapping.
func (a *API) sentByAccounts(agency string) secrecy {
	isPerson := func(k access.Key) bool { return k.Email != "" }
	if agency == "" && a.cfg.Keys != nil && slices.ContainsFunc(a.cfg.Keys.Keys(access.Everybody("")), isPerson) {
		return signInCodes
	}
	return supplierAnswers
}

// mappedTo returns the most secret data that the mappings route to an integration.
func (a *API) mappedTo(in *event.Integration) secrecy {
	patterns := a.registry.PatternsTo(func(t event.Target) bool { return t.Integration == in.ID })
	byCategory := a.registry.PatternsTo(func(t event.Target) bool { return t.Category != "" && t.Category == in.Category })
	for name := range in.Owner { // a category includes an integration only if the pattern captures its owner
		byCategory = slices.DeleteFunc(byCategory, func(p event.Pattern) bool { return !strings.Contains(p.String(), "{"+name+"}") })
	}
	data := noData
	for _, p := range append(patterns, byCategory...) {
		if !event.IsPlannerChannel(p.String()) {
			data = channelEvents
		} else if isPlanners(in) {
			return supplierAnswers
		}
	}
	return data
}

// isPlanners reports whether an integration belongs to the installation or to an agency itself.
func isPlanners(in *event.Integration) bool {
	return event.MayPlan(in.Owner, event.PlannerChannelOf(in.Owner[event.AgencyVar]))
}

// destinationOf returns the settings that may decide who gets an integration's messages, with their defaults.
func destinationOf(in *event.Integration) map[string]string {
	var given map[string]json.RawMessage
	_ = json.Unmarshal(in.Settings, &given) // the registry rejects invalid settings
	settings := map[string]string{}
	for _, f := range vendors.Describe(in.Vendor).Settings {
		settings[f.Name] = f.Default
	}
	for name, raw := range given {
		if value := resource.PlainValue(raw); value != "" {
			settings[name] = value
		}
	}
	maps.DeleteFunc(settings, func(name, _ string) bool { return slices.Contains(presentationSettings, name) })
	return settings
}

// withoutServers returns the settings without the hosts and ports that the integration calls.
func withoutServers(settings map[string]string) map[string]string {
	rest := maps.Clone(settings)
	delete(rest, "host")
	delete(rest, "port")
	for _, name := range []string{"url", "base_url"} {
		if u, err := url.Parse(rest[name]); err == nil {
			u.Host = ""
			rest[name] = u.String()
		}
	}
	return rest
}

// transmitsSecret reports whether an integration has a secret that ties it to its servers; see [registry.Entry.Callable].
func transmitsSecret(e *registry.Entry) bool {
	names, _ := e.SecretNames() // secrets that cannot be decrypted do not count
	return slices.ContainsFunc(vendors.Describe(e.Integration.Vendor).Secrets, func(f contract.Field) bool {
		return !f.Makeable && slices.Contains(names, f.Name)
	})
}
