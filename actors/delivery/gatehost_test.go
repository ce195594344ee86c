package delivery_test

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/wedsync/wedsync/actors/delivery"
)

// takeAt lets integrations of separate owners take as many slots at a host as they can, up to calls each.
func takeAt(g *delivery.Gate, host string, integrations, calls int) (taken int) {
	for i := range integrations * calls {
		id := fmt.Sprint(host, i%integrations)
		if g.TryAcquireAt("owner-"+id, host, id, 0) {
			taken++
		}
		g.Leave(id)
	}
	return taken
}

func TestHangingHostLeavesSlotsToOthers(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ integrations, calls, want int }{{500, 1, 80}, {20, 50, 50}} {
		g := delivery.NewOwnerGate(100, 25)
		if got := takeAt(g, "hangs", tt.integrations, tt.calls); got != tt.want {
			t.Errorf("%d integrations with %d calls each took %d slots, want %d", tt.integrations, tt.calls, got, tt.want)
		}
		if got := takeAt(g, "healthy", 16, 1); got != 16 {
			t.Errorf("16 healthy integrations took %d slots", got)
		}
	}
}

func TestHostEarnsSlotsByResponding(t *testing.T) {
	t.Parallel()
	g := delivery.NewOwnerGate(100, 25)
	takeAt(g, "h", 500, 1)
	finish := func(i int, responded bool) {
		g.Heard(fmt.Sprint("h", i), responded)
		g.Release(fmt.Sprint("h", i))
	}
	next := 1000
	refill := func() {
		for ; g.TryAcquireAt("", "h", fmt.Sprint("h", next), 1); next++ {
		}
		g.Leave(fmt.Sprint("h", next))
	}
	for i := range 30 {
		finish(i, true)
		refill()
	}
	if g.InUse() != 100 {
		t.Errorf("a host that responds has %d of 100 slots", g.InUse())
	}
	for i := range 30 {
		finish(30+i, false)
		refill()
	}
	if g.InUse() != 80 {
		t.Errorf("a host that has stopped responding has %d slots, want 80", g.InUse())
	}
}

// Calls that start together also end together, before the woken integrations can take their slots.
func TestHostKeepsItsSlotsWhenResponsesArriveTogether(t *testing.T) {
	t.Parallel()
	for responded, want := range map[bool]int{true: 100, false: 80} {
		synctest.Test(t, func(t *testing.T) { // so that no reservation expires
			g := delivery.NewOwnerGate(100, 25)
			var calling, woken []string
			for i := range 500 {
				id := fmt.Sprint("h", i)
				if g.TryAcquireAt("", "h", id, 1) {
					calling = append(calling, id)
				} else {
					g.Wait(id, func() { woken = append(woken, id) })
				}
			}
			for _, id := range calling {
				g.Heard(id, responded)
				g.Release(id)
			}
			for _, id := range woken {
				g.TryAcquireAt("", "h", id, 1)
			}
			if g.InUse() != want {
				t.Errorf("with responded = %t, the host has %d slots, want %d", responded, g.InUse(), want)
			}
		})
	}
}

// If each host took half of the free slots, seven that begin to hang one after another would take them all.
func TestHostsThatHangInTurnLeaveSlotsToOthers(t *testing.T) {
	t.Parallel()
	g := delivery.NewOwnerGate(100, 25)
	for i := range 40 {
		host, id := fmt.Sprint("hangs", i/5), fmt.Sprint("stranger", i)
		for range 100 {
			g.TryAcquireAt("", host, id, 0)
		}
	}
	if !g.TryAcquireThrough("rosa", "mail", "account", "address", 0) || !g.TryAcquireAt("uwe", "crm", "webhook", 0) {
		t.Errorf("%d slots are in use, and a bystander gets none", g.InUse())
	}
}

func TestBusyIntegrationEarnsSlotsBesideAHangingHost(t *testing.T) {
	t.Parallel()
	g := delivery.NewOwnerGate(100, 25)
	hanging := takeAt(g, "hangs", 20, 50)
	for want := 2; want <= 16; want++ {
		for range 20 {
			g.TryAcquireAt("rosa", "crm", "webhook", 0)
		}
		g.Leave("webhook")
		if got := g.InUse() - hanging; got != want {
			t.Fatalf("after %d responses, it has %d calls in flight, want %d", want-2, got, want)
		}
		g.Heard("webhook", true)
		g.Release("webhook")
	}
}
