package api_test

import (
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
)

// Events published through the API are validated against their type's schema, if the type enables that.
func TestEventTypes(t *testing.T) {
	t.Parallel()
	var types *eventtypes.Catalogue
	n := start(t, func(c *api.Config) {
		log, _ := c.Log.(*journal.Journal)
		config, err := log.KV(t.Context(), "config")
		must(t, err)
		types, err = eventtypes.Open(t.Context(), config, nil, zerolog.Nop())
		must(t, err)
		c.EventTypes = types
		c.Publisher, err = ingest.New(ingest.Config{Log: log, Check: types.Check})
		must(t, err)
	})
	defer types.Close()
	const path, schema = "/api/event-types/ceremony.moved", `"schema":{"type":"object","required":["to"]}`
	stored := into[eventtypes.Type](t, n.do(t, "PUT", path, `{"title":"Ceremony moved",`+schema+`}`))
	if stored.Name != "ceremony.moved" {
		t.Errorf("%+v", stored)
	}
	event := `{"channels":["a:1"],"type":"ceremony.moved","payload":{"%":1}}`
	if a := n.do(t, "POST", "/api/events", strings.Replace(event, "%", "at", 1)); a.code(t) != problem.PayloadMismatch || !strings.Contains(a.body, "to") {
		t.Errorf("a wrong payload: %s", a.body)
	}
	if a := n.do(t, "POST", "/api/events", strings.Replace(event, "%", "to", 1)); a.status != 202 {
		t.Errorf("a good one: %s", a.body)
	}
	all := into[struct{ Items []eventtypes.Type }](t, n.do(t, "GET", "/api/event-types", "")).Items
	if len(all) < 5 || all[len(all)-1].Name < all[0].Name {
		t.Errorf("%d types", len(all))
	}
	for _, c := range []struct{ method, path, body, code string }{
		{"PUT", path, `{"check":true}`, problem.FieldInvalid},
		{"PUT", path, `{` + schema + `,"check":false}`, problem.FieldInvalid},
		{"PUT", path, `{"name":"other"}`, problem.FieldInvalid},
		{"GET", "/api/event-types/nothing", "", problem.EventTypeUnknown},
		{"DELETE", "/api/event-types/nothing", "", problem.EventTypeUnknown},
	} {
		if a := n.do(t, c.method, c.path, c.body); a.code(t) != c.code {
			t.Errorf("%s %s %s: %s", c.method, c.path, c.body, a.body)
		}
	}
	if a := n.do(t, "DELETE", path, ""); a.status != 204 {
		t.Errorf("%d %s", a.status, a.body)
	}
	// A custom example replaces the vendors' sample while it is stored.
	const builtIn = "/api/event-types/timeline.updated"
	before := n.do(t, "GET", "/api/vendors", "").body
	n.do(t, "PUT", builtIn, `{"example":{"coupleId":"own-couple"}}`)
	if a := n.do(t, "GET", "/api/vendors", ""); !strings.Contains(a.body, "own-couple") {
		t.Errorf("the example is no sample: %s", a.body)
	}
	n.do(t, "DELETE", builtIn, "")
	if a := n.do(t, "GET", "/api/vendors", ""); a.body != before {
		t.Errorf("samples that stay: %s", a.body)
	}
}

// While ClickHouse is starting, the response asks the caller to retry.
func TestRetryAfterWhileAnalyticsStarts(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *api.Config) { c.AnalyticsStarts = func() bool { return true } })
	n.numbers.missing = true
	if a := n.do(t, "GET", "/api/deliveries", ""); a.status != 503 || a.header.Get("Retry-After") != "1" {
		t.Errorf("%d %s", a.status, a.body)
	}
}
