package actors_test

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/loadtest/proxytest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestProxyOutageCostsNoDeliveryAndBlamesNoVendor(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	proxy := proxytest.New(t)
	sender := delivery.NewSender(delivery.SenderConfig{
		Guard: delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}), Proxy: proxy.URL,
	})
	t.Cleanup(sender.Close)
	n := startAt(t, inMay, func(cfg *actors.Config) {
		cfg.Caller, cfg.Retry, cfg.ProbeEvery = sender, delivery.RetryPolicy{Waits: []time.Duration{time.Second}}, time.Minute
	})
	crm := newSink(t)
	n.connect("crm", crm)
	n.whatsapp(func(*event.Integration, map[string]any) {}) // it needs no delivery to be probed
	if err := n.registry.DeleteMapping(t.Context(), "wa"); err != nil {
		t.Fatal(err)
	}
	n.Health(t.Context(), "wa")
	n.publish("crm", "a", 0, 3)
	n.advance(10 * time.Minute)

	for id, late := range map[string]uint64{"crm": 3, "wa": 0} {
		h := n.health(id, func(event.Health) bool { return true })
		blamed := h.State != event.Healthy && h.State != event.Idle || h.LastError != "" || h.Attempts > 0 || h.LastProbe != nil
		if blamed || h.Late != late || late > 0 && (!h.Behind || !strings.Contains(h.Reason, "proxy does not work")) {
			t.Errorf("the health of %s is %+v", id, h)
		}
	}
	testkit.Eventually(t, "a delay that names the proxy", func() ([]alerts.Delay, bool) {
		all := n.Delays()
		return all, len(all) == 1 && all[0].Limit == alerts.LimitProxy && all[0].Deliveries == 3
	})

	proxy.Start()
	n.advance(2 * time.Minute)
	inOrder(t, crm.wait(t, 3))
	if h := n.health("crm", func(h event.Health) bool { return h.InLine() == 0 }); h.State != event.Healthy || h.Reason != "" || h.DeadLetters > 0 {
		t.Errorf("after the outage, the health is %+v", h)
	}
}
