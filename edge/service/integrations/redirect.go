package integrations

import (
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/internal/vendors"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/visible"
)

// presentationSettings cannot change who gets a message. Any other setting is assumed to.
var presentationSettings = []string{"language", "other_languages", "time_zone", "planner", "color", "stop_hint", "templates", "format"}

// destinationSecrets are a part of the address, or select an account at the vendor.
var destinationSecrets = []string{"webhook_url", "url_secret", "header_secret", "bearer_token", "basic_auth", "bot_token", "api_key", "refresh_token"}

// checkRedirect returns a problem if storing an integration would redirect data that the caller may not read.
func (svc *Service) checkRedirect(c op.Caller, in event.Integration) error {
	if in.Category == "" {
		in.Category = vendors.Describe(in.Vendor).Category
	}
	stored, exists := svc.cfg.Registry.Lookup(in.ID)
	if !exists {
		return visible.MayRedirect(c, in.ID, svc.hiddenData(c, &in))
	}
	was := &stored.Integration
	sameEvents := was.Category == in.Category && maps.Equal(was.Owner, in.Owner)
	sameRoute := sameEvents && was.Account == in.Account && was.Channel == in.Channel
	before, after := destinationOf(was), destinationOf(&in)
	if sameRoute && maps.Equal(before, after) {
		return nil
	}
	data := max(svc.hiddenData(c, was), svc.hiddenData(c, &in)) // pending deliveries follow the integration
	onlyServers := sameRoute && maps.Equal(withoutServers(before), withoutServers(after))
	if data == visible.ChannelEvents && onlyServers && transmitsSecret(stored) {
		return nil // another server gets nothing until the secrets are entered again
	}
	return visible.MayRedirect(c, in.ID, data)
}

// checkSecretsRedirect returns a problem if new secrets would redirect data that the caller may not read.
func (svc *Service) checkSecretsRedirect(c op.Caller, id string, values map[string]event.Secret) error {
	e, exists := svc.cfg.Registry.Lookup(id)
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
	return visible.MayRedirect(c, id, svc.hiddenData(c, &e.Integration))
}

// hiddenData returns the most secret data that passes through an integration, which need not be stored. It does not search for
// data that the caller may redirect in any case.
func (svc *Service) hiddenData(c op.Caller, in *event.Integration) visible.Secrecy {
	switch {
	case !c.Plans() && !isPlanners(in):
		return visible.NoData
	case in.Vendor == "email" && slices.Contains(svc.cfg.Settings.Installation().Accounts, in.ID):
		return svc.cfg.Settings.SentByAccounts("")
	case slices.Contains(svc.cfg.Settings.Of(in.Owner[event.AgencyVar]).Accounts, in.ID):
		return visible.SupplierAnswers
	case visible.Clearance(c) >= visible.SupplierAnswers:
		return visible.NoData
	}
	data := svc.mappedTo(in)
	for _, id := range svc.cfg.Registry.AccountUsers(in.ID) {
		data = max(data, visible.ChannelEvents)
		if user, ok := svc.cfg.Registry.Lookup(id); ok && isPlanners(&user.Integration) {
			data = max(data, svc.mappedTo(&user.Integration))
		}
	}
	return data
}

// mappedTo returns the most secret data that the mappings route to an integration.
func (svc *Service) mappedTo(in *event.Integration) visible.Secrecy {
	patterns := svc.cfg.Registry.PatternsTo(func(t event.Target) bool { return t.Integration == in.ID })
	byCategory := svc.cfg.Registry.PatternsTo(func(t event.Target) bool { return t.Category != "" && t.Category == in.Category })
	for name := range in.Owner { // a category includes an integration only if the pattern captures its owner
		byCategory = slices.DeleteFunc(byCategory, func(p event.Pattern) bool { return !strings.Contains(p.String(), "{"+name+"}") })
	}
	data := visible.NoData
	for _, p := range append(patterns, byCategory...) {
		if !event.IsPlannerChannel(p.String()) {
			data = visible.ChannelEvents
		} else if isPlanners(in) {
			return visible.SupplierAnswers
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
		if value := input.PlainValue(raw); value != "" {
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
