package delivery_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event/priority"
)

func TestLaneHasTheHighestClassOfItsItems(t *testing.T) {
	t.Parallel()
	var lanes delivery.Lanes[string]
	lanes.PushAs("a", "a1", priority.Bulk)
	lanes.PushAs("b", "b1", priority.Bulk)
	lanes.PushAs("c", "c1", priority.Normal)
	lanes.PushAs("b", "b2", priority.Urgent)
	lanes.PushAs("b", "b3", priority.Bulk)
	var got []string
	for lanes.Len() > 0 {
		key, item, _ := lanes.Next(time.Time{})
		got = append(got, *item)
		lanes.Done(key)
	}
	if want := []string{"b1", "b2", "c1", "a1", "b3"}; !slices.Equal(got, want) {
		t.Errorf("sent %v, want %v", got, want)
	}
}

func TestHeavyLanesGoLastInTheirClassAndNeverStarve(t *testing.T) {
	t.Parallel()
	var lanes delivery.Lanes[string]
	lanes.PushHeavy("heavy", "heavy", priority.Normal)
	lanes.PushHeavy("urgent", "urgent", priority.Urgent)
	for i := range 20 {
		lanes.PushAs(fmt.Sprint(i), "light", priority.Normal)
	}
	var got []string
	for lanes.Len() > 0 {
		key, item, _ := lanes.Next(time.Time{})
		got = append(got, *item)
		lanes.Done(key)
	}
	if got[0] != "urgent" || slices.Index(got, "heavy") != 9 {
		t.Errorf("sent %v, want the urgent item first and the heavy one tenth", got)
	}
}

func TestGateServesClassesInOrderAndStarvesNone(t *testing.T) {
	t.Parallel()
	gate := delivery.NewGate(delivery.GateConfig{Slots: 1})
	gate.TryAcquire(delivery.Call{ID: "first"})
	var served []string
	for class := priority.Bulk; class <= priority.Urgent; class++ {
		for _, owner := range []string{"ann", "bob"} {
			for i := range 20 {
				id := fmt.Sprint(class, " ", owner, " ", i)
				gate.TryAcquire(delivery.Call{ID: id, Owner: owner, Class: class})
				gate.Wait(id, func() { served = append(served, id) })
			}
		}
	}
	gate.Release("first")
	for i := range 120 {
		gate.Leave(served[i])
	}
	if want := []string{"urgent ann 0", "urgent bob 0", "urgent ann 1"}; !slices.Equal(served[:3], want) {
		t.Errorf("the first slots went to %q, want %q", served[:3], want)
	}
	for _, class := range []string{"normal", "bulk"} {
		if n := strings.Count(strings.Join(served[:35], ","), class); n != 3 {
			t.Errorf("%s work got %d of 35 slots, want 3", class, n)
		}
	}
	if n := delivery.Guests(gate); n != 0 {
		t.Errorf("the gate still has %d entries", n)
	}
}

func TestGateServesALightCallBeforeHeavyOnes(t *testing.T) {
	t.Parallel()
	gate := delivery.NewGate(delivery.GateConfig{Slots: 1})
	gate.TryAcquire(delivery.Call{ID: "first"})
	var served []string
	for _, c := range []delivery.Call{
		{ID: "bulk", Class: priority.Bulk},
		{ID: "heavy", Heavy: true},
		{ID: "light"},
		{ID: "urgent", Class: priority.Urgent, Heavy: true},
	} {
		gate.TryAcquire(c)
		gate.Wait(c.ID, func() { served = append(served, c.ID) })
	}
	gate.Release("first")
	for i := range 4 {
		gate.Leave(served[i])
	}
	if want := []string{"urgent", "light", "heavy", "bulk"}; !slices.Equal(served, want) {
		t.Errorf("the slots went to %q, want %q", served, want)
	}
}

func TestOneHangingHostDoesNotMakeTheGateFull(t *testing.T) {
	t.Parallel()
	for hosts, want := range map[int]bool{1: false, 300: true} {
		gate := delivery.NewGate(delivery.GateConfig{Slots: 100, OwnerPercent: 25})
		for i := range 300 {
			gate.TryAcquire(delivery.Call{ID: fmt.Sprint(i), Host: fmt.Sprint("host", i%hosts)})
		}
		if got := gate.Full(); got != want {
			t.Errorf("full is %t with %d hosts, want %t", got, hosts, want)
		}
		if got := gate.NodeLimited("299"); got != want {
			t.Errorf("with %d hosts, the last call waits for the node: %t", hosts, got)
		}
		if got := gate.HostCrowded("299"); got == want || gate.HostCrowded("0") {
			t.Errorf("with %d hosts, the last call waits for its host: %t; the first must not", hosts, got)
		}
	}
}

func TestGateWakesOnlyAsManyAsTheirHostHasRoomFor(t *testing.T) {
	t.Parallel()
	gate := delivery.NewGate(delivery.GateConfig{Slots: 100, OwnerPercent: 25})
	var woken []string
	for i := range 300 {
		if id := fmt.Sprint(i); !gate.TryAcquire(delivery.Call{ID: id, Host: "crm"}) {
			gate.Wait(id, func() { woken = append(woken, id) })
		}
	}
	gate.Release("0")
	if len(woken) != 1 {
		t.Errorf("a response woke %d integrations, want one", len(woken))
	}
	for _, id := range woken {
		if !gate.TryAcquire(delivery.Call{ID: id, Host: "crm"}) {
			t.Errorf("integration %s was woken in vain", id)
		}
	}
}
