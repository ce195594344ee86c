package journal_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// follower collects the changes that a watch reports.
type follower struct {
	mu      sync.Mutex
	values  map[string]string
	changes int
}

func follow(t *testing.T, b *buckets.Bucket) *follower {
	t.Helper()
	f, ready, ended := &follower{values: map[string]string{}}, make(chan struct{}), make(chan error, 1)
	ctx, cancel := context.WithCancel(context.Background())
	go func() { ended <- b.Watch(ctx, f.change, func() { close(ready) }) }()
	t.Cleanup(func() {
		cancel()
		if err := receive(t, ended); !errors.Is(err, context.Canceled) {
			t.Errorf("the watch ended with %v", err)
		}
	})
	receive(t, ready)
	return f
}

func (f *follower) change(c stream.Change) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.changes++
	f.values[c.Key] = string(c.Data)
	if c.Deleted {
		delete(f.values, c.Key)
	}
}

func (f *follower) snapshot() map[string]string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return maps.Clone(f.values)
}

func (f *follower) has(want map[string]string) bool { return maps.Equal(f.snapshot(), want) }

func (f *follower) await(t *testing.T, want map[string]string) {
	t.Helper()
	testkit.Eventually(t, fmt.Sprint("the watch to report ", want), func() (map[string]string, bool) {
		got := f.snapshot()
		return got, maps.Equal(got, want)
	})
}

// A watch reports every change once, even if messages or the connection are lost.
func TestWatchMissesNothing(t *testing.T) {
	t.Parallel()
	srv := startNATS(t)
	relay := natstest.Between(t, srv.Addr())
	writer := openWith(t, journal.Config{URL: srv.url(), Logger: logger(t)})
	// A request can be in flight when the connection is cut. With the long timeout of openWith, it would not be repeated.
	reader, err := journal.Open(t.Context(), journal.Config{URL: relay.URL(), Logger: logger(t)})
	must(t, err)
	t.Cleanup(func() { closeJournal(t, reader) })
	journal.ListEvery(reader, 20*time.Millisecond)
	b, want := bucket(t, writer, "config"), map[string]string{}
	put := func(key, value string) {
		t.Helper()
		_, err := b.Put(t.Context(), key, []byte(value))
		must(t, err)
		want[key] = value
	}
	remove := func(key string) {
		t.Helper()
		must(t, b.Delete(t.Context(), key))
		delete(want, key)
	}
	for i := range 20 {
		put(fmt.Sprint("venue.", i), "booked")
	}
	f := follow(t, bucket(t, reader, "config"))
	if !f.has(want) {
		t.Errorf("the initial values are %v", f.values)
	}
	changes := 20
	for name, fault := range map[string]func(on bool){
		"a message":      func(on bool) { relay.Suppress(map[bool]string{true: "lost on its way"}[on]) },
		"the connection": relay.Shut,
	} {
		fault(true)
		put("venue.3", "lost on its way "+name)
		remove("venue.4")
		put("venue.new", "lost on its way "+name)
		fault(false)
		put("venue.4", "free")
		f.await(t, want)
		changes += 4
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.changes > changes {
		t.Errorf("the watch reported %d changes, but there were only %d", f.changes, changes)
	}
}

// Watches read from the current leader on every node, because a lagging replica may lack keys.
func TestClusterWatchReadsFromTheLeader(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	want := map[string]string{"florist": "1"}
	_, err := bucket(t, n.nodes[0], "secrets").Put(t.Context(), "florist", []byte("1"))
	must(t, err)
	var all []*follower
	for _, j := range append(n.nodes[:], openWith(t, n.edgeConfig())) {
		all = append(all, follow(t, bucket(t, j, "secrets")))
	}
	for i := range 2 {
		for _, f := range all {
			f.await(t, want)
		}
		testkit.EventuallyEqual(t, "the leader's consumers", len(all), func() int {
			return len(natstest.Feeds(t, n.nodes[n.leader()].Server(), "KV_secrets"))
		})
		if i == 0 {
			_, err := n.client(0).Request("$JS.API.STREAM.LEADER.STEPDOWN.KV_secrets", nil, within)
			must(t, err)
			awaitSuccess(t, "Put", func() error {
				_, err := bucket(t, n.nodes[1], "secrets").Put(t.Context(), "florist", []byte("2"))
				return err
			})
			want["florist"] = "2"
		}
	}
}

// A watch is complete even on a node whose own replica is missing or still being filled.
func TestClusterWatchIsCompleteWithoutLocalReplica(t *testing.T) {
	t.Parallel()
	n := startTrio(t)
	gone := (n.leader() + 1) % 3
	closeJournal(t, n.nodes[gone])
	want := map[string]string{}
	b := bucket(t, n.nodes[(gone+1)%3], "config").Patient()
	for i := range 30 {
		key := fmt.Sprint("caterer.", i)
		_, err := b.Put(t.Context(), key, []byte("x"))
		must(t, err)
		want[key] = "x"
	}
	copied := filepath.Join(n.cfgs[gone].Dir, "log", "jetstream", "$G", "streams", "KV_config")
	must(t, os.RemoveAll(copied))
	must(t, os.WriteFile(copied, nil, 0o600)) // a file in its place keeps the replica from being created
	n.start(gone)
	for range 5 {
		if f := follow(t, bucket(t, n.nodes[gone], "config")); !f.has(want) {
			t.Errorf("the watch reported %d keys, want %d", len(f.values), len(want))
		}
	}
	for key := range want {
		if v, err := bucket(t, n.nodes[gone], "config").Get(t.Context(), key); err != nil || string(v.Data) != "x" {
			t.Errorf("%s is %+v, %v", key, v, err)
		}
	}
	must(t, b.Delete(t.Context(), "caterer.1"))
	for _, key := range []string{"caterer.1", "caterer.never"} {
		awaitDeleted(t, b, key)
	}
}
