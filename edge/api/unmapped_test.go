package api_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/service/integrations"
)

func TestHealthReportsMissingMapping(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	n.engine.healths = []event.Health{{Integration: "lens", State: event.Healthy}, {Integration: "post", State: event.Idle}}
	const mail = `{"vendor":"email","everybody":true,"settings":{"host":"smtp.example.com","from":"a@example.com","to":"b@example.com"}}`
	into[integration](t, n.do(t, "PUT", "/api/integrations/post", mail))
	into[integration](t, n.do(t, "PUT", "/api/integrations/lens", `{"vendor":"studiocloud","owner":{"supplierId":"8"},"settings":{"url":"https://crm.example.com/x"}}`))
	into[integration](t, n.do(t, "POST", "/api/integrations/lens/secrets/signing/rotate", ""))
	check := func(id, when string, want bool) {
		t.Helper()
		all := []event.Health{into[event.Health](t, n.do(t, "GET", "/api/integrations/"+id+"/health", ""))}
		all = append(all, into[struct{ Items []event.Health }](t, n.do(t, "GET", "/api/integrations/health", "")).Items...)
		for _, h := range all {
			if h.Integration == id && (h.Reason == integrations.UnmappedReason) != want {
				t.Errorf("%s: %s is %s with the reason %q", when, id, h.State, h.Reason)
			}
		}
	}
	check("lens", "without mappings", true)
	// This mapping shows which segment of a channel names the supplier.
	into[struct{}](t, n.do(t, "PUT", "/api/mappings/owners", `{"pattern":"supplier:dashboard:{supplierId}","targets":[{"category":"sms-notifications"}]}`))
	for mapping, want := range map[string]bool{
		`"pattern":"supplier:dashboard:8","targets":[{"integration":"lens"}]`:                        false,
		`"pattern":"supplier:dashboard:{supplierId}","targets":[{"category":"photography-crm"}]`:     false,
		`"pattern":"a:*","types":["cake.cut","timeline.updated"],"targets":[{"integration":"lens"}]`: false,
		`"pattern":"supplier:dashboard:9","targets":[{"integration":"lens"}]`:                        true,
		`"pattern":"supplier:dashboard:*","targets":[{"category":"photography-crm"}]`:                true,
		`"pattern":"supplier:dashboard:{supplierId}","targets":[{"category":"venue-management"}]`:    true,
		`"pattern":"supplier:dashboard:8","types":["cake.cut"],"targets":[{"integration":"lens"}]`:   true,
	} {
		into[struct{}](t, n.do(t, "PUT", "/api/mappings/m", "{"+mapping+"}"))
		check("lens", mapping, want)
	}
	check("post", "unused", true)
	into[integration](t, n.do(t, "PUT", "/api/integrations/baker", `{"vendor":"email","account":"post","owner":{"supplierId":"3"},"settings":{"to":"c@example.com"}}`))
	check("post", "as an account", false)
}
