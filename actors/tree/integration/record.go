package integration

import (
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/circuit"
	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/pipeline/exchange"
)

// absenceRetries is how often a deletion is repeated before its 404 is believed. By default, that takes about 13 minutes.
const absenceRetries = 6

// writeOf describes a task's write, so that a worker can judge its result.
func (in *integration) writeOf(t *core.Task) exchange.Write {
	return exchange.Write{
		OneURL:          contract.FormatOf(in.conn).OneURL,
		RefusesAll:      len(in.refusedWeddings) >= circuit.Several || in.paused != nil,
		BelievesAbsence: t.Retry.Refusal.Times >= min(absenceRetries, len(in.cfg.Retry.Waits)),
	}
}

// finishRepeated skips a write that equals the last one. Like a success, it keeps its send lock until its wedding has the report.
func (in *integration) finishRepeated(c call) {
	t, now := c.task, in.cfg.Now().UTC()
	in.inFlight--
	in.limiter.Return()
	if c.probe {
		in.breaker.Cancel()
	}
	in.keepSendLock(t).overlap = nil
	r := in.excuses.Record(t.Delivery, now)
	r.Result = &event.Result{Outcome: event.Skipped, Reason: event.ReasonSuperseded, FinishedAt: now}
	in.cfg.Metrics.Deliveries.WithLabelValues(r.Vendor, string(event.Skipped)).Inc()
	in.step(core.Finish{Task: t, Result: core.Result{Delivery: t.Delivery, Record: r}, Unsaved: true})
}

// noteRefusedWedding counts the first refusal of a write as evidence against the whole system, if the adapter blames that.
func (in *integration) noteRefusedWedding(t *core.Task, v contract.Verdict) {
	if in.writesRecord(t.Delivery) && t.Retry.Refusal.Times == 0 && v.Kind != contract.KindDead {
		in.refusedWeddings = collect.AppendNew(in.refusedWeddings, t.Delivery.WeddingID)
	}
}

// doubtPause starts the probes again when a delivery arrives, if a condition has paused the integration for only a few records.
// Their values may be the cause, and then the new delivery ends the pause.
func (in *integration) doubtPause() {
	arrived := in.inbox.Len() > in.lastPending
	in.lastPending = in.inbox.Len()
	if !arrived || in.paused == nil || in.breaker.State() != delivery.Open {
		return
	}
	refused := in.inbox.Refused()
	paused := slices.ContainsFunc(refused, func(t *core.Task) bool { return t.Retry.Refusal.Reason == protocol.ReasonPauseCondition })
	if paused && len(refused) < circuit.Several {
		in.breaker.Ask(in.cfg.Now())
	}
}
