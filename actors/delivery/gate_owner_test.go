package delivery_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/wedsync/wedsync/actors/delivery"
)

func TestGateOwnerShare(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ capacity, percent, integrations, want int }{
		{100, 25, 100, 25},
		{100, 25, 1, 20}, // the rest is kept for the owner's other integrations
		{100, 100, 100, 50},
		{100, 100, 1, 50},
		{10, 1, 7, 1},
	} {
		g := delivery.NewGate(delivery.GateConfig{Slots: c.capacity, OwnerPercent: c.percent})
		for i := range c.integrations {
			for g.TryAcquire(delivery.Call{ID: fmt.Sprint(i), Owner: "florist"}) {
			}
		}
		if got := g.InUse(); got != c.want {
			t.Errorf("%+v: the owner holds %d slots", c, got)
		}
		if got, want := g.OwnerLimited("0"), c.percent < 100; got != want {
			t.Errorf("%+v: OwnerLimited = %v, want %v", c, got, want)
		}
		if !g.TryAcquire(delivery.Call{ID: "till", Owner: "baker"}) || !g.TryAcquire(delivery.Call{ID: "planner"}) {
			t.Errorf("%+v: the others get no slot", c)
		}
	}
}

// An owner with many queued integrations does not get more turns than an owner with few.
func TestGateOwnersTakeTurns(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := delivery.NewGate(delivery.GateConfig{Slots: 1, OwnerPercent: 25})
		g.TryAcquire(delivery.Call{ID: "busy"})
		var woken []string
		for _, id := range []string{"a1", "a2", "a3", "a4", "b1", "b2", "c1"} {
			g.TryAcquire(delivery.Call{ID: id, Owner: id[:1]})
			g.Wait(id, func() { woken = append(woken, id) })
		}
		g.Release("busy")
		for i := 0; i < len(woken); i++ { //nolint:intrange // woken grows
			if !g.TryAcquire(delivery.Call{ID: woken[i], Owner: woken[i][:1]}) {
				t.Fatalf("%s was woken but got no slot", woken[i])
			}
			g.Release(woken[i])
		}
		if want := []string{"a1", "b1", "c1", "a2", "b2", "a3", "a4"}; !slices.Equal(woken, want) {
			t.Errorf("woken in order %v, want %v", woken, want)
		}
	})
}

// Random use, including changes of owner, never exceeds a share and leaves no state behind.
func TestGateOwnersRandomly(t *testing.T) {
	t.Parallel()
	const integrations, share = 12, 3
	g, random := delivery.NewGate(delivery.GateConfig{Slots: 10, OwnerPercent: 30}), rand.New(rand.NewPCG(1, 2))
	var owner, held [integrations]int
	for range 20_000 {
		i := random.IntN(integrations)
		id := fmt.Sprint(i)
		switch op := random.IntN(10); {
		case op < 5:
			if op == 0 {
				owner[i] = random.IntN(3)
			}
			if !g.TryAcquire(delivery.Call{ID: id, Owner: fmt.Sprint("o", owner[i])}) {
				continue
			}
			held[i]++
			sum := 0
			for j, n := range held {
				if owner[j] == owner[i] {
					sum += n
				}
			}
			if sum > share {
				t.Fatalf("an owner holds %d slots, want at most %d", sum, share)
			}
		case op < 8:
			g.Release(id)
			held[i] = max(held[i]-1, 0)
		default:
			g.Leave(id)
		}
	}
	for i, n := range held {
		for range n {
			g.Release(fmt.Sprint(i))
		}
		g.Leave(fmt.Sprint(i))
	}
	if g.InUse() != 0 || g.Waiting() != 0 || delivery.Guests(g) != 0 {
		t.Errorf("%d in use, %d waiting, %d remembered; want none", g.InUse(), g.Waiting(), delivery.Guests(g))
	}
}
