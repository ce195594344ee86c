package core_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
)

func TestTheKindOfWaitDecidesWhenAnOfferIsTakenAndSpilled(t *testing.T) {
	t.Parallel()
	type sweeps struct{ taken, spilled int }
	full := core.Sweep{AwaitsSlot: true, SlotsFull: true}
	for name, tc := range map[string]struct {
		sweep          core.Sweep
		heavy, crowded bool
		more           uint64 // offers
		want           sweeps
	}{
		"vendor":                    {sweep: core.Sweep{}, want: sweeps{1, 10}},
		"log or wedding":            {sweep: core.Sweep{Behind: true}, want: sweeps{0, 100}},
		"owner's slot":              {sweep: core.Sweep{AwaitsSlot: true}, want: sweeps{1, 100}},
		"owner's slot, heavy":       {sweep: core.Sweep{AwaitsSlot: true}, heavy: true, want: sweeps{1, 100}},
		"slot, without much memory": {sweep: core.Sweep{AwaitsSlot: true}, crowded: true, want: sweeps{1, 10}},
		"slot, in a long line":      {sweep: core.Sweep{AwaitsSlot: true}, more: 100, want: sweeps{1, 10}},
		"node's slot":               {sweep: full, want: sweeps{1, 100}},
		"node's slot, heavy":        {sweep: full, heavy: true, want: sweeps{21, 100}},
	} {
		offers := 3 + tc.more
		h := newHarness(core.Retries{})
		h.step(core.Conditions{Lease: true, Load: true, Accept: true, Spare: !tc.crowded})
		for seq := range offers {
			d := routed("a", seq+1)
			d.Heavy = tc.heavy
			h.offer(d)
		}
		taken, spilled := 0, 0
		for sweep := 1; sweep <= 100; sweep++ {
			effects := h.Step(tc.sweep, h.now)
			if replies := all[core.Reply](effects); len(replies) > 0 && replies[0].Taken == offers {
				taken = sweep
			}
			if syncs := all[core.Sync](effects); len(syncs) > 0 && len(syncs[0].Store) == int(offers) {
				spilled = sweep
			}
		}
		if got := (sweeps{taken, spilled}); got != tc.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}

func TestOffersThatWaitToBeStoredFreeTheWindowWhileMemoryLasts(t *testing.T) {
	t.Parallel()
	for _, spare := range []bool{true, false} {
		h := newHarness(core.Retries{})
		h.offer(routed("a", 1))
		h.Step(core.Conditions{Lease: true, Spare: spare}, h.now) // it is paused, and its next Sync never returns
		for n := range uint64(3) {
			h.Step(core.Offer{Link: core.Link{Number: 1}, Inbox: 1, First: n + 1, Deliveries: []*event.Delivery{routed("b", n+2)}}, h.now)
		}
		taken, want := uint64(0), uint64(1)
		for _, reply := range all[core.Reply](h.Step(core.Sweep{Behind: true}, h.now)) {
			taken = reply.Taken
		}
		if spare {
			want = 4
		}
		if size := core.Size(routed("b", 1)); taken != want || h.Bytes() != 4*size {
			t.Errorf("spare %t: %d offers are taken, and use %d bytes; want %d and %d", spare, taken, h.Bytes(), want, 4*size)
		}
	}
}
