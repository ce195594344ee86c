package integration

import (
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery/circuit"
	"github.com/wedsync/wedsync/actors/delivery/core"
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

// noteRefusedWedding counts the first refusal of a write as evidence against the whole system, if the adapter blames that.
func (in *integration) noteRefusedWedding(t *core.Task, v contract.Verdict) {
	if in.writesRecord(t.Delivery) && t.Retry.Refusal.Times == 0 && v.Kind != contract.KindDead {
		in.refusedWeddings = collect.AppendNew(in.refusedWeddings, t.Delivery.WeddingID)
	}
}
