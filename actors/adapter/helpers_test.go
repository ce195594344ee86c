package adapter_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// receives reports whether the vendor's description lists the event type under Receives.
func receives(d contract.Description, eventType string) bool {
	return slices.Contains(d.Receives, eventType) || slices.Contains(d.Receives, contract.AnyType)
}

func checkDescription(t *testing.T, vendor string) {
	t.Helper()
	a, err := adapter.Lookup(vendor)
	if err != nil {
		t.Fatal(err)
	}
	d := a.Describe()
	if d.Vendor != vendor || d.Name == "" || d.Documented == "" || d.Category == "" && vendor != "webhook" {
		t.Errorf("the description is incomplete: %+v", d)
	}
	have := map[string]bool{}
	for _, ev := range d.Samples {
		have[ev.Type] = true
		if err := event.CheckType(ev.Type); err != nil {
			t.Error(err)
		}
		if err := event.CheckChannel(ev.Channel); err != nil {
			t.Error(err)
		}
	}
	if len(have) == 0 || len(have) != len(d.Samples) {
		t.Errorf("samples of %v: want at least one, and one a type", have)
	}
	for _, sends := range d.Sends {
		if !have[sends] {
			t.Errorf("there is no sample of %s", sends)
		}
	}
	seen := map[string]bool{}
	for _, f := range append(d.Settings, d.Secrets...) {
		if f.Name == "" || f.Label == "" || f.Help == "" || seen[f.Name] || strings.ToLower(f.Name) != f.Name {
			t.Errorf("field %+v: name, label and help must be given, and the name be its own", f)
		}
		seen[f.Name] = true
	}
}

// otherPublicKey returns a new key in SendGrid's format.
func otherPublicKey() string {
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader) // crypto/rand never fails
	der, _ := x509.MarshalPKIXPublicKey(&key.PublicKey)
	return base64.StdEncoding.EncodeToString(der)
}
