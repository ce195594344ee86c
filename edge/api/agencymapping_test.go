package api_test

import (
	"context"
	"net/http"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/upgrade"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
)

// registryBeside returns the registry of a node whose cluster has an older one.
func registryBeside(t *testing.T, older upgrade.Node) *registry.Registry {
	t.Helper()
	log, err := journal.Open(t.Context(), journal.Config{Dir: t.TempDir(), Shards: 1})
	must(t, err)
	t.Cleanup(func() { must(t, log.Close(context.Background())) })
	cfg := registry.Config{Upgrade: upgrade.NewGate(func() []upgrade.Node { return []upgrade.Node{older} }, nil)}
	key, err := registry.GenerateKey()
	must(t, err)
	cfg.Sealer, err = registry.NewSealer(key)
	must(t, err)
	cfg.Store.Config, err = log.KV(t.Context(), "config")
	must(t, err)
	cfg.Store.Secrets, err = log.KV(t.Context(), "secrets")
	must(t, err)
	reg, err := registry.Open(t.Context(), cfg)
	must(t, err)
	t.Cleanup(reg.Close)
	return reg
}

func TestMappingAllOfAnAgencysWeddingsWaitsForTheUpgrade(t *testing.T) {
	t.Parallel()
	reg := registryBeside(t, upgrade.Node{Name: "elm", Level: upgrade.After6fb8f1f3})
	n := start(t, func(c *api.Config) { c.Integrations, c.Mappings = reg, reg })
	n.do(t, "PATCH", "/api/agencies/fern", `{"name":"Fern"}`)
	n.do(t, "PUT", "/api/integrations/crm", `{"vendor":"webhook","category":"crm","settings":{"url":"`+n.url+`"},"owner":{"agencyId":"fern"}}`)
	key, _ := n.key(t, access.Key{Name: "fern", Scopes: everyScope(), Owner: event.AgencyOwner("fern")})
	for pattern, want := range map[string]int{"*:updates:*": http.StatusConflict, "couple:updates:agency.fern.1": http.StatusCreated} {
		if a := n.do(t, "POST", "/api/mappings", `{"pattern":"`+pattern+`","targets":[{"integration":"crm"}]}`, as(key)...); a.status != want {
			t.Errorf("%s: %d %s, want %d", pattern, a.status, a.body, want)
		}
	}
}
