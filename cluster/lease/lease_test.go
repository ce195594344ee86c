package lease_test

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/loadtest/natstest"
)

func TestLease(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *lease.Leases) {
		t.Helper()
		a := mustClaim(t, j, "3")
		if a.Name != "3" || a.Epoch != 1 || !a.Valid() || a.Lost() {
			t.Errorf("the lease is %s, epoch %d, valid %t, lost %t", a.Name, a.Epoch, a.Valid(), a.Lost())
		}
		if other := mustClaim(t, j, "recorder"); other.Epoch != 1 || !a.Valid() {
			t.Errorf("another lease: epoch %d", other.Epoch)
		}
		again := mustClaim(t, j, "3")
		if again.Epoch != 2 || !again.Valid() || a.Valid() || !a.Lost() {
			t.Errorf("claimed again: epoch %d, valid %t; the one before: valid %t", again.Epoch, again.Valid(), a.Valid())
		}
		if err := a.Release(t.Context()); err != nil || !again.Valid() {
			t.Errorf("releasing the one before: %v; valid %t", err, again.Valid())
		}
		for range 2 {
			if err := again.Release(t.Context()); err != nil || !again.Lost() {
				t.Errorf("Release: %v", err)
			}
		}
		if err := again.Wait(t.Context()); !errors.Is(err, lease.ErrLost) {
			t.Errorf("waiting for one that was released: %v, want ErrLost", err)
		}
		if l := mustClaim(t, j, "3"); l.Epoch != 3 {
			t.Errorf("claimed after the release: epoch %d, want 3", l.Epoch)
		}
		for _, bad := range []string{"", "node.n1", "a b"} {
			if _, err := j.Claim(t.Context(), bad); err == nil {
				t.Errorf("there is a lease %q", bad)
			}
		}
	})
}

// When several nodes claim and release a lease repeatedly, their periods of ownership never overlap.
func TestOwnershipNeverOverlaps(t *testing.T) {
	t.Parallel()
	n := natstest.Serve(t)
	const nodes, rounds = 3, 5
	type holding struct {
		epoch    uint64
		from, to time.Time
	}
	var mu sync.Mutex
	var all []holding
	var claimants sync.WaitGroup
	for i := range nodes {
		j, store := leasesOf(t, journal.Config{URL: n.URL(), Node: fmt.Sprint("n", i)})
		claimants.Go(func() {
			for range rounds {
				l, err := j.Claim(t.Context(), "0")
				if err != nil {
					t.Error(err)
					return
				}
				h := holding{epoch: l.Epoch, from: time.Now()}
				// A round trip to the store gives the other nodes' claims time to arrive.
				if _, err := store.Get(t.Context(), "0"); err != nil || !l.Valid() {
					t.Errorf("epoch %d: valid %t, %v", l.Epoch, l.Valid(), err)
				}
				h.to = time.Now()
				if err := l.Release(t.Context()); err != nil {
					t.Error(err)
				}
				mu.Lock()
				all = append(all, h)
				mu.Unlock()
			}
		})
	}
	claimants.Wait()
	slices.SortFunc(all, func(a, b holding) int { return a.from.Compare(b.from) })
	if len(all) != nodes*rounds {
		t.Fatalf("held %d times, want %d", len(all), nodes*rounds)
	}
	for i, h := range all {
		if h.epoch != uint64(i+1) || i > 0 && h.from.Before(all[i-1].to) {
			t.Errorf("epoch %d was claimed while another held it: %+v", h.epoch, all)
		}
	}
}

// A restarted node reclaims its own lease immediately, and its other leases become free for other nodes.
func TestRestartFreesLeases(t *testing.T) {
	t.Parallel()
	n := natstest.Serve(t)
	a, _ := leasesOf(t, journal.Config{URL: n.URL(), Node: "a"})
	b, _ := leasesOf(t, journal.Config{URL: n.URL(), Node: "b"})
	const count = 8
	for i := range count {
		mustClaim(t, a, fmt.Sprint(i))
	}
	a.Close()
	var all []<-chan *lease.Lease
	for i := range count - 1 {
		all = append(all, claims(t, b, fmt.Sprint(i)))
	}
	back, _ := leasesOf(t, journal.Config{URL: n.URL(), Node: "a"})
	if own := mustClaim(t, back, fmt.Sprint(count-1)); own.Epoch != 2 {
		t.Errorf("a's own: epoch %d, want 2", own.Epoch)
	}
	for _, c := range all { // the restart ended the session of these leases
		if l := receive(t, c); l.Epoch != 2 {
			t.Errorf("epoch %d, want 2", l.Epoch)
		}
	}
}
