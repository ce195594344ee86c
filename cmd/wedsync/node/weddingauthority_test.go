package node_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// supplierChange is a change that the supplier cake makes to a wedding.
type supplierChange struct{ fact, value, previous, eventType, fields string }

// eachSupplierChange books a wedding for each way in which cake can cancel or move it, makes the change and calls check.
func (a agency) eachSupplierChange(check func(id string, c supplierChange)) {
	a.t.Helper()
	sims := a.StartVendors()
	system, secrets := sims.AnySystem.Integration("oven")
	system.Owner, system.Channel = map[string]string{"supplierId": "cake"}, "supplier:dashboard:cake"
	_, err := a.Registry.Put(a.t.Context(), system)
	a.must(err)
	for name := range secrets {
		a.must(a.Registry.SetSecrets(a.t.Context(), "oven", map[string]event.Secret{name: secrets.Current(name)}))
	}
	cake := a.asSupplier("cake")
	for path, send := range map[string]func(id string, c supplierChange){
		"publish": func(_ string, c supplierChange) { cake.emit(system.Channel, c.eventType, 0, "%s", c.fields) },
		"batch": func(_ string, c supplierChange) {
			cake.call("POST /api/events", `{"events":[{"channels":[%q],"type":%q,"payload":{%s}}]}`, system.Channel, c.eventType, c.fields)
		},
		"websocket": func(_ string, c supplierChange) {
			a.must(a.emitWithClaims(ownersClaim("supplierId", "cake"), system.Channel, c.eventType, c.fields))
		},
		"webhook": func(_ string, c supplierChange) {
			hook := vendors.Webhook{Type: c.eventType}
			a.must(json.Unmarshal([]byte("{"+c.fields+"}"), &hook.Data))
			_, err := sims.AnySystem.Send(a.t.Context(), a.hook("webhook", "oven"), hook)
			a.must(err)
		},
		"patch": func(id string, c supplierChange) { cake.call("PATCH /api/weddings/"+id, `{%q:%q}`, c.fact, c.value) },
	} {
		for i, c := range []supplierChange{
			{"status", "cancelled", "planned", "wedding.cancelled", `"reason":"ill"`},
			{"start", a.day(54), a.day(40), "wedding.date_changed", `"ceremonyTime":"` + a.day(54) + `"`},
			{"start", a.day(61), a.day(40), "timeline.updated", `"ceremonyTime":"` + a.day(61) + `"`},
		} {
			id := fmt.Sprint(path, i)
			a.book(id)
			c.fields += `,"coupleId":"` + id + `"`
			send(id, c)
			check(id, c)
		}
	}
}

// value returns the status or the start.
func (r reply) value(fact string) string {
	return map[string]string{"status": r.Status, "start": r.Start}[fact]
}

// awaitConflict checks that the planner is notified of a change, and that the wedding has only that conflict.
func (a agency) awaitConflict(id, kind string, c supplierChange) reply {
	a.t.Helper()
	n, _ := a.awaitNotice(id, event.WeddingConflict)
	w := a.get("weddings/" + id)
	if n.State != kind || n.Name != "The cake people" || n.Fact != c.fact || n.Value != c.value || n.Previous != c.previous ||
		len(w.Conflicts) != 1 || w.Conflicts[0].Kind != kind || w.Conflicts[0].Participant != "cake" {
		a.t.Errorf("%s: the notice is %+v, and the conflicts are %+v", id, n, w.Conflicts)
	}
	return w
}

func TestPlannerUndoesASuppliersChange(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	a.call("PATCH /api/settings", `{"movedBy":"anyone"}`)
	band := a.asSupplier("band")
	a.eachSupplierChange(func(id string, c supplierChange) {
		if w := a.awaitConflict(id, "overwritten", c); w.value(c.fact) != c.value {
			t.Errorf("%s was not changed: %s", id, w.text)
		}
		undo := "POST /api/weddings/" + id + "/conflicts/" + c.fact + "/undo"
		refused, _ := band.try(undo, "")
		outdated, _ := a.try(undo+"?value=2031-01-04", "")
		w := a.call(undo, "")
		again, _ := a.try(undo, "")
		if w.value(c.fact) != c.previous || len(w.Conflicts) > 0 || !strings.Contains(w.text, "supplier:dashboard:band") ||
			refused != http.StatusForbidden || outdated != http.StatusPreconditionFailed || again != http.StatusNotFound {
			t.Errorf("%s: %d for a supplier, %d for another value, %d for a repeat; undone: %s", id, refused, outdated, again, w.text)
		}
	})
}

