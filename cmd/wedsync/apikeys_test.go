package main

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/edge/access"
	service "github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestKeysCreateListAndRevoke(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	if out := d.do("keys"); out != "no API keys except the admin key\n" {
		t.Errorf("none yet: %s", out)
	}
	out := d.do("keys", "create", "website", "--scope=channels:publish,channels:read", "--expires=2160h")
	text := strings.TrimSpace(out[strings.LastIndex(strings.TrimSpace(out), "\n"):])
	if !strings.Contains(out, " for website; copy it now, because it is shown only once:\nwsk_") {
		t.Errorf("create: %s", out)
	}
	var made createdKey
	d.read(&made, "keys", "create", "alice", "--owner=supplierId=42", "--channel=supplier:dashboard:{supplierId}", "--scope=integrations:read", "--expires=2099-01-01T00:00:00Z")
	if made.Text == "" || made.Owner["supplierId"] != "42" || made.ExpiresAt.Year() != 2099 || made.CreatedBy != "admin:admin" {
		t.Errorf("made %+v", made.Key)
	}
	var listed []access.Key
	if d.read(&listed, "keys"); len(listed) != 2 {
		t.Errorf("listed %+v", listed)
	}
	if out := d.do("keys", "list"); !strings.Contains(out, "channels:publish channels:read") || !strings.Contains(out, "supplierId=42") ||
		!strings.Contains(out, "never") && !strings.Contains(out, "2099-01-0") || strings.Contains(out, made.Text) {
		t.Errorf("list:\n%s", out)
	}
	if out := d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline, "--key", text); !strings.Contains(out, "is in the log at") {
		t.Errorf("publish with the key: %s", out)
	}
	if got := d.run("integrations", "--key", text); got.code != exitFailed || !strings.Contains(got.errors, "integrations:read") || !strings.Contains(got.errors, "403 scope_missing") {
		t.Errorf("without the scope: %+v", got)
	}
	if out := d.do("integrations", "--key", made.Text); strings.Contains(out, "sim-slack") {
		t.Errorf("another owner's are listed:\n%s", out)
	}
	var used []access.Key
	d.read(&used, "keys")
	for _, k := range used {
		if k.LastUsedAt.IsZero() {
			t.Errorf("%s was last used at %v", k.Name, k.LastUsedAt)
		}
	}
	if out := d.do("keys"); !strings.Contains(out, " used ") || strings.Contains(out, "never") {
		t.Errorf("list:\n%s", out)
	}
	if out := d.do("keys", "revoke", made.ID); out != "key "+made.ID+" revoked\n" {
		t.Errorf("revoke: %s", out)
	}
	if got := d.run("integrations", "--key", made.Text); got.code != exitFailed || !strings.Contains(got.errors, "401 key_invalid") {
		t.Errorf("with a revoked key: %+v", got)
	}
	if got := d.run("keys", "revoke", made.ID); got.code != exitFailed || !strings.Contains(got.errors, "key_unknown") {
		t.Errorf("revoked twice: %+v", got)
	}
}

func TestScopesAreListed(t *testing.T) {
	t.Parallel()
	var scopes []struct{ Scope access.Scope }
	if got := wedsync(t, "keys", "scopes", "--json"); json.Unmarshal([]byte(got.out), &scopes) != nil || len(scopes) != len(access.Scopes()) {
		t.Errorf("%+v", got)
	}
	if got := wedsync(t, "keys", "scopes"); !strings.Contains(got.out, "\naudit:read ") || !strings.Contains(got.out, "\nadmin  ") {
		t.Errorf("%+v", got)
	}
}

