package integration

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/pipeline/circuits"
	"github.com/wedsync/wedsync/actors/internal/planning/compose"
	"github.com/wedsync/wedsync/actors/internal/rules/core"
)

// A shared account's vendor may refuse a message without blaming the account or the address. The cause can be its text, or a
// limit that the vendor does not name. Such a message is retried, and makes way for the others meanwhile.

// paceSpread is the period over which the retries that exceed the account's pace ask again.
const paceSpread = 5 * time.Second

// retriesRefusal reports whether a refused message gets another attempt. earlier is the number of its previous refusals.
func (in *integration) retriesRefusal(earlier int, v adapter.Verdict) bool {
	return v.Kind == adapter.KindRetry || earlier < len(in.cfg.Retry.Waits)
}

// retryRefused schedules the next attempt of a refused message, or dead-letters it.
func (in *integration) retryRefused(now time.Time, t *core.Task, v adapter.Verdict) {
	earlier := t.Retry.Refusal.Times
	if !in.retriesRefusal(earlier, v) {
		in.giveUp(t, event.Dead, v.Reason, v.Detail)
		return
	}
	refusal := core.Refusal{Times: earlier + 1, Reason: v.Reason, Permanent: v.Kind != adapter.KindRetry}
	t.Retry.Refusal = refusal
	if !refusal.Permanent {
		in.retry(now, t, v)
		return
	}
	wait, _ := in.cfg.Retry.Next(refusal.Times, v.RetryAfter, rand.Float64())
	in.retryAt(t, now.Add(wait))
}

// paceWait returns how long the retry of a refused message must wait for the account's pace. It returns 0 for any other task.
func (in *integration) paceWait(t *core.Task, now time.Time) time.Duration {
	if t.Retry.Refusal.Times == 0 {
		return 0
	}
	wait := in.shared.TakeRetry(t.Delivery.Agency, now)
	if wait == 0 {
		return 0
	}
	return wait + rand.N(paceSpread)
}

// makeWay keeps refused messages from holding back their lanes.
func (in *integration) makeWay() {
	for _, t := range in.inbox.Refused() {
		mayPass := func(other *core.Task) bool {
			return t.Retry.Refusal.Permanent || !compose.SameThread(t.Delivery, other.Delivery)
		}
		switch {
		case !slices.ContainsFunc(in.inbox.Behind(t), mayPass):
		case compose.IsPendingMessage(t.Delivery):
			in.step(core.StepAside{Task: t})
		case t.Retry.Refusal.Permanent: // its text is fixed, so it must not arrive after a newer one
			in.endRetries(t)
		}
	}
}

// endRetries dead-letters a refused message that is waiting at the head of its lane.
func (in *integration) endRetries(t *core.Task) {
	for _, ending := range in.inbox.Expire(func(other *core.Task) bool { return other == t }) {
		in.giveUp(ending, event.Dead, t.Retry.Refusal.Reason, lastDetail(t))
	}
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
	return describe(adapter.Verdict{Reason: t.Retry.Refusal.Reason, Detail: circuits.WithoutAddresses(lastDetail(t))})
}

// mayInclude reports whether a task's message may include another's text, which the vendor may have refused.
func mayInclude(t, other *core.Task) bool {
	return !other.Retry.Refusal.Permanent || t.Retry.Refusal.Permanent
}
