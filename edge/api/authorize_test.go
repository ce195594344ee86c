package api_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// A key cannot publish indirectly, through an integration or a mapping, on a channel that it cannot access.
func TestKeyCannotPublishIndirectly(t *testing.T) {
	t.Parallel()
	n, keys, _, _ := populated(t)
	beta := as(keys["beta"])
	board := func(channel string) string {
		return `{"vendor":"supplier-dashboards","settings":{"channel":"` + channel + `"}}`
	}
	for channel, refused := range map[string]bool{
		"supplier:dashboard:beta": false, "supplier:dashboard:{supplierId}": false,
		"supplier:dashboard:alpha": true, "supplier:dashboard:{to}": true, `\u0020supplier:dashboard:alpha`: true, "couple:updates:c1": true,
	} {
		if a := n.do(t, "POST", "/api/integrations", board(channel), beta...); (a.status != 201) != refused || refused && !strings.Contains(a.body, "settings.channel") {
			t.Errorf("%q: %d %s", channel, a.status, a.body)
		}
	}
	// An integration that an admin created for the owner.
	into[integration](t, n.do(t, "PUT", "/api/integrations/beta-news", `{"vendor":"client-communications","owner":{"supplierId":"beta"},"settings":{"channel":"couple:updates:{coupleId}"}}`))
	mapping := `{"pattern":"supplier:dashboard:beta","targets":[{"integration":"beta-news"}]}`
	if a := n.do(t, "POST", "/api/mappings", mapping, beta...); a.code(t) != problem.MappingInvalid || !strings.Contains(a.body, "couple:updates") {
		t.Errorf("a mapping to it: %d %s", a.status, a.body)
	}
	into[mappingSeen](t, n.do(t, "POST", "/api/mappings", mapping))
}

type mappingSeen struct{ Problems []problem.Field }

// A mapping that can never send to its target reports that when it is stored and when it is read.
func TestMappingReportsUnreachableTargets(t *testing.T) {
	t.Parallel()
	n, _, _, _ := populated(t)
	m := into[mappingSeen](t, n.do(t, "PUT", "/api/mappings/vain", `{"pattern":"supplier:dashboard:beta","targets":[{"integration":"everybodys"},{"integration":"alpha-crm"}]}`))
	if len(m.Problems) != 1 || m.Problems[0].Field != "targets[1]" || !strings.Contains(m.Problems[0].Reason, "alpha") {
		t.Errorf("told %+v", m)
	}
	if a := n.do(t, "GET", "/api/mappings/vain", ""); !strings.Contains(a.body, `"problems":[`) {
		t.Errorf("shown %s", a.body)
	}
	if a := n.do(t, "GET", "/api/mappings/alpha-map", ""); strings.Contains(a.body, "problems") {
		t.Errorf("one that works: %s", a.body)
	}
}

// A key with channels and no owner sees only deliveries on those channels, and cannot get more through an
// integration.
func TestChannelRestrictedKeys(t *testing.T) {
	t.Parallel()
	n, _, _, _ := populated(t)
	for _, channel := range []string{"shop:orders", "couple:updates:c9"} {
		must(t, n.journal.AddDeadLetter(t.Context(), &event.DeadLetter{
			V: event.Version, DiedAt: time.Now(), Event: event.Event{V: event.Version, ID: "e-" + channel, Payload: json.RawMessage(`{"text":"of ` + channel + `"}`)},
			Delivery: event.Delivery{V: event.Version, ID: "dlv_" + channel, Integration: "everybodys", Channel: channel, Body: json.RawMessage(`{}`)},
		}))
		n.numbers.ends = append(n.numbers.ends, analytics.DeliveryRow{Integration: "everybodys", Channel: channel})
	}
	text, _ := n.key(t, access.Key{Name: "shop", Scopes: everyScope(), Channels: []string{"shop:*"}})
	shop := as(text)
	for _, path := range []string{"/api/dead-letters", "/api/dead-letters?integration=everybodys", "/api/deliveries"} {
		if a := n.do(t, "GET", path, "", shop...); a.status != 200 || strings.Contains(a.body, "c9") || !strings.Contains(a.body, "shop:orders") {
			t.Errorf("%s: %d %s", path, a.status, a.body)
		}
	}
	for method, path := range map[string]string{"GET": "/api/dead-letters/6", "POST": "/api/dead-letters/6/replay", "DELETE": "/api/dead-letters/6"} {
		if a := n.do(t, method, path, "", shop...); a.code(t) != problem.DeadLetterUnknown {
			t.Errorf("%s %s: %d %s", method, path, a.status, a.body)
		}
	}
	if a := n.do(t, "GET", "/api/dead-letters/5", "", shop...); a.status != 200 || !strings.Contains(a.body, "of shop:orders") {
		t.Errorf("its own dead letter: %d %s", a.status, a.body)
	}
	for method, path := range map[string]string{"POST": "/api/integrations", "PUT": "/api/integrations/everybodys"} {
		if a := n.do(t, method, path, `{"vendor":"slack","settings":{"channel":"#mine"}}`, shop...); a.code(t) != problem.IntegrationInvalid {
			t.Errorf("%s %s: %d %s", method, path, a.status, a.body)
		}
	}
}
