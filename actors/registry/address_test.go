package registry_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// callable returns the error that blocks calls to an integration's vendor, or "" if there is none.
func callable(t *testing.T, r *registry.Registry, id string) string {
	t.Helper()
	e, ok := r.Lookup(id)
	if !ok {
		t.Fatalf("there is no integration %s", id)
	}
	if _, err := e.Callable(); err != nil {
		return err.Error()
	}
	return ""
}

// After an address change, a secret is not sent to the new address until it is entered again.
func TestSecretsStayWithTheirAddress(t *testing.T) {
	t.Parallel()
	n := start(t)
	hotel := func(base string) event.Integration {
		return event.Integration{ID: "hotel", Vendor: "slack", Settings: json.RawMessage(`{"channel":"C1","base_url":"` + base + `"}`)}
	}
	secrets := func(values map[string]event.Secret) {
		t.Helper()
		if err := n.SetSecrets(t.Context(), "hotel", values); err != nil {
			t.Fatal(err)
		}
	}
	put(t, n.Registry, hotel(""))
	token := event.SecretOf("xoxb-1-abc")
	secrets(map[string]event.Secret{"bot_token": token, "signing_secret": event.SecretOf("0123456789abcdef0123456789abcdef")})
	if why := callable(t, n.Registry, "hotel"); why != "" {
		t.Fatal(why)
	}
	put(t, n.Registry, hotel("https://slack.com/api/v2")) // another path of the same host
	if why := callable(t, n.Registry, "hotel"); why != "" {
		t.Errorf("the same host: %s", why)
	}
	for _, base := range []string{"https://elsewhere.example/api", "http://slack.com/api", "https://third.example"} {
		put(t, n.Registry, hotel(base))
		if why := callable(t, n.Registry, "hotel"); !strings.Contains(why, "bot_token") || !strings.Contains(why, "https://slack.com") {
			t.Errorf("%s: %q", base, why)
		}
	}
	if err := n.Pause(t.Context(), "hotel", event.Pause{Reason: "x", By: "admin:x"}); err != nil {
		t.Fatal(err)
	}
	if why := callable(t, n.Registry, "hotel"); why == "" {
		t.Error("a pause lets the secrets go")
	}
	// The secret that is entered again is valid for the new address. The other one is removed.
	secrets(map[string]event.Secret{"bot_token": token})
	if why := callable(t, n.Registry, "hotel"); why != "" {
		t.Errorf("entered again: %s", why)
	}
	e, _ := n.Lookup("hotel")
	if names, err := e.SecretNames(); err != nil || !slices.Equal(names, []string{"bot_token"}) {
		t.Errorf("left are %v, %v", names, err)
	}
	put(t, n.Registry, hotel("https://slack.com/api"))
	put(t, n.Registry, hotel("https://third.example"))
	if why := callable(t, n.Registry, "hotel"); why != "" {
		t.Errorf("back where it was entered for: %s", why)
	}
	// Signing secrets are never transmitted, so they stay valid.
	put(t, n.Registry, studio("crm", ""))
	if err := n.SetSecrets(t.Context(), "crm", map[string]event.Secret{"signing": event.SecretOf(secretA)}); err != nil {
		t.Fatal(err)
	}
	moved := studio("crm", "")
	moved.Settings = json.RawMessage(`{"url":"https://elsewhere.example/hooks"}`)
	put(t, n.Registry, moved)
	if why := callable(t, n.Registry, "crm"); why != "" {
		t.Errorf("a signing secret: %s", why)
	}
}

func TestSecretsOfASharedAccountStayWithTheirAddress(t *testing.T) {
	t.Parallel()
	n := start(t)
	moveTo := func(host string) {
		settings := `{"host":"` + host + `","username":"planner","from":"planner@example.com","to":"office@example.com"}`
		put(t, n.Registry, event.Integration{ID: "planner", Vendor: "email", Settings: json.RawMessage(settings)})
	}
	moveTo("smtp.example.com")
	if err := n.SetSecrets(t.Context(), "planner", map[string]event.Secret{"password": event.SecretOf("one")}); err != nil {
		t.Fatal(err)
	}
	put(t, n.Registry, event.Integration{ID: "alice", Vendor: "email", Account: "planner", Settings: json.RawMessage(`{"to":"alice@example.com"}`)})
	moveTo("elsewhere.example")
	if why := callable(t, n.Registry, "alice"); !strings.Contains(why, "elsewhere.example") || !strings.Contains(why, "enter it again") {
		t.Errorf("after the account has moved: %q", why)
	}
	moveTo("smtp.example.com")
	if why := callable(t, n.Registry, "alice"); why != "" {
		t.Errorf("after the account has moved back: %s", why)
	}
}

