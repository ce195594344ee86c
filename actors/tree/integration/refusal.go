package integration

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery/circuit"
	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/circuits"
	"github.com/wedsync/wedsync/actors/pipeline/exchange"
	"github.com/wedsync/wedsync/actors/planning/compose"
)

// A shared account's vendor may refuse a message without blaming the account or the address. The cause can be its text, or a
// limit that the vendor does not name. Such a message is retried, and makes way for the others meanwhile.

const (
	// paceSpread is the period over which the retries that exceed the account's pace ask again.
	paceSpread = 5 * time.Second
	// trialPause is the longest result of trialDelay.
	trialPause = time.Minute
)

// isLastTry reports whether a permanent refusal of a task's current attempt makes it a dead letter. An attempt that was brought
// forward for a later task never does.
func (in *integration) isLastTry(t *core.Task, now time.Time) bool {
	early := t.Hurried() && now.Before(t.Retry.Refusal.Due)
	return t.Retry.Refusal.Times >= len(in.cfg.Retry.Waits) && !early
}

// retryRefused schedules the next attempt of a refused message, or dead-letters it.
func (in *integration) retryRefused(now time.Time, t *core.Task, v contract.Verdict) {
	if v.Kind != contract.KindRetry && in.isLastTry(t, now) {
		in.giveUp(t, event.Dead, v.Reason, v.Detail)
		return
	}
	r, onTrial := &t.Retry.Refusal, t.OnTrial()
	r.Reason, r.Permanent = v.Reason, v.Kind != contract.KindRetry
	if !r.Permanent {
		r.Times++
		in.retry(now, t, v)
		return
	}
	if onTrial || !now.Before(r.Due) {
		in.countRefusal(now, r, v)
	}
	if onTrial { // it follows the head without a delay
		in.retryAt(t, now)
		return
	}
	in.retryAt(t, r.Due)
	if !in.isRewritten(t) {
		in.step(core.Yield{Task: t})
	}
}

// countRefusal uses up one retry, and schedules the next. The last one is kept while nothing passes through the account.
func (in *integration) countRefusal(now time.Time, r *core.Refusal, v contract.Verdict) {
	keepsLast := r.Times > 0 && r.Times+1 == len(in.cfg.Retry.Waits) && in.shared.State().Refusing()
	if !keepsLast {
		r.Times++
	}
	wait, _ := in.cfg.Retry.Next(r.Times, v.RetryAfter, rand.Float64())
	r.Due = now.Add(wait)
}

// paceWait takes a refused task's turn at the account's pace of retries, or returns how long it must wait for one.
func (in *integration) paceWait(t *core.Task, now time.Time) time.Duration {
	if t.Retry.Refusal.Times == 0 || t.Hurried() || t.OnTrial() {
		return 0
	}
	wait := in.shared.TakeRetry(t.Delivery.Agency, now)
	if wait == 0 {
		return 0
	}
	return wait + rand.N(paceSpread)
}

// makeWay keeps refused messages from holding back their lanes. It also retries them when a message passes through an account that
// was refusing all.
func (in *integration) makeWay() {
	refused := in.inbox.Refused()
	wasRefusing := in.accountRefusing
	in.accountRefusing = len(refused) > 0 && in.shared.State().Refusing()
	for _, t := range refused {
		if wasRefusing && !in.accountRefusing {
			in.step(core.Hurry{Task: t, At: in.cfg.Now()})
		}
		mayPass := func(other *core.Task) bool {
			return t.Retry.Refusal.Permanent || !compose.SameConversation(t.Delivery, other.Delivery)
		}
		switch behind := in.inbox.Behind(t); {
		case !slices.ContainsFunc(behind, mayPass):
		case in.isRewritten(t):
			in.step(core.StepAside{Task: t})
		case t.Retry.Refusal.Permanent:
			in.step(core.RequestTrial{Task: t, After: in.trialDelay(behind), Again: !in.accountRefusing})
		}
	}
}

// trialDelay returns how long new tasks wait for their trials behind a refused head. Trials are rare once the account has refused
// several of the lane's tasks, because its recovery between the head's attempt and the trial would dead-letter them all.
func (in *integration) trialDelay(behind []*core.Task) time.Duration {
	const tried = circuit.Several - 1 // besides the head
	if in.accountRefusing && len(behind) > tried && behind[tried-1].Retry.Refusal.Permanent {
		return trialPause
	}
	return 0
}

// giveUpPassed dead-letters the refused messages that a delivered task has passed.
func (in *integration) giveUpPassed(t *core.Task) {
	for _, passed := range in.inbox.Pass(t, in.isRewritten) {
		in.giveUp(passed, event.Dead, passed.Retry.Refusal.Reason, lastDetail(passed))
	}
}

// isRewritten reports whether each attempt writes a task's body from the current facts, so that it may arrive after later ones.
func (in *integration) isRewritten(t *core.Task) bool {
	return compose.IsPendingMessage(t.Delivery) || in.writesRecord(t.Delivery)
}

// lastDetail returns the vendor's text for a task's last attempt, or "" if that was before the actor started.
func lastDetail(t *core.Task) string {
	if len(t.Attempts) == 0 {
		return ""
	}
	return t.Attempts[len(t.Attempts)-1].Detail
}

// describeRefusal returns the vendor's code and text for a refused message, without addresses.
func describeRefusal(t *core.Task) string {
	return exchange.Describe(contract.Verdict{Reason: t.Retry.Refusal.Reason, Detail: circuits.WithoutAddresses(lastDetail(t))})
}

// mayInclude reports whether a task's message may include another's text, which the vendor may have refused.
func mayInclude(t, other *core.Task) bool {
	return !other.Retry.Refusal.Permanent || t.Retry.Refusal.Permanent
}
