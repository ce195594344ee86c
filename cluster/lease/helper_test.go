package lease_test

import (
	"context"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// within is the timeout for anything that should happen.
const within = testkit.Timeout

// leasesOf opens a real log and returns a node's leases and their bucket. The leases do not expire during a test.
func leasesOf(tb testing.TB, cfg journal.Config) (*lease.Leases, *buckets.Bucket) {
	tb.Helper()
	cfg.Logger = zerolog.Nop()
	j, err := journal.Open(tb.Context(), cfg)
	if err != nil {
		tb.Fatal(err)
	}
	store, err := j.KV(tb.Context(), "shards")
	if err != nil {
		tb.Fatal(err)
	}
	l := lease.New(lease.Config{Store: store, Node: cfg.Node, TTL: time.Hour, Alone: cfg.Dir != "", Logger: cfg.Logger})
	tb.Cleanup(func() {
		l.Close()
		if err := j.Close(context.Background()); err != nil {
			tb.Error(err)
		}
	})
	return l, store
}

// eachMode runs a test on an embedded log and on a shared one.
func eachMode(t *testing.T, test func(t *testing.T, l *lease.Leases)) {
	t.Helper()
	for name, cfg := range map[string]journal.Config{"alone": {Dir: t.TempDir(), Node: "a"}, "shared": {URL: natstest.Serve(t).URL(), Node: "a"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l, _ := leasesOf(t, cfg)
			test(t, l)
		})
	}
}

func mustClaim(tb testing.TB, l *lease.Leases, name string) *lease.Lease {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), within)
	defer cancel()
	claimed, err := l.Claim(ctx, name)
	if err != nil {
		tb.Fatalf("Claim(%s): %v", name, err)
	}
	return claimed
}

// claims calls Claim in the background.
func claims(t *testing.T, l *lease.Leases, name string) <-chan *lease.Lease {
	t.Helper()
	claimed := make(chan *lease.Lease, 1)
	go func() {
		got, err := l.Claim(t.Context(), name)
		if err != nil && t.Context().Err() == nil {
			t.Errorf("Claim(%s): %v", name, err)
		}
		claimed <- got
	}()
	return claimed
}

func receive[T any](tb testing.TB, from <-chan T) T {
	tb.Helper()
	select {
	case v := <-from:
		return v
	case <-time.After(within):
		tb.Fatal("timed out waiting for a value on the channel")
		panic("unreachable")
	}
}
