package delivery_test

import (
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/actors/delivery"
)

// takeAs lets integrations of separate owners take up to calls slots each, one integration after another. Their IDs begin with c.ID.
func takeAs(g *delivery.Gate, c delivery.Call, integrations, calls int) (taken int) {
	name := c.ID
	for i := range integrations {
		c.ID = fmt.Sprint(name, i)
		c.Owner = c.ID
		for range calls {
			if g.TryAcquire(c) {
				taken++
			}
		}
		g.Leave(c.ID)
	}
	return taken
}

func TestSlotsOfOneHostOrAccount(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		cfg                       delivery.GateConfig
		call                      delivery.Call
		integrations, calls, want int
	}{
		"further calls stop at the host's limit": {integrations: 10, calls: 20, want: 100 + 5},
		"a higher limit for hosts":               {cfg: delivery.GateConfig{HostCalls: 500}, integrations: 10, calls: 20, want: 200},
		"a higher limit for the integration":     {call: delivery.Call{Limit: 300}, integrations: 1, calls: 500, want: 300},
		"first calls pass the host's limit":      {integrations: 600, calls: 1, want: 600},
		"first calls leave a fifth":              {integrations: 5000, calls: 1, want: 3200},
		"a mail account":                         {call: delivery.Call{Account: "office"}, integrations: 600, calls: 1, want: 9},
		"a mail account with more connections":   {cfg: delivery.GateConfig{MailConnections: 10}, call: delivery.Call{Account: "office"}, integrations: 600, calls: 1, want: 30},
	} {
		g := delivery.NewGate(tt.cfg)
		tt.call.Host = "crowded"
		if got := takeAs(g, tt.call, tt.integrations, tt.calls); got != tt.want {
			t.Errorf("%s: they took %d slots, want %d", name, got, tt.want)
		}
		if got := takeAs(g, delivery.Call{ID: "healthy", Host: "other"}, 16, 1); got != 16 {
			t.Errorf("%s: 16 integrations on another host took %d slots", name, got)
		}
	}
}

func TestFurtherCallIsWokenWhenItsHostHasRoom(t *testing.T) {
	t.Parallel()
	g := delivery.NewGate(delivery.GateConfig{})
	takeAs(g, delivery.Call{Host: "crm"}, 5, 20)
	rosa := delivery.Call{ID: "rosa", Host: "crm"}
	if !g.TryAcquire(rosa) || g.TryAcquire(rosa) {
		t.Fatal("want only a first call at a host that has 100")
	}
	if !g.HostLimited("rosa") || g.Full() {
		t.Errorf("HostLimited is %t and Full is %t, want the host to be the limit", g.HostLimited("rosa"), g.Full())
	}
	woken := false
	g.Wait("rosa", func() { woken = true })
	g.Release("0")
	if woken {
		t.Error("woken while the host has 100 calls")
	}
	g.Release("0")
	if !woken || !g.TryAcquire(rosa) {
		t.Errorf("woken is %t; want a second call once the host has 99", woken)
	}
}

func TestBacklogsLeaveTheReserveToFirstCalls(t *testing.T) {
	t.Parallel()
	g := delivery.NewGate(delivery.GateConfig{OwnerPercent: 25})
	if got := takeAs(g, delivery.Call{ID: "hangs"}, 230, 20); got != 3000+80 {
		t.Errorf("230 backlogs took %d slots, want three quarters and 80 first calls", got)
	}
	if got := takeAs(g, delivery.Call{ID: "healthy"}, 1000, 2); got != 920 {
		t.Errorf("the others took %d slots, want the remaining 920", got)
	}
}

func TestFurtherCallsUseTheSlotsAboveTheReserve(t *testing.T) {
	t.Parallel()
	g := delivery.NewGate(delivery.GateConfig{Slots: 100, OwnerPercent: 25})
	takeAs(g, delivery.Call{ID: "hangs"}, 55, 1)
	if got := takeAs(g, delivery.Call{ID: "rosa", Host: "crm"}, 1, 16); got != 16 {
		t.Errorf("%d of 16 calls started while 45 slots were free", got)
	}
}
