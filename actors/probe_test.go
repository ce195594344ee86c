package actors_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func probing(c *actors.Config) { c.ProbeEvery = 10 * time.Millisecond }

func asItIs(*event.Integration, map[string]any) {}

func TestFailingProbeShowsAndHarmsNothing(t *testing.T) {
	t.Parallel()
	n := start(t, probing)
	sim := n.whatsapp(asItIs)
	n.health("wa", func(h event.Health) bool { return h.LastProbe != nil && h.LastProbe.OK && h.State == event.Healthy })

	mend := sim.Faults().Add(vendors.Fault{Code: "131016", Match: func(r *vendors.Receipt) bool { return len(r.Body) == 0 }})
	var last event.Health
	for range 10 { // twice the breaker's threshold
		last = n.health("wa", func(h event.Health) bool {
			return h.LastProbe != nil && !h.LastProbe.OK && (last.LastProbe == nil || h.LastProbe.At.After(last.LastProbe.At))
		})
	}
	if last.State != event.Degraded || !strings.Contains(last.Reason, "131016") || last.LastProbe.Duration <= 0 {
		t.Errorf("after 10 failed probes: %+v, probe %+v; want degraded, with the code", last, last.LastProbe)
	}
	n.dateChange("e1") // sent immediately, because a failed probe blocks nothing
	if err := sim.Wait(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	n.restart(func(c *actors.Config) { c.ProbeEvery = time.Hour })
	if h := n.health("wa", func(event.Health) bool { return true }); h.State != event.Degraded || h.Reason != last.Reason {
		t.Errorf("after a restart: %+v, and before %+v", h, last)
	}
	mend()
	n.restart(probing)
	n.health("wa", func(h event.Health) bool { return h.State == event.Healthy && h.Reason == "" })
}

// A probe that failed during an outage is forgotten once deliveries succeed again. After a restart, a failed probe
// is not mistaken for an outage.
func TestFailedProbeIsNotAnOutage(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	once := func(c *actors.Config) { c.ProbeEvery, c.Breaker.Threshold = time.Hour, 1 }
	clock := &wall{} // frozen, because ten failed attempts would keep the integration degraded
	clock.at.Store(time.Now().UnixNano())
	n := startAs(t, node{wall: clock}, once)
	sim := n.whatsapp(asItIs)
	mend := sim.Faults().Add(vendors.Fault{Status: http.StatusServiceUnavailable})
	n.health("wa", func(h event.Health) bool { return h.LastProbe != nil && !h.LastProbe.OK })
	n.dateChange("e1")
	n.health("wa", func(h event.Health) bool { return h.State == event.Open })
	mend()
	clock.at.Add(int64(time.Second))
	n.health("wa", func(h event.Health) bool { return h.State == event.Healthy && h.LastProbe != nil })

	sim.Faults().Add(vendors.Fault{Status: http.StatusServiceUnavailable})
	if _, err := n.registry.Put(t.Context(), n.registry.Integrations()[0]); err != nil { // storing it unchanged triggers a new probe
		t.Fatal(err)
	}
	n.health("wa", func(h event.Health) bool { return h.State == event.Degraded })
	n.restart(once)
	if h := n.health("wa", func(event.Health) bool { return true }); h.State != event.Degraded {
		t.Errorf("after a restart: %+v; want degraded", h)
	}
}

func TestProbeThatBeganBeforeARecoveryIsIgnored(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t, func(c *actors.Config) { c.ProbeEvery = time.Hour })
	var asked atomic.Bool
	sim := n.whatsapp(asItIs)
	mend := sim.Faults().Add(vendors.Fault{Status: http.StatusServiceUnavailable, Delay: func(*vendors.Receipt) time.Duration {
		asked.Store(true)
		return time.Second
	}})
	n.health("wa", func(event.Health) bool { return asked.Load() })
	mend()
	if err := n.ResetBreaker(t.Context(), "wa"); err != nil {
		t.Fatal(err)
	}
	if h := n.health("wa", func(h event.Health) bool { return h.LastProbe != nil }); !h.LastProbe.OK {
		t.Errorf("after the reset: %+v; want the result of a new probe", h.LastProbe)
	}
}

func TestProbingDoesNotKeepActorAlive(t *testing.T) {
	t.Parallel()
	n := start(t, probing, func(c *actors.Config) { c.PassivateAfter = 300 * time.Millisecond })
	sim := n.whatsapp(asItIs)
	n.dateChange("e1")
	if err := sim.Wait(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	n.health("wa", func(h event.Health) bool { return h.LastProbe != nil })
	n.awaitIdle()
}

func TestHealthIsProbedWhenFirstAskedFor(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *actors.Config) { c.ProbeEvery = time.Hour })
	n.whatsapp(asItIs)
	n.health("wa", func(h event.Health) bool { return h.LastProbe != nil && h.LastProbe.OK })
}

func TestConfigChangeDiscardsProbeResult(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t, probing)
	n.whatsapp(asItIs)
	right := n.health("wa", func(h event.Health) bool { return h.LastProbe != nil && h.LastProbe.OK })
	if err := n.registry.SetSecrets(t.Context(), "wa", map[string]event.Secret{"access_token": event.SecretOf("another")}); err != nil {
		t.Fatal(err)
	}
	h := n.health("wa", func(h event.Health) bool { return h.State == event.Degraded })
	if !strings.Contains(h.Reason, "190") || !h.LastProbe.At.After(right.LastProbe.At) {
		t.Errorf("with a token that is no good: %+v, probe %+v", h, h.LastProbe)
	}
}

func TestHangingProbeDoesNotBlockHandover(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t, probing)
	asked := make(chan struct{}, 1000)
	sim := n.whatsapp(asItIs)
	sim.Faults().Add(vendors.Fault{Hang: true, Match: func(*vendors.Receipt) bool { asked <- struct{}{}; return true }})
	n.health("wa", func(event.Health) bool { return len(asked) > 0 })
	n.placement.set("another") // hands over, which waits for calls in flight
	n.awaitNoShards()
	testkit.EventuallyEqual(t, "the probe to be cancelled", 0, n.InFlight)
}

func TestVendorWithoutAProbeHasNone(t *testing.T) {
	t.Parallel()
	n, s := start(t, probing), newSink(t)
	n.connect("studio", s)
	n.publish("studio", "a", 0, 1)
	s.wait(t, 1)
	h := n.health("studio", func(h event.Health) bool { return h.SuccessRate == 1 && h.InFlight == 0 })
	text, err := json.Marshal(h)
	if err != nil || strings.Contains(string(text), "lastProbe") || len(s.receipts()) != 1 {
		t.Errorf("%s after %d calls, %v; want one call, no probe", text, len(s.receipts()), err)
	}
}
