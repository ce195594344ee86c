package registry_test

import (
	"context"
	"errors"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/stream"
)

// wire is a fake connection from one node to another.
type wire struct {
	to      *wire // nil: it cannot be reached
	handler func(ctx context.Context, from string, body []byte) ([]byte, error)
	asked   chan struct{} // receives when this node is asked
}

func (w *wire) Others() []string { return []string{"the other"} }

func (w *wire) Handle(_ string, h func(ctx context.Context, from string, body []byte) ([]byte, error)) {
	w.handler = h
}

func (w *wire) Ask(ctx context.Context, node, _ string, body []byte) ([]byte, error) {
	if w.to == nil {
		return nil, errors.New(node + " cannot be reached")
	}
	w.to.asked <- struct{}{}
	return w.to.handler(ctx, "the first", body)
}

// late is a bucket that delivers each change only when the test allows it.
type late struct {
	registry.Bucket
	let chan struct{}
}

func (l late) Watch(ctx context.Context, change func(stream.Change), ready func()) error {
	loaded := false
	return l.Bucket.Watch(ctx, func(c stream.Change) {
		if loaded {
			select {
			case <-l.let:
			case <-ctx.Done():
			}
		}
		change(c)
	}, func() { loaded = true; ready() })
}

// A write returns only after every node has applied it.
func TestWritesWaitForAllNodes(t *testing.T) {
	t.Parallel()
	j := openJournal(t, t.TempDir())
	store, sealer, let := storeOf(t, j), newSealer(t), make(chan struct{})
	join := func(store registry.Store, w *wire) *registry.Registry {
		r, err := registry.Open(t.Context(), registry.Config{Store: store, Sealer: sealer, Nodes: w, Logger: zerolog.New(zerolog.NewTestWriter(t))})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(r.Close)
		return r
	}
	there := &wire{asked: make(chan struct{})}
	first := join(store, &wire{to: there})
	second := join(registry.Store{Config: late{store.Config, let}, Secrets: store.Secrets}, there)

	for what, write := range map[string]struct {
		do   func() error
		done func() bool
	}{
		"an integration": {
			func() error { _, err := first.Put(t.Context(), studio("s1", "42")); return err },
			func() bool { _, ok := second.Lookup("s1"); return ok },
		},
		"a mapping": {
			func() error {
				_, err := first.PutMapping(t.Context(), event.Mapping{ID: "all", Pattern: "a:**", Targets: []event.Target{{Integration: "s1"}}})
				return err
			},
			func() bool { return len(second.Mappings()) == 1 },
		},
	} {
		written := make(chan error, 1)
		go func() { written <- write.do() }()
		select {
		case <-there.asked:
		case err := <-written:
			t.Fatalf("%s was said to be stored, with %v, and the other node not asked", what, err)
		}
		select {
		case let <- struct{}{}:
		case err := <-written:
			t.Fatalf("%s was said to be stored, with %v, before the other node had it", what, err)
		}
		if err := <-written; err != nil || !write.done() {
			t.Errorf("%s: %v, in force there: %t", what, err, write.done())
		}
	}
}

func TestWritesDoNotNeedTheOtherNodes(t *testing.T) {
	t.Parallel()
	j := openJournal(t, t.TempDir())
	r, err := registry.Open(t.Context(), registry.Config{Store: storeOf(t, j), Sealer: newSealer(t), Nodes: &wire{}, Logger: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	put(t, r, studio("s1", "42"))
	if err := r.Delete(t.Context(), "s1"); err != nil {
		t.Error(err)
	}
}