func TestASuppliersChangeIsAProposalOnEveryPath(t *testing.T) {
	t.Parallel()
	a := openAgency(t, func(c *node.Config) {
		c.Weddings.FactOwners = node.FactOwnersConfig{GuestCount: "anyone", Room: "anyone"}
	})
	const booked = 3 // the couple's event, and the two suppliers' introductions
	a.eachSupplierChange(func(id string, c supplierChange) {
		if w := a.awaitConflict(id, "disputed", c); w.value(c.fact) != c.previous || len(a.published(id)) != booked {
			t.Errorf("%s: the wedding is %s, after %v", id, w.text, a.published(id))
		}
		w := a.call("POST /api/weddings/"+id+"/conflicts/"+c.fact+"/accept", "")
		if w.value(c.fact) != c.value || len(w.Conflicts) > 0 || len(a.published(id)) != booked+3 {
			t.Errorf("%s: accepted %s, with %v", id, w.text, a.published(id))
		}
	})
	a.book("mixed1")
	cake := a.asSupplier("cake")
	if r := cake.call("PATCH /api/weddings/mixed1", `{"status":"cancelled"}`); r.status != http.StatusAccepted || !slices.Equal(r.Proposed, []string{"status"}) {
		t.Errorf("a proposal got %d %s", r.status, r.text)
	}
	r := cake.call("PATCH /api/weddings/mixed1", `{"start":%q,"guestCount":44}`, a.day(54))
	cake.emit("supplier:dashboard:cake", "timeline.updated", 0, `"coupleId":"mixed1","ceremonyTime":%q,"room":"Jetty"`, a.day(54))
	w := a.get("weddings/mixed1")
	if !slices.Equal(r.Proposed, []string{"start"}) || w.Start != a.day(40) || w.GuestCount == nil || w.Room != "Jetty" || strings.Contains(fmt.Sprint(a.published("mixed1")), a.day(54)) {
		t.Errorf("changes that are partly allowed gave %s and %s, after %v", r.text, w.text, a.published("mixed1"))
	}
	a.book("mixed2")
	cake.emit("supplier:dashboard:cake", "timeline.updated", 0, `"coupleId":"mixed2","ceremonyTime":%q,"guestCount":61`, a.day(55))
	a.book("mixed3")
	cake.call("PATCH /api/weddings/mixed3", `{"start":%q,"guestCount":62}`, a.day(56))
	for id, day := range map[string]string{"mixed2": a.day(55), "mixed3": a.day(56)} {
		a.awaitConflict(id, "disputed", supplierChange{fact: "start", value: day, previous: a.day(40)})
		if w := a.call("POST /api/weddings/"+id+"/conflicts/start/accept", ""); w.Start != day || w.GuestCount == nil {
			t.Errorf("%s: accepting the refused part gave %s", id, w.text)
		}
	}
}

func TestPlannerAcceptsAFactThatAnotherSourceOwns(t *testing.T) {
	t.Parallel()
	a := openAgency(t, func(c *node.Config) { c.Weddings.FactOwners.GuestCount = "webhook:rsvp" })
	a.book("g1")
	_, err := a.Ingest.Publish(t.Context(), ingest.Draft{Channel: "couple:updates:g1", Type: "guest_count.changed", Source: "webhook:rsvp", Payload: []byte(`{"guestCount":28}`)})
	a.must(err)
	a.awaitWedding("g1", func(w reply) bool { return w.GuestCount != nil })
	proposed := a.call("PATCH /api/weddings/g1", `{"guestCount":31}`)
	accepted := a.call("POST /api/weddings/g1/conflicts/guestCount/accept?value=31", "")
	if *proposed.GuestCount != 28 || len(proposed.Proposed) != 1 || *accepted.GuestCount != 31 || len(accepted.Conflicts) > 0 {
		t.Errorf("proposed %s, accepted %s", proposed.text, accepted.text)
	}
}

