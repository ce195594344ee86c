package registry_test

import (
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

func TestFingerprintFollowsTheContents(t *testing.T) {
	t.Parallel()
	ctx, store, sealer := t.Context(), registry.Store{Config: newMemory(), Secrets: newMemory()}, newSealer(t)
	r := open(t, store, sealer, zerolog.Nop())
	empty, _ := r.Fingerprint()
	owner := map[string]string{"supplierId": "42"}
	after := map[uint64]string{empty: "nothing"}
	check := func(what string, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		hash, _ := r.Fingerprint()
		if earlier, ok := after[hash]; ok {
			t.Errorf("the fingerprint after %s equals the one after %s", what, earlier)
		}
		after[hash] = what
		if reopened, _ := open(t, store, sealer, zerolog.Nop()).Fingerprint(); reopened != hash {
			t.Errorf("after %s, another node has the fingerprint %x, want %x", what, reopened, hash)
		}
	}
	in := put(t, r, studio("crm", "42"))
	check("an integration", nil)
	in.Disabled = true
	put(t, r, in)
	check("its change", nil)
	check("a secret", r.SetSecrets(ctx, "crm", map[string]event.Secret{"signing": event.SecretOf("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")}))
	putMapping(t, r, "all", "supplier:**", nil, event.Target{Integration: "crm"})
	check("a mapping", nil)
	check("a contact", r.Contacts.Put(ctx, &registry.Contact{V: event.Version, Owner: owner}))
	check("an agency", r.Settings.Change(ctx, "rose", func(*registry.Stored) error { return nil }))
	check("a mapping's deletion", r.DeleteMapping(ctx, "all"))
	check("a contact's deletion", r.Contacts.Delete(ctx, registry.ContactID(owner)))

	hash, _ := r.Fingerprint()
	if other, _ := open(t, store, newSealer(t), zerolog.Nop()).Fingerprint(); other == hash {
		t.Error("the fingerprint does not depend on the master key")
	}
}
