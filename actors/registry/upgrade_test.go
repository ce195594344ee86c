package registry_test

import (
	"errors"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/upgrade"
)

func TestWeddingInURLWaitsForTheUpgrade(t *testing.T) {
	t.Parallel()
	nodes := []upgrade.Node{{Name: "old", Level: upgrade.After7d8ab4b2}}
	r, err := registry.Open(t.Context(), registry.Config{
		Store: registry.Store{Config: newMemory(), Secrets: newMemory()}, Sealer: newSealer(t), Now: clock,
		Upgrade: upgrade.NewGate(func() []upgrade.Node { return nodes }, nil),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	in := event.Integration{ID: "jobs", Vendor: "webhook", Category: event.ProjectManagement, Settings: []byte(`{"url":"https://x.example/"}`)}
	put(t, r, in)
	in.Settings = []byte(`{"url":"https://x.example/{weddingId}"}`)
	if _, err := r.Put(t.Context(), in); !errors.As(err, new(*upgrade.UnfinishedError)) {
		t.Errorf("beside an older node: %v", err)
	}
	nodes[0].Level = upgrade.Current
	put(t, r, in)
}
