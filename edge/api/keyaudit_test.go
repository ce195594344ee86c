package api_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// Rejected keys are audited with their id, up to a limit.
func TestWrongKeysAreAudited(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	text, id := n.key(t, access.Key{Name: "old", Scopes: []access.Scope{access.StatusRead}})
	if a := n.do(t, "DELETE", "/api/keys/"+id, ""); a.status != 204 {
		t.Fatal(a.body)
	}
	n.audited()
	for range 50 {
		if a := n.do(t, "GET", "/api/status", "", as(text)...); a.code(t) != problem.KeyInvalid {
			t.Fatalf("%d %s", a.status, a.body)
		}
	}
	n.do(t, "GET", "/api/status", "", "Authorization", "") // needs no key
	all := n.audited()
	if len(all) != 10 {
		t.Errorf("%d records of 50 tries", len(all))
	}
	for _, a := range all {
		if a.Action != "key.refuse" || a.Target != id || a.Outcome != problem.KeyInvalid || a.From != "127.0.0.1" || strings.Contains(fmt.Sprint(a), text) {
			t.Errorf("recorded %+v", a)
		}
	}
}

// A rotation reports when the old secret expires.
func TestSecretRotationOverlap(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	into[integration](t, n.do(t, "PUT", "/api/integrations/crm", crm))
	type rotated struct {
		OldSecrets    []string
		OldSecretsEnd time.Time
	}
	rotate := func(query string) rotated {
		t.Helper()
		if a := n.do(t, "POST", "/api/integrations/crm/secrets/signing/rotate"+query, ""); a.status != 200 {
			t.Fatalf("%s: %d %s", query, a.status, a.body)
		}
		return into[rotated](t, n.do(t, "GET", "/api/integrations/crm", ""))
	}
	rotate("")
	if r := rotate(""); len(r.OldSecrets) != 1 || !r.OldSecretsEnd.IsZero() {
		t.Errorf("without an end: %+v", r)
	}
	if r := rotate("?overlap=7d"); len(r.OldSecrets) != 1 || time.Until(r.OldSecretsEnd) < 6*24*time.Hour || time.Until(r.OldSecretsEnd) > 7*24*time.Hour {
		t.Errorf("for a week: %+v", r)
	}
	if r := rotate("?overlap=now"); len(r.OldSecrets) != 0 || !r.OldSecretsEnd.IsZero() {
		t.Errorf("at once: %+v", r)
	}
	for _, overlap := range []string{"soon", "-1h", "0s"} {
		if a := n.do(t, "POST", "/api/integrations/crm/secrets/signing/rotate?overlap="+overlap, ""); a.code(t) != problem.FieldInvalid || !strings.Contains(a.body, overlap) {
			t.Errorf("%s: %d %s", overlap, a.status, a.body)
		}
	}
}
