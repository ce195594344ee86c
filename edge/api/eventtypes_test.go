package api_test

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/upgrade"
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

func TestAMessageWaitsForTheUpgrade(t *testing.T) {
	t.Parallel()
	var upgraded atomic.Bool
	gate := upgrade.NewGate(func() []upgrade.Node {
		if upgraded.Load() {
			return nil
		}
		return []upgrade.Node{{Name: "elm", Level: upgrade.AfterA8549827}}
	})
	n := start(t, func(c *api.Config) {
		log, _ := c.Log.(*journal.Journal)
		config, err := log.KV(t.Context(), "config")
		must(t, err)
		secrets, err := log.KV(t.Context(), "secrets")
		must(t, err)
		key, err := registry.GenerateKey()
		must(t, err)
		sealer, err := registry.NewSealer(key)
		must(t, err)
		c.Registry, err = registry.Open(t.Context(), registry.Config{Store: registry.Store{Config: config, Secrets: secrets}, Sealer: sealer, Upgrade: gate})
		must(t, err)
		t.Cleanup(c.Registry.Close)
		c.EventTypes, err = eventtypes.Open(t.Context(), config, nil, zerolog.Nop())
		must(t, err)
		t.Cleanup(c.EventTypes.Close)
	})
	const path, worded = "/api/event-types/menu.chosen", `{"message":{"subject":"'Menu'"}}`
	into[eventtypes.Type](t, n.do(t, "PUT", path, `{"title":"Menu chosen"}`))
	if a := n.do(t, "PUT", path, worded); a.code(t) != problem.UpgradeUnfinished || !strings.Contains(a.body, "elm") {
		t.Errorf("beside an older node: %s", a.body)
	}
	if kept := into[eventtypes.Type](t, n.do(t, "GET", path, "")); kept.Title != "Menu chosen" || kept.Message != nil {
		t.Errorf("the refused request has changed the type: %+v", kept)
	}
	upgraded.Store(true)
	if stored := into[eventtypes.Type](t, n.do(t, "PUT", path, worded)); stored.Message == nil {
		t.Errorf("after the upgrade: %+v", stored)
	}
}
