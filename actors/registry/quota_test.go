package registry_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
)

// smallestLog returns a function that opens a registry with the given limits on one log of the minimum size.
func smallestLog(t *testing.T) func(event.OwnerLimits, prometheus.Registerer) *registry.Registry {
	t.Helper()
	j, err := journal.Open(t.Context(), journal.Config{Dir: t.TempDir(), Shards: 1, MaxStore: 4 << 20, Logger: zerolog.Nop()})
	wantLimit(t, err, "")
	t.Cleanup(func() { wantLimit(t, j.Close(context.Background()), "") })
	sealer := newSealer(t)
	return func(limits event.OwnerLimits, metrics prometheus.Registerer) *registry.Registry {
		r, err := registry.Open(t.Context(), registry.Config{Store: storeOf(t, j), Sealer: sealer, Owners: limits, Metrics: metrics})
		wantLimit(t, err, "")
		t.Cleanup(r.Close)
		return r
	}
}

// wantLimit fails unless err reports the given setting. An empty setting means that err must be nil.
func wantLimit(t *testing.T, err error, setting string) {
	t.Helper()
	limit, ok := errors.AsType[*event.OwnerLimitError](err)
	if setting == "" && err != nil || setting != "" && (!ok || limit.Setting != setting) {
		t.Fatalf("got %v, want the limit %q", err, setting)
	}
}

func chargedMapping(id, tenant string) event.Mapping {
	return event.Mapping{ID: id, Pattern: "a:b", Targets: []event.Target{{Integration: "x"}}, ChargedTo: tenant}
}

func padded(id, supplier string, size int) event.Integration {
	in := studio(id, supplier)
	in.Settings = json.RawMessage(`{"url":"https://studio.example.com/` + strings.Repeat("p", size) + `"}`)
	return in
}

func messenger(id, supplier string) event.Integration {
	in := studio(id, supplier)
	in.Vendor, in.Settings = "whatsapp", json.RawMessage(`{"phone_number_id":"1234567","to":"+15550103"}`)
	return in
}

func TestConcurrentWritesStopAtTheOwnersLimits(t *testing.T) {
	t.Parallel()
	metrics := prometheus.NewRegistry()
	r, ctx := smallestLog(t)(event.OwnerLimits{MaxIntegrations: 3, MaxMappings: 4}, metrics), t.Context()
	var writes sync.WaitGroup
	for i := range 12 {
		writes.Go(func() { _, _ = r.Put(ctx, studio(fmt.Sprint("i", i), "7")) })
		writes.Go(func() { _, _ = r.PutMapping(ctx, chargedMapping(fmt.Sprint("m", i), "supplierId=7")) })
	}
	writes.Wait()
	if i, m := len(r.Integrations()), len(r.Mappings()); i != 3 || m != 4 {
		t.Fatalf("stored %d integrations and %d mappings, want 3 and 4", i, m)
	}
	wantLimit(t, r.Check(studio("more", "7"), nil), "owners.maxIntegrations")
	wantLimit(t, r.CheckAmong(chargedMapping("more", "supplierId=7"), nil), "owners.maxMappings")
	families, err := metrics.Gather()
	wantLimit(t, err, "")
	refused := map[string]float64{}
	for _, m := range families[0].GetMetric() {
		refused[m.GetLabel()[0].GetValue()] = m.GetCounter().GetValue()
	}
	if refused["owners.maxIntegrations"] != 9 || refused["owners.maxMappings"] != 8 {
		t.Errorf("counted %v, want 9 and 8", refused)
	}

	wantLimit(t, r.Delete(ctx, r.Integrations()[0].ID), "")
	wantLimit(t, r.DeleteMapping(ctx, r.Mappings()[0].ID), "")
	put(t, r, studio("more", "7"))
	_, err = r.PutMapping(ctx, chargedMapping("more", "supplierId=7"))
	wantLimit(t, err, "")
	put(t, r, studio("other", "8"))
	_, err = r.Put(ctx, studio("other", "7"))
	wantLimit(t, err, "owners.maxIntegrations")
	for i := range 4 {
		put(t, r, studio(fmt.Sprint("unowned", i), ""))
	}
}