func TestPlainAddressesAndRequireTLS(t *testing.T) {
	t.Parallel()
	j := openJournal(t, t.TempDir())
	store, sealer := storeOf(t, j), newSealer(t)
	today := open(t, store, sealer, zerolog.Nop())
	strict, err := registry.Open(t.Context(), registry.Config{Store: store, Sealer: sealer, RequireTLS: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(strict.Close)
	mail := func(host, tls string) string {
		return `{"host":"` + host + `","tls":"` + tls + `","from":"a@example.com","to":"b@example.com"}`
	}
	for i, c := range []struct{ vendor, settings, plain string }{
		{"studiocloud", `{"url":"http://crm.example.com/x"}`, "http://crm.example.com"},
		{"studiocloud", `{"url":"https://crm.example.com/x"}`, ""},
		{"studiocloud", `{"url":"http://127.0.0.1:99/x"}`, ""},
		{"studiocloud", `{"url":"http://localhost:99/x"}`, ""},
		{"studiocloud", `{"url":"http://10.1.2.3/x"}`, "http://10.1.2.3"},
		{"email", mail("mail.example.com", "none"), "smtp://mail.example.com:587"},
		{"email", mail("mail.example.com", "starttls"), ""},
		{"email", strings.Replace(mail("mail.example.com", "starttls"), "{", `{"imap_host":"in.example.com","imap_tls":"none",`, 1), "imap://in.example.com:993"},
	} {
		id := string(rune('a' + i))
		put(t, today, event.Integration{ID: id, Vendor: c.vendor, Unencrypted: true, Settings: json.RawMessage(c.settings)})
		if c.vendor == "studiocloud" {
			if err := today.SetSecrets(t.Context(), id, map[string]event.Secret{"signing": event.SecretOf(secretA)}); err != nil {
				t.Fatal(err)
			}
		}
		if strings.Contains(c.settings, "imap_host") {
			if err := today.SetSecrets(t.Context(), id, map[string]event.Secret{"imap_password": event.SecretOf(secretA)}); err != nil {
				t.Fatal(err)
			}
		}
		e, _ := today.Lookup(id)
		if got := strings.Join(e.Plain(), " "); got != c.plain {
			t.Errorf("%s: without TLS %q, want %q", c.settings, got, c.plain)
		}
		if why := callable(t, today, id); why != "" {
			t.Errorf("%s: %s", c.settings, why)
		}
		testkit.Eventually(t, "the other registry to load "+id, func() (*registry.Entry, bool) {
			loaded, ok := strict.Lookup(id)
			return loaded, ok && loaded.SecretsRevision == e.SecretsRevision
		})
		if why := callable(t, strict, id); (why == "") != (c.plain == "") || c.plain != "" && !strings.Contains(why, "requireTLS") {
			t.Errorf("%s with RequireTLS: %q", c.settings, why)
		}
	}
}

// Nothing calls the addresses.
func TestASecretAddressWithoutTLSMustBeAskedFor(t *testing.T) {
	t.Parallel()
	r, err := registry.Open(t.Context(), registry.Config{Store: storeOf(t, openJournal(t, t.TempDir())), Sealer: newSealer(t), RequireTLS: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	for id, c := range map[string]struct {
		url                        string
		unencrypted, stored, calls bool
	}{
		"public":    {" HTTP://hooks.example.com/hidden", false, false, false},
		"asked":     {"http://hooks.example.com/hidden", true, true, false},
		"private":   {"http://hooks.internal/hidden", false, true, false},
		"loopback":  {"http://127.0.0.1:9/hidden", false, true, true},
		"encrypted": {"https://hooks.example.com/hidden", false, true, true},
	} {
		if _, err := r.Put(t.Context(), event.Integration{ID: id, Vendor: "slack", Unencrypted: c.unencrypted}); err != nil {
			t.Fatal(err)
		}
		err := r.SetSecrets(t.Context(), id, map[string]event.Secret{"webhook_url": event.SecretOf(c.url)})
		why := callable(t, r, id)
		if (err == nil) != c.stored || (why == "") != c.calls {
			t.Errorf("%s: storing returns %v, and calling %q", id, err, why)
		}
		if strings.Contains(why, "hidden") {
			t.Errorf("%s: the error quotes the secret: %s", id, why)
		}
	}
}
