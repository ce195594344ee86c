package actors

import (
	"context"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
)

// slotPause is the delay before a probe tries again to get a call slot.
const slotPause = time.Second

// probe periodically checks the vendor's health, if the adapter has a request without side effects for that. The
// result appears in the integration's health. It does not affect deliveries or the circuit breaker, and does not
// keep the actor alive. No health probes are sent while the breaker is open, because it sends its own.
func (in *integration) probe() {
	prober, ok := in.conn.(adapter.Prober)
	if !ok || in.probing || in.breaker.State() != delivery.Closed || !in.own.valid() {
		return
	}
	if _, why := in.resting(); why != "" {
		return
	}
	now := in.sys.cfg.Now()
	if in.nextProbe.IsZero() { // spread the first probes, because many actors may have started together
		in.nextProbe = now.Add(time.Duration(rand.Float64() * float64(in.sys.cfg.ProbeEvery)))
	}
	if !now.Before(in.nextProbe) && !in.sendProbe(prober) {
		in.nextProbe = now.Add(slotPause)
	}
	if !in.probing {
		in.wakeAt(in.nextProbe)
	}
}

// sendProbe starts a worker that probes the vendor. It returns false if no call slot is available.
func (in *integration) sendProbe(prober adapter.Prober) bool {
	if in.queued { // deliveries have priority for the next slot
		return false
	}
	if !in.sys.gate.TryAcquireAt(in.tenant, in.host, in.id, in.limits.MaxInFlight) {
		in.sys.gate.Leave(in.id)
		return false
	}
	conn, timeout := in.conn, time.Duration(in.limits.Timeout)
	in.probeOutdated = false
	in.probing = in.work(func(ctx context.Context) func() {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		defer context.AfterFunc(in.own.pull, cancel)() // a probe must not delay a shard handover
		outcome := in.askProbe(ctx, prober, conn)
		in.sys.gate.Release(in.id)
		if in.own.pull.Err() != nil {
			return nil // cancelled
		}
		return func() { in.recordProbe(outcome) }
	})
	if !in.probing {
		in.sys.gate.Release(in.id)
	}
	return true
}

// askProbe makes the call and lets the adapter classify the response. A panic counts as a failed probe.
func (in *integration) askProbe(ctx context.Context, prober adapter.Prober, conn adapter.Connection) (outcome event.Probe) {
	outcome.At = in.sys.cfg.Now().UTC()
	begun := time.Now()
	var err error
	defer func() {
		if err != nil {
			outcome.OK, outcome.Reason = false, routing.Reason(err)+": "+err.Error()
		}
		outcome.Reason = outcome.Reason[:min(len(outcome.Reason), maxDetail)]
		outcome.Duration = event.Duration(time.Since(begun))
	}()
	defer routing.Recovered(&err)
	now := in.sys.cfg.Now()
	call, err := prober.Probe(now)
	if err != nil {
		return outcome
	}
	answer := adapter.Exchange(ctx, conn, call, now, in.sys.cfg.Caller.Do)
	in.sys.storeRenewedSecrets(ctx, in.id, conn)
	verdict := conn.Classify(nil, answer)
	if answer.Err != nil {
		verdict = noResponseVerdict(verdict, answer.Err)
	}
	if outcome.OK = verdict.Kind == adapter.KindDelivered; !outcome.OK {
		outcome.Reason = strings.TrimSuffix(verdict.Reason+": "+verdict.Detail, ": ")
	}
	return outcome
}

// forgetProbe discards the results of the last probe and of the one in progress, so that the vendor is probed again.
func (in *integration) forgetProbe() {
	in.lastProbe, in.nextProbe, in.probeOutdated = nil, time.Time{}, true
}

func (in *integration) recordProbe(outcome event.Probe) {
	in.probing = false
	if in.probeOutdated {
		return
	}
	if in.lastProbe == nil || in.lastProbe.OK != outcome.OK {
		in.log.Info().Bool("ok", outcome.OK).Str("reason", outcome.Reason).Msg("health probe result")
	}
	in.lastProbe = &outcome
	const jitter = 0.1 // in either direction
	every := float64(in.sys.cfg.ProbeEvery)
	in.nextProbe = in.sys.cfg.Now().Add(time.Duration(every * (1 + jitter*(2*rand.Float64()-1))))
}
