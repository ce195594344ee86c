package integration

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/pipeline/egress"
	"github.com/wedsync/wedsync/actors/pipeline/exchange"
)

// During a blockage, the integration makes one call at a time, at growing intervals. None of this is stored, so the shard's next
// leaseholder sends immediately.
type blockage struct {
	hold.Blockage
	rounds int // calls that fail together count once
}

// diagnose finds out whether an attempt has failed because of this node. It runs in a worker that holds no call slot.
func (in *integration) diagnose(ctx context.Context, network *egress.Attempt, a *exchange.Result) {
	if a.Verdict.Reason == delivery.ReasonProxyDown {
		a.Blocked = errors.New(a.Verdict.Detail)
		return
	}
	if a.Verdict.Kind != contract.KindRetry || !network.Unanswered() {
		return
	}
	in.Call(func() { in.diagnosing++ })
	defer in.Call(func() { in.diagnosing-- })
	if cause := in.cfg.Egress.Diagnose(ctx, network); cause != nil {
		a.BlameNode(cause)
	}
}

// retryBlocked retries a delivery whose host is blocked. That uses up no attempt.
func (in *integration) retryBlocked(now time.Time, c call, a *exchange.Result) {
	b := &in.blockage
	proxy := a.Verdict.Reason == delivery.ReasonProxyDown
	if proxy && !b.Proxy {
		in.log.Warn().Err(a.Blocked).Msg("deliveries wait for the proxy; repair it, or correct delivery.proxy")
	}
	b.Cause, b.Proxy = a.Blocked, proxy
	newRound := !now.Before(b.Until)
	if newRound {
		b.rounds++
		b.Until = now.Add(in.cfg.Retry.PutOff(b.rounds, 0, rand.Float64()))
	}
	// If the node is not suspect after the first round, this vendor has shut it out. No shard moves, so an incident must follow.
	laterRound := newRound && b.rounds > 1
	if laterRound && !proxy && !in.cfg.Egress.Suspect() {
		in.lastError, in.lastErrorAt = a.Verdict.Reason, a.Attempt.StartedAt
		in.updateBreaker(now, true, c.probe)
	} else if c.probe {
		in.breaker.Cancel()
	}
	in.retryAt(c.task, now)
}
