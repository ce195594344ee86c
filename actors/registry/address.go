package registry

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// A secret goes only where it was entered for. An integration whose address changes keeps its secrets, and the
// addresses that they were entered for: until they are entered again its vendor is not called, and deliveries wait.
// Secrets that only sign go nowhere, so they stay in force.

// Callable is Connection for who calls the vendor. It fails with an *adapter.SettingsError also where the secrets were
// entered for another address, and where TLS is required and the address has none.
func (e *Entry) Callable() (adapter.Connection, error) {
	conn, err := e.Connection()
	if err != nil {
		return nil, err
	}
	refused := &adapter.SettingsError{Vendor: e.Integration.Vendor}
	if e.requireTLS {
		for _, to := range e.Plain() {
			refused.Problems = append(refused.Problems, adapter.Problem{Field: "settings", Reason: "point to " + to + ", which does not use TLS; delivery.requireTLS forbids that"})
		}
	}
	called := e.complete(e.Integration)
	if entered := called.SecretsFor; len(entered) > 0 {
		secrets, err := e.secrets()
		if err != nil {
			return nil, err
		}
		for _, name := range slices.Sorted(maps.Keys(secrets)) {
			if sent(e.Integration.Vendor, name) {
				refused.Problems = append(refused.Problems, adapter.Problem{
					Field: secretField + name, Reason: fmt.Sprintf("was entered for %s, not for %s; enter it again",
						strings.Join(entered, " and "), strings.Join(addresses(&called), " and ")),
				})
			}
		}
	}
	if len(refused.Problems) > 0 {
		return nil, refused
	}
	return conn, nil
}

// Plain returns the addresses at which the integration's vendor is called without TLS, but for those of this machine.
func (e *Entry) Plain() (all []string) {
	called := e.complete(e.Integration)
	for _, to := range addresses(&called) {
		u, err := url.Parse(to)
		if err != nil || u.Scheme != "http" && u.Scheme != "smtp" {
			continue
		}
		if addr, err := netip.ParseAddr(u.Hostname()); u.Hostname() != "localhost" && (err != nil || !addr.IsLoopback()) {
			all = append(all, to)
		}
	}
	return all
}

// addresses returns where an integration's settings have its vendor called, each as a scheme and a host: that of each
// URL, and smtps://host:port for a mail server, or smtp:// where that is called without TLS.
func addresses(in *event.Integration) (all []string) {
	vendor, err := adapter.Lookup(in.Vendor)
	if err != nil {
		return nil
	}
	var given map[string]json.RawMessage
	_ = json.Unmarshal(in.Settings, &given) // the adapter says what is wrong with them
	setting := map[string]string{}
	for _, f := range vendor.Describe().Settings {
		var text string
		if json.Unmarshal(given[f.Name], &text) != nil {
			text = string(given[f.Name]) // a port may be a number
		}
		if text = strings.TrimSpace(text); text == "" {
			text = f.Default
		}
		setting[f.Name] = text
		if u, err := url.Parse(text); err == nil && u.Host != "" && !f.Uncalled && (u.Scheme == "https" || u.Scheme == "http") {
			all = append(all, u.Scheme+"://"+strings.ToLower(u.Host))
		}
	}
	if host := setting["host"]; host != "" {
		scheme := "smtps://"
		if setting["tls"] == "none" {
			scheme = "smtp://"
		}
		all = append(all, scheme+net.JoinHostPort(strings.ToLower(host), setting["port"]))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// sent reports whether a vendor is sent a secret itself, and not only what it signs.
func sent(vendor, secret string) bool {
	a, err := adapter.Lookup(vendor)
	return err != nil || !slices.ContainsFunc(a.Describe().Secrets, func(f adapter.Field) bool { return f.Name == secret && f.Makeable })
}

// enteredFor returns the addresses that the stored secrets were entered for, where those of the integration that is to
// be stored are others.
func (r *Registry) enteredFor(in *event.Integration) []string {
	was := r.secretsOf(in.ID)
	if was.entry == nil || was.sealed == nil {
		return nil
	}
	entered := was.entry.Integration.SecretsFor
	if len(entered) == 0 {
		entered = addresses(&was.entry.Integration)
	}
	if !slices.ContainsFunc(addresses(in), func(to string) bool { return !slices.Contains(entered, to) }) {
		return nil
	}
	return entered
}

// entered notes that the secrets were entered for these addresses.
func (r *Registry) entered(ctx context.Context, id string, to []string) error {
	return r.change(ctx, id, func(in *event.Integration) bool {
		was := in.SecretsFor
		if in.SecretsFor = to; slices.Equal(to, addresses(in)) {
			in.SecretsFor = nil
		}
		return !slices.Equal(was, in.SecretsFor)
	})
}
