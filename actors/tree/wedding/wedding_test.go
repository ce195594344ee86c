package wedding_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/tree"
	"github.com/wedsync/wedsync/actors/tree/treetest"
	"github.com/wedsync/wedsync/actors/tree/wedding"
	"github.com/wedsync/wedsync/cluster/stream"
)

// fakeKeeper is a wedding whose writes last until the test ends them.
type fakeKeeper struct {
	writes  chan int   // receiving ends a write, and gives its number of commands
	flushes chan error // sending ends a flush
	dirty   bool
}

func (k *fakeKeeper) Process(_ context.Context, requests []keeper.Request) ([]keeper.Result, error) {
	k.writes <- len(requests)
	k.dirty = true
	return make([]keeper.Result, len(requests)), nil
}

func (k *fakeKeeper) Flush(context.Context) error {
	err := <-k.flushes
	k.dirty = err != nil
	return err
}

func (k *fakeKeeper) Dirty() bool   { return k.dirty }
func (k *fakeKeeper) Calling() bool { return false }
func (k *fakeKeeper) Newest() int64 { return 0 }

func start(t *testing.T) (*treetest.Shard, *fakeKeeper) {
	t.Helper()
	k := &fakeKeeper{writes: make(chan int), flushes: make(chan error)}
	return treetest.Start(t, tree.Wedding, wedding.New(wedding.Config{
		NewKeeper: func(string, uint64) wedding.Keeper { return k },
		Actors:    prometheus.NewGauge(prometheus.GaugeOpts{Name: "actors"}),
	})), k
}

func ask(ctx context.Context, shard *treetest.Shard) <-chan wedding.Reply {
	reply := make(chan wedding.Reply, 1)
	shard.Send(wedding.Request{Command: &keeper.Review{}, Cancelled: ctx.Done(), Reply: reply})
	return reply
}

func TestCommandsDuringAWriteShareTheNext(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		shard, k := start(t)
		var replies []<-chan wedding.Reply
		for range 4 {
			replies = append(replies, ask(t.Context(), shard))
		}
		impatient, giveUp := context.WithCancel(t.Context())
		ask(impatient, shard)
		giveUp()
		if first, second := <-k.writes, <-k.writes; first != 1 || second != 3 {
			t.Errorf("the writes had %d and %d commands, want 1 and the 3 whose senders still wait", first, second)
		}
		for _, reply := range replies {
			if r := <-reply; r.Err != nil {
				t.Error(r.Err)
			}
		}
	})
}

func TestCommandIsRefusedWithoutALease(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		shard, _ := start(t)
		shard.Lease.Expired.Store(true)
		if r := <-ask(t.Context(), shard); !errors.Is(r.Err, keeper.ErrNoActor) {
			t.Errorf("the error is %v, want ErrNoActor", r.Err)
		}
	})
}

func TestUnsavedChangesKeepTheActorUntilAHandover(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		stop  any
		flush error
		idle  bool
	}{
		"saved":                   {tree.AskIdle{}, nil, true},
		"not saved":               {tree.AskIdle{}, stream.ErrFull, false},
		"not saved in a handover": {tree.Drain{}, stream.ErrFull, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			shard, k := start(t)
			ask(t.Context(), shard)
			<-k.writes
			if c.stop == (tree.Drain{}) {
				shard.Own.Drain()
			}
			shard.Send(c.stop)
			if got := shard.Received(); len(got) > 0 {
				t.Errorf("%s: the actor sent %v before it had tried to save", name, got)
			}
			k.flushes <- c.flush
			idle := slices.Contains(shard.Received(), any(tree.Idle{Child: &shard.Child, Seen: 1}))
			if idle != c.idle {
				t.Errorf("%s: idle is %t, want %t", name, idle, c.idle)
			}
		})
	}
}

func TestQueuedCommandFailsAsSoonAsItsShardStops(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		shard, k := start(t)
		runtime, directory, stop := shard.Addressed()
		client := wedding.Client{Runtime: runtime, Directory: directory}
		ask(t.Context(), shard)
		defer func() { <-k.writes }()
		var err error
		go func() { _, err = client.Ask(t.Context(), "w1", keeper.Request{Command: &keeper.Review{}}) }()
		synctest.Wait()
		if err != nil {
			t.Fatalf("the command failed while the shard was running: %v", err)
		}
		stop()
		if !errors.Is(err, keeper.ErrOutcomeUnknown) {
			t.Errorf("the error is %v, want ErrOutcomeUnknown", err)
		}
	})
}