func TestDataAboveALimitStaysEditable(t *testing.T) {
	t.Parallel()
	reopen, ctx := smallestLog(t), t.Context()
	r := reopen(event.OwnerLimits{ConfigPercent: 50}, nil)
	for i := range 12 {
		put(t, r, padded(fmt.Sprint("i", i), "7", 15_000))
	}
	putMapping(t, r, "old", "a:b", nil, event.Target{Integration: "x"})

	r = reopen(event.OwnerLimits{MaxIntegrations: 2}, nil)
	_, err := r.Put(ctx, padded("i0", "7", 15_001))
	wantLimit(t, err, "owners.configPercent")
	_, err = r.PutMapping(ctx, chargedMapping("new", "supplierId=7"))
	wantLimit(t, err, "owners.configPercent")
	_, err = r.PutMapping(ctx, chargedMapping("old", "supplierId=7"))
	wantLimit(t, err, "")
	disabled := padded("i0", "7", 15_000)
	disabled.Disabled = true
	put(t, r, disabled)
	wantLimit(t, r.Pause(ctx, "i1", event.Pause{Reason: "holiday", By: "admin:a"}), "")
	wantLimit(t, r.Resume(ctx, "i1"), "")
	wantLimit(t, r.Delete(ctx, "i2"), "")
}

func TestSecretsCountTowardTheOwnersBytes(t *testing.T) {
	t.Parallel()
	r, ctx := smallestLog(t)(event.OwnerLimits{}, nil), t.Context()
	set := func(id, letter string) error {
		return r.SetSecrets(ctx, id, map[string]event.Secret{"access_token": event.SecretOf(strings.Repeat(letter, 8000))})
	}
	var err error
	for i := 0; err == nil && i < 10; i++ {
		put(t, r, messenger(fmt.Sprint("i", i), "7"))
		err = set(fmt.Sprint("i", i), "a")
	}
	wantLimit(t, err, "owners.configPercent")
	wantLimit(t, set("i0", "b"), "") // a rotation
	put(t, r, messenger("other", "8"))
	wantLimit(t, set("other", "a"), "")
}

func TestDeleteMarkersCountTowardTheOwnersBytes(t *testing.T) {
	t.Parallel()
	reopen, ctx := smallestLog(t), t.Context()
	r := reopen(event.OwnerLimits{}, nil)
	for i := range 8 { // leaves about 5 KB
		put(t, r, padded(fmt.Sprint("i", i), "7", 15_500))
	}
	var err error
	for i := 0; err == nil && i < 100; i++ {
		if _, err = r.Put(ctx, studio(fmt.Sprint("loop", i), "7")); err == nil {
			err = r.Delete(ctx, fmt.Sprint("loop", i))
		}
	}
	wantLimit(t, err, "owners.configPercent")
	_, err = reopen(event.OwnerLimits{}, nil).Put(ctx, studio("after-a-restart", "7"))
	wantLimit(t, err, "owners.configPercent")
}

func TestBusySupplierFitsInTheSmallestLog(t *testing.T) {
	t.Parallel()
	r := smallestLog(t)(event.OwnerLimits{}, nil)
	for i := range 25 {
		id := fmt.Sprint("i", i)
		put(t, r, messenger(id, "7"))
		put(t, r, padded(id+"-crm", "7", 500))
		wantLimit(t, r.SetSecrets(t.Context(), id, map[string]event.Secret{"access_token": event.SecretOf(strings.Repeat("t", 500))}), "")
		for n := range 4 {
			_, err := r.PutMapping(t.Context(), chargedMapping(fmt.Sprint(id, "-", n), "supplierId=7"))
			wantLimit(t, err, "")
		}
	}
}
