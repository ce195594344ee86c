package registry_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

// An old secret stops working at its expiry time. One without an expiry is listed until it is retired.
func TestOldSecretsEnd(t *testing.T) {
	t.Parallel()
	j := openJournal(t, t.TempDir())
	var ahead atomic.Int64
	r, err := registry.Open(t.Context(), registry.Config{
		Store: storeOf(t, j), Sealer: newSealer(t), Logger: zerolog.Nop(), Now: func() time.Time { return now.Add(time.Duration(ahead.Load())) },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	put(t, r, studio("crm", "1"))
	old := func(want string) {
		t.Helper()
		e, _ := r.Lookup("crm")
		if got := strings.Join(e.OldSecrets(), " "); got != want {
			t.Errorf("old secrets %q, want %q", got, want)
		}
	}
	for _, text := range []string{secretA, secretB} {
		old("")
		if err := r.SetSecrets(t.Context(), "crm", map[string]event.Secret{"signing": event.SecretOf(text)}); err != nil {
			t.Fatal(err)
		}
	}
	r.Secrets.RetireDue(t.Context()) // no expiry is set
	old("signing")
	if err := r.RetireSecretsAt(t.Context(), "crm", now.Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	put(t, r, studio("crm", "1")) // an unrelated change keeps the expiry
	r.Secrets.RetireDue(t.Context())
	old("signing")
	ahead.Store(int64(time.Hour))
	r.Secrets.RetireDue(t.Context())
	old("")
	if e, _ := r.Lookup("crm"); !e.Integration.OldSecretsEnd.IsZero() {
		t.Errorf("an end is left: %s", e.Integration.OldSecretsEnd)
	}
}

func TestReplacedSecretDoesNotReturn(t *testing.T) {
	t.Parallel()
	r := start(t).Registry
	put(t, r, studio("crm", "1"))
	first := values{"signing": event.SecretOf(secretA), "webhook": event.SecretOf(secretA)}
	setSecrets(t, r, "crm", first)
	setSecrets(t, r, "crm", first)
	setSecrets(t, r, "crm", values{"webhook": event.SecretOf(secretB)})
	for _, when := range []string{"during the overlap", "after it"} {
		if err := r.SetSecrets(t.Context(), "crm", first); err == nil || !strings.Contains(err.Error(), "secrets.webhook: this value has been replaced") {
			t.Errorf("%s: %v", when, err)
		}
		if err := r.RetireSecrets(t.Context(), "crm"); err != nil {
			t.Fatal(err)
		}
		if verifies(t, r, "crm", secretA) || !verifies(t, r, "crm", secretB) {
			t.Errorf("%s: the old secret verifies, or the new one does not", when)
		}
	}
	if names, _ := lookup(t, r, "crm").SecretNames(); strings.Join(names, " ") != "signing webhook" {
		t.Errorf("secrets %q", names)
	}
	setSecrets(t, r, "crm", values{"webhook": event.SecretOf("")})
	setSecrets(t, r, "crm", first)
	if !verifies(t, r, "crm", secretA) {
		t.Error("the old secret cannot be restored on purpose")
	}
	setSecrets(t, r, "crm", values{"signing": event.SecretOf(secretB)})
	if err := r.ForceSecrets(t.Context(), "crm", first); err != nil {
		t.Errorf("a required secret cannot be restored on purpose: %v", err)
	}
}
