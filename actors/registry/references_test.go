package registry_test

import (
	"encoding/json"
	"fmt"
	"math"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
)

// smsNode opens a node's registry with an SMS integration, and returns the integration's connection.
func smsNode(t *testing.T, masterKey []byte, secrets *memory) contract.Connection {
	t.Helper()
	sealer, err := registry.NewSealer(masterKey)
	if err != nil {
		t.Fatal(err)
	}
	r, err := registry.Open(t.Context(), registry.Config{Store: registry.Store{Config: newMemory(), Secrets: secrets}, Sealer: sealer, Node: "new", Now: clock})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	put(t, r, event.Integration{ID: "texts", Vendor: "sms", Settings: json.RawMessage(`{"account_sid":"AC` + strings.Repeat("0", 32) +
		`","from":"+15550000001","to":"+15550000002","webhook_url":"https://example.com/hook"}`)})
	if err := r.SetSecrets(t.Context(), "texts", map[string]event.Secret{"auth_token": event.SecretOf("the-owner-knows-this")}); err != nil {
		t.Fatal(err)
	}
	conn, err := lookup(t, r, "texts").Connection()
	if err != nil {
		t.Fatal(err)
	}
	return conn
}

// smsReference returns the reference that conn sends with a message about the event at position 12.
func smsReference(t *testing.T, conn contract.Connection) string {
	t.Helper()
	call, err := conn.Call(&event.Delivery{ID: event.DeliveryID("c", "e", "texts"), Integration: "texts", EventSeq: 12, Body: json.RawMessage(`{"text":"x"}`)}, now)
	if err != nil {
		t.Fatal(err)
	}
	form, err := url.ParseQuery(string(call.HTTP.Body))
	if err != nil {
		t.Fatal(err)
	}
	_, reference, _ := strings.Cut(form.Get("StatusCallback"), "?delivery=")
	return reference
}

func acceptsReference(t *testing.T, conn contract.Connection, integration, reference string) bool {
	t.Helper()
	payload := fmt.Appendf(nil, `{"status":"failed","reference":%q}`, reference)
	_, ref, ok := protocol.ReceiptOf(&event.Event{Type: event.TypeDeliveryStatus, Source: "webhook:" + integration, Payload: payload})
	if !ok || len(ref.Events) != 1 {
		t.Fatalf("%s was read as %+v", reference, ref)
	}
	_, ok = conn.(interface {
		VerifyReference(integration string, ref *contract.Reference) (unmapped, ok bool)
	}).VerifyReference(integration, &ref)
	return ok
}

func TestReferencesSurviveKeyRotation(t *testing.T) {
	t.Parallel()
	key, err := registry.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	reference := smsReference(t, smsNode(t, key, newMemory()))
	for _, field := range strings.Split(reference, ".")[1:] { // an older release accepts only such fields
		if n, err := strconv.ParseUint(field, 10, 64); err != nil || n > math.MaxInt64 {
			t.Errorf("%s has the field %q", reference, field)
		}
	}
	for _, step := range []func([]byte) ([]byte, error){registry.AddKey, registry.PromoteKey} {
		if key, err = step(key); err != nil {
			t.Fatal(err)
		}
		conn := smsNode(t, key, newMemory())
		if !acceptsReference(t, conn, "texts", reference) {
			t.Errorf("%s is refused", reference)
		}
		if acceptsReference(t, conn, "other", reference) || acceptsReference(t, conn, "texts", strings.Replace(reference, ".12.", ".13.", 1)) {
			t.Errorf("%s is accepted for another integration or event", reference)
		}
	}
	if key, _, err = registry.RetireKeys(key); err != nil {
		t.Fatal(err)
	}
	if !acceptsReference(t, smsNode(t, key, newMemory()), "texts", reference) {
		t.Errorf("%s is refused after its key was retired", reference)
	}
}
