package integration

import (
	"context"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
)

// slotPause is the delay before a probe tries again to get a call slot.
const slotPause = time.Second

// probes is the state of an integration's health probes.
type probes struct {
	running  bool
	outdated bool // the result of the running one must be ignored
	next     time.Time
	last     *event.Probe // nil if there has been none since the configuration changed
}

// forget discards the results of the last probe and of the running one, so that the vendor is probed again.
func (p *probes) forget() { *p = probes{running: p.running, outdated: true} }

// probe periodically checks the vendor's health, if the adapter has a request without side effects for that. The
// result appears in the integration's health. It does not affect deliveries or the circuit breaker, and does not
// keep the actor alive. No health probes are sent while the breaker is open, because it sends its own.
func (in *integration) probe(holds hold.List) {
	prober, ok := in.conn.(contract.Prober)
	if !ok || in.probes.running {
		return
	}
	if holds.Has(hold.Stops) || !in.Own.MayCall() || in.account != nil { // a shared account is probed once, by its own actor
		return
	}
	now := in.cfg.Now()
	if in.probes.next.IsZero() { // spread the first probes, because many actors may have started together
		in.probes.next = now.Add(time.Duration(rand.Float64() * float64(in.cfg.ProbeEvery)))
	}
	if !now.Before(in.probes.next) && !in.sendProbe(prober) {
		in.probes.next = now.Add(slotPause)
	}
	if !in.probes.running {
		in.PollAt(in.probes.next, now)
	}
}

// sendProbe starts a worker that probes the vendor. It returns false if no call slot is available.
func (in *integration) sendProbe(prober contract.Prober) bool {
	if in.queued { // deliveries have priority for the next slot
		return false
	}
	if !in.cfg.Gate.TryAcquire(in.slotRequest(priority.Normal)) {
		in.cfg.Gate.Leave(in.id)
		return false
	}
	conn, timeout := in.conn, time.Duration(in.limits.Timeout)
	in.probes.outdated = false
	in.probes.running = in.Work(func(ctx context.Context) func() {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		defer context.AfterFunc(in.Own.UntilDrain(), cancel)() // a probe must not delay a shard handover
		outcome := in.cfg.Vendors.Probe(ctx, in.id, prober, conn)
		in.cfg.Gate.Release(in.id)
		if in.Own.UntilDrain().Err() != nil {
			return nil // cancelled
		}
		return func() { in.recordProbe(outcome) }
	})
	if !in.probes.running {
		in.cfg.Gate.Release(in.id)
	}
	return true
}

func (in *integration) recordProbe(outcome event.Probe) {
	in.probes.running = false
	if in.probes.outdated {
		return
	}
	const jitter = 0.1 // in either direction
	every := float64(in.cfg.ProbeEvery)
	in.probes.next = in.cfg.Now().Add(time.Duration(every * (1 + jitter*(2*rand.Float64()-1))))
	if strings.HasPrefix(outcome.Reason, delivery.ReasonProxyDown) { // it says nothing about the vendor
		return
	}
	if in.probes.last == nil || in.probes.last.OK != outcome.OK {
		in.log.Info().Bool("ok", outcome.OK).Str("reason", outcome.Reason).Msg("health probe result")
	}
	in.probes.last = &outcome
}
