// Package keepertest creates a keeper.Service for tests.
package keepertest

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/keeper/index"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/journal"
)

// ServiceWithOneWedding returns a service on a real log that has a wedding on 12 June 2027.
func ServiceWithOneWedding(t *testing.T, now *time.Time, agency string, change ...func(*journal.Config)) *keeper.Service {
	t.Helper()
	ctx := t.Context()
	cfg := journal.Config{Dir: t.TempDir(), Shards: 1, Logger: zerolog.Nop()}
	for _, c := range change {
		c(&cfg)
	}
	log, err := journal.Open(ctx, cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close(context.Background()) })
	key, err1 := registry.GenerateKey()
	sealer, err2 := registry.NewSealer(key)
	config, err3 := log.KV(ctx, "config")
	secrets, err4 := log.KV(ctx, "secrets")
	reg, err := registry.Open(ctx, registry.Config{Store: registry.Store{Config: config, Secrets: secrets}, Sealer: sealer, Logger: zerolog.Nop()})
	if err := errors.Join(err, err1, err2, err3, err4); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(reg.Close)
	w := &wedding.Wedding{V: event.Version, ID: "c1", Agency: agency, Facts: map[string]*facts.Fact{facts.Start: {Claims: []facts.Claim{{Value: "2027-06-12T15:00:00+02:00"}}}}}
	record, err1 := event.Encode(w)
	entry, err2 := event.Encode(w.Entry())
	_, err = log.Weddings().Save(ctx, w.ID, record, 0)
	if err := errors.Join(err, err1, err2, log.Weddings().SaveEntry(ctx, w.ID, entry)); err != nil {
		t.Fatal(err)
	}
	common := &deps.Common{Journal: log.Log, Registry: reg, Router: &routing.Router{Registry: reg}, Now: func() time.Time { return *now }}
	s := &keeper.Service{Common: common, Store: keeper.NewStore(log.Log), Index: index.New(common)}
	var following sync.WaitGroup
	following.Go(func() { _ = s.Index.Follow(ctx) }) // it ends with the test
	t.Cleanup(following.Wait)
	return s
}