func TestDeliveriesAndAuditSearch(t *testing.T) {
	t.Parallel()
	d := newRecordingDesk(t)
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline, "--id=evt-1")
	d.run("publish", "supplier:dashboard:42", "timeline.updated", timeline, "--id=evt-2")
	d.do("integrations", "pause", "sim-slack")

	var deliveries cli.Page[analytics.DeliveryRow]
	testkit.EventuallyEqual(t, "the delivery to be found", 1, func() int {
		d.read(&deliveries, "deliveries", "--event=evt-1", "--integration=sim-studiocloud")
		return len(deliveries.Items)
	})
	one := deliveries.Items[0]
	if one.Outcome != "delivered" || one.Channel != "supplier:dashboard:42" || one.Attempts != 1 {
		t.Errorf("found %+v", one)
	}
	d.waitOutput("\nmore: --after ", "deliveries", "--integration=sim-studiocloud", "--limit=1", "--since=1h")
	testkit.Eventually(t, "the delivery's attempt", func() (result, bool) { // the tables are written concurrently
		var traced service.Traced
		shown := d.run("deliveries", "show", one.ID, "--json")
		return shown, json.Unmarshal([]byte(shown.out), &traced) == nil && len(traced.Ends) > 0 && len(traced.Attempts) > 0
	})
	if out := d.do("deliveries", "show", one.ID); !strings.HasPrefix(out, "delivered") || !strings.Contains(out, "event evt-1") || !strings.Contains(out, " 204 ") {
		t.Errorf("show:\n%s", out)
	}
	var traced service.Traced
	if d.read(&traced, "deliveries", "show", one.ID); len(traced.Ends) != 1 || len(traced.Attempts) != 1 {
		t.Errorf("show: %+v", traced)
	}
	if got := d.run("deliveries", "show", "dlv_0"); got.code != exitFailed || !strings.Contains(got.errors, "delivery_unknown") {
		t.Errorf("one that is not there: %+v", got)
	}
	if out := d.do("deliveries", "--outcome=dead"); out != "nothing found\n" {
		t.Errorf("dead ones: %s", out)
	}

	var audit cli.Page[analytics.AuditRow]
	testkit.EventuallyEqual(t, "the audit record of the pause", 1, func() int {
		d.read(&audit, "audit", "--action=integration.pause", "--actor=admin:admin", "--outcome=ok", testkit.NextYear("--until=YYYY-06-01T00:00:00Z"))
		return len(audit.Items)
	})
	if a := audit.Items[0]; a.Target != "sim-slack" || a.From != "127.0.0.1" {
		t.Errorf("audited %+v", a)
	}
	if out := d.do("audit", "--target=sim-slack"); !strings.Contains(out, "integration.pause") || !strings.Contains(out, "integration.put") {
		t.Errorf("audit:\n%s", out)
	}
	if got := d.run("audit", "--after=x"); got.code != exitFailed || !strings.Contains(got.errors, "field_invalid") {
		t.Errorf("a bad cursor: %+v", got)
	}
}

// An owner's key sees what an admin did to that owner's integration and dead letters, and nothing about other
// owners.
func TestOwnersSeeOnlyTheirAuditRecords(t *testing.T) {
	t.Parallel()
	d := newRecordingDesk(t)
	keys := map[string]createdKey{}
	for _, owner := range []string{"alice", "bob"} {
		var made createdKey
		d.read(&made, "keys", "create", owner, "--owner=supplierId="+owner, "--channel=supplier:dashboard:{supplierId}", "--scope=audit:read,integrations:read")
		keys[owner] = made
	}
	in, _ := d.sims.StudioCloud.Integration("alices")
	in.Owner = map[string]string{"supplierId": "alice"}
	if _, err := d.node.Registry.Put(t.Context(), in); err != nil {
		t.Fatal(err)
	}
	d.do("integrations", "pause", "alices")
	d.do("integrations", "pause", "sim-slack")
	var letter event.DeadLetter
	letter.V, letter.DiedAt, letter.Delivery.V, letter.Delivery.ID, letter.Delivery.Integration = event.Version, time.Now(), event.Version, "dlv_1", "alices"
	letter.Event.V, letter.Event.ID, letter.Delivery.Body, letter.Event.Payload = event.Version, "e", json.RawMessage(`{}`), json.RawMessage(`{}`)
	if err := d.node.Journal.AddDeadLetter(t.Context(), &letter); err != nil {
		t.Fatal(err)
	}
	d.do("dead", "discard", "1")
	d.do("integrations", "delete", "alices")
	if got := d.run("keys", "--key", keys["alice"].Text); got.code != exitFailed {
		t.Errorf("beyond its scopes: %+v", got)
	}
	var found cli.Page[analytics.AuditRow]
	testkit.Eventually(t, "the last audit record", func() ([]analytics.AuditRow, bool) {
		d.read(&found, "audit", "--key", keys["alice"].Text)
		return found.Items, len(found.Items) > 0 && found.Items[0].Action == "access.refuse"
	})
	var did []string
	for _, r := range found.Items {
		did = append(did, r.Action+" "+r.Target)
	}
	if want := []string{"access.refuse list-keys", "integration.delete alices", "dead.discard 1", "integration.pause alices", "key.create " + keys["alice"].ID}; !slices.Equal(did, want) {
		t.Errorf("alice finds %q, want %q", did, want)
	}
	d.read(&found, "audit", "--key", keys["bob"].Text)
	if len(found.Items) != 1 || found.Items[0].Target != keys["bob"].ID {
		t.Errorf("bob finds %+v", found.Items)
	}
}
