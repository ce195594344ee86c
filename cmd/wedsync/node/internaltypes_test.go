package node_test

import (
	"net/http"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

func TestAnInternalTypeReachesNoSupplier(t *testing.T) {
	t.Parallel()
	product := openStudio(t)
	product.call("PUT /api/event-types/risk.flagged", `{"title":"Flagged","example":{"score":91},"internal":true}`)
	product.call("PUT /api/weddings/w1/participants/kim", `{"name":"Kim","email":"kim@cakes.test"}`)
	product.awaitMail("kim@cakes.test", "Boathouse")
	product.call("PUT /api/integrations/dashboards", `{"vendor":"supplier-dashboards","everybody":true,"settings":{"channel":"supplier:copies:kim"}}`)
	product.call("PUT /api/mappings/dashboards", `{"pattern":"supplier:dashboard:kim","targets":[{"integration":"dashboards"}]}`)
	backend := product.endpoint("backend", "supplier:dashboard:kim", "", `,"types":["risk.flagged"]`)
	unasked, everyone := product.endpoint("unasked", "supplier:dashboard:kim", "", ""), product.endpoint("everyone", "supplier:dashboard:*", "", "")
	for id, channel := range map[string]string{"hers": "supplier:dashboard:kim", "ours": "staff:risks"} {
		product.call("PUT /api/integrations/"+id, `{"vendor":"project-management","everybody":true,"settings":{"channel":%q}}`, channel)
		product.call("PUT /api/mappings/"+id, `{"pattern":"form:*","types":["risk.flagged"],"targets":[{"integration":%q}]}`, id)
	}

	product.emit("supplier:dashboard:kim", "risk.flagged", 0, `"weddingId":"w1","text":"Secret"`)
	product.call("PUT /api/mappings/forms", `{"pattern":"form:*","targets":[{"participants":true}]}`)
	product.emit("form:1", "risk.flagged", 0, `"weddingId":"w1","text":"Forwarded"`)
	product.emit("form:1", "cake.ordered", 0, `"weddingId":"w1","text":"Lemon"`)
	wantWords(t, "her channel", product.get("channels/supplier:dashboard:kim/history").text, "Lemon", "!Forwarded")
	product.emit("supplier:dashboard:kim", "menu.chosen", 0, `"weddingId":"w1","text":"Fish"`)
	product.awaitMail("kim@cakes.test", "Fish")
	wantWords(t, "the backend's first event", backend(), "Secret")
	wantWords(t, "the first event of the webhook for all dashboards", everyone(), "Secret")
	wantWords(t, "the first event of the webhook for her dashboard", unasked(), "!Secret")
	wantWords(t, "the staff's channel", product.get("channels/staff:risks/history").text, "Forwarded")
	wantWords(t, "the forwarded events", product.get("channels/supplier:copies:kim/history").text, "Fish", "!Secret")
	for _, mail := range product.mailsTo("kim@cakes.test") {
		wantWords(t, "her mail", mail, "!Secret")
	}

	kim := product.withKey("channels:read integrations:read", `,"owner":{"supplierId":"kim"},"channels":["supplier:dashboard:{supplierId}"]`)
	for _, path := range []string{"event-types", "vendors"} {
		wantWords(t, "the product's "+path, product.get(path).text, "risk.flagged")
		wantWords(t, "her "+path, kim.get(path).text, "!risk.flagged")
	}
	if status, body := kim.try("GET /api/event-types/risk.flagged", ""); status != http.StatusNotFound {
		t.Errorf("she reads the type: %d %s", status, body)
	}
	if status, body := product.try("PUT /api/event-types/timeline.updated", `{"internal":true}`); status != http.StatusUnprocessableEntity {
		t.Errorf("hiding a built-in type: %d %s", status, body)
	}
}

func TestSavingAMappingKeepsTheTypesThatAreOfferedLater(t *testing.T) {
	t.Parallel()
	product := openStudio(t)
	chosen := []string{event.TypeTimelineUpdated, event.TypeSetupChanged}
	_, err := product.Registry.PutMapping(t.Context(), event.Mapping{
		ID: "kim", Pattern: "supplier:dashboard:kim", Types: chosen, Offered: chosen, Targets: []event.Target{{Integration: "email"}},
	})
	product.must(err)
	for _, tt := range []struct {
		types string
		want  bool
	}{{`"setup.changed","timeline.updated"`, true}, {`"setup.changed"`, false}} {
		product.call("PUT /api/mappings/kim", `{"name":"Kim","pattern":"supplier:dashboard:kim","types":[%s],"targets":[{"integration":"email"}]}`, tt.types)
		if got, _ := product.Registry.Mapping("kim"); (len(got.Offered) > 0) != tt.want {
			t.Errorf("with the types %s, the mapping has become %+v", tt.types, got)
		}
	}
}