func TestPatternsGrantTheSameWithAndWithoutDigits(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	for i, c := range []struct {
		pattern, channel string // ID stands for the wedding's
		may              bool
	}{
		{"branch:west:*", "branch:west:memos", false},
		{"branch:4:*", "branch:4:memos", false},
		{"kiosk:**", "kiosk:lobby", false},
		{"*:memos", "west:memos", false},
		{"supplier:dashboard:*", "supplier:dashboard:hats", false},
		{"couple:zoe:*", "couple:zoe:chat", false},
		{"couple:zoe3:*", "couple:zoe3:chat", false},
		{"couple:updates:zoe", "couple:updates:zoe", false},
		{"couple:ID:*", "couple:ID:chat", true},
		{"couple:updates:*", "couple:updates:ID", true},
		{"**", "kiosk:lobby", true},
	} {
		for _, prefix := range []string{"key", "key8"} { // the wedding's ID has a digit or not
			id := prefix + "-" + string(rune('a'+i))
			pattern, channel := strings.ReplaceAll(c.pattern, "ID", id), strings.ReplaceAll(c.channel, "ID", id)
			a.book(id)
			key := a.withKey("channels:publish weddings:read deliveries:read", `,"channels":["`+pattern+`"]`)
			status, text := key.try("POST /api/channels/"+channel+"/publish", `{"type":"wedding.cancelled","payload":{"coupleId":%q}}`, id)
			if (status == http.StatusForbidden) == c.may {
				t.Errorf("a key for %s publishes with %d %s", pattern, status, text)
			}
			if status, text := key.try("GET /api/weddings/"+id+"/participants", ""); (status == http.StatusOK) != c.may {
				t.Errorf("a key for %s reads %d %s", pattern, status, text)
			}
			if status := a.get("weddings/" + id).Status; (status == "cancelled") != c.may {
				t.Errorf("after the cancellation by a key for %s, the wedding is %s", pattern, status)
			}
		}
	}
}

func TestAnswersRequireTheScopeForWeddings(t *testing.T) {
	t.Parallel()
	const via, scopes = "phone", "channels:read integrations:read mappings:read dead-letters:read deliveries:read weddings:export"
	a := openAgency(t)
	a.ledger("ledger", event.PlannerChannel+"*")
	a.book("p1")
	a.call("POST /api/weddings/p1/recipients/band/confirm", "{}")
	_, seq := a.awaitNotice("p1", event.WeddingConfirmed)
	dead := testnode.Expect(a.Node, "a dead letter", func() (reply, bool) {
		r := a.get("dead-letters")
		return r, len(r.Items) > 0
	})
	planner, website := a.withKey(scopes+" weddings:read", ""), a.withKey(scopes, "")
	for request, body := range map[string]string{
		"GET /api/channels/wedsync:planner:p1/history":          "",
		"POST /api/integrations/ledger/preview":                 fmt.Sprintf(`{"channel":"wedsync:planner:p1","seq":%d}`, seq),
		fmt.Sprint("GET /api/dead-letters/", dead.Items[0].Seq): "",
		"GET /api/weddings/p1/data":                             "",
	} {
		if _, text := planner.try(request, "%s", body); !strings.Contains(text, via) {
			t.Errorf("%s shows the planner %s", request, text)
		}
		if _, text := website.try(request, "%s", body); strings.Contains(text, via) {
			t.Errorf("%s shows the website %s", request, text)
		}
	}
	status, text := a.withKey("keys:write channels:read", "").try("POST /api/keys", `{"name":"x","scopes":["channels:read"],"channels":["wedsync:planner:*"]}`)
	if status != http.StatusForbidden {
		t.Errorf("creating a key for the planner's channels: %d %s", status, text)
	}
}
