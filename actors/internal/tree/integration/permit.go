package integration

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/core"
	"github.com/wedsync/wedsync/actors/internal/quota"
	"github.com/wedsync/wedsync/analytics"
)

// An attempt through a shared account needs a permit: a charge to the owner's budget and to the account's ceiling, and
// a turn under the account's rate limit. These are in the log, so a worker obtains them, without holding a call slot. An
// integration has one permit at a time, so the integrations that share an account take turns. If the log fails, the
// attempt goes ahead.

// permit is the state of an integration's next attempt through a shared account.
type permit struct {
	asking bool       // a worker is obtaining the permit
	task   *core.Task // the delivery that has the permit; its lane counts it as in flight
	turn   turn       // kept if the delivery returns to its lane, so that an owner cannot waste the account's rate
	slow   bool       // the last wait for a turn exceeded the latency objective
}

// turn is a reserved call through a rate-limited account. The zero value means that there is none.
type turn struct {
	at       time.Time
	revision uint64 // the account's revision; a change to the account voids the turn
}

// limitedAccount returns the account whose rate limit the integration shares with others, or nil. It may be the
// integration itself.
func (in *integration) limitedAccount() *event.Integration {
	if in.account != nil && in.account.Limits.PerSecond > 0 {
		return in.account
	}
	if in.entry != nil && in.entry.Integration.Limits.PerSecond > 0 && in.cfg.Registry.IsAccount(in.id) {
		return &in.entry.Integration
	}
	return nil
}

// requestPermit starts a worker that obtains a permit for a delivery. It returns false if none is needed.
func (in *integration) requestPermit(t *core.Task) bool {
	if reportsLateFailure(t) {
		return false
	}
	d, sender := t.Delivery, &in.entry.Integration
	account := in.limitedAccount()
	payer, hasCeiling := "", false
	if t.Retry.Made == 0 {
		payer = quota.PayerOf(in.cfg.Registry, sender, d)
		hasCeiling = quota.CeilingOf(in.cfg.Registry, sender) != nil
	}
	if payer == "" && account == nil && !hasCeiling {
		return false
	}
	held := in.permit.turn
	if held.at.Before(in.cfg.Now()) { // saved-up turns would let the account's users send in a burst
		held = turn{}
	}
	in.permit.asking = true
	in.Work(func(ctx context.Context) func() {
		if payer != "" {
			err := in.cfg.Accounts.ChargeDelivery(ctx, payer, d)
			if refusal, ok := errors.AsType[*event.OwnerLimitError](err); ok {
				return func() { in.refusePermit(t, event.ReasonBudget, refusal) }
			}
			in.warnUnchecked(ctx, err, "the owner's message budget")
		}
		if hasCeiling {
			err := in.cfg.Accounts.ChargeCeiling(ctx, sender, d)
			if refusal, ok := errors.AsType[*quota.CeilingError](err); ok {
				return func() { in.refusePermit(t, event.ReasonCeiling, refusal) }
			}
			in.warnUnchecked(ctx, err, "the account's daily ceiling")
		}
		if account != nil && held.at.IsZero() {
			wait, err := in.cfg.Accounts.ReserveCall(ctx, account, math.MaxInt64)
			if err == nil {
				held = turn{at: in.cfg.Now().Add(wait), revision: account.Revision}
			}
			in.warnUnchecked(ctx, err, "the shared account's rate limit")
		}
		return func() { in.permitted(t, held) }
	})
	return true
}

func (in *integration) warnUnchecked(ctx context.Context, err error, what string) {
	if err != nil && ctx.Err() == nil {
		in.log.Warn().Err(err).Msg("cannot check " + what + "; sending the delivery anyway")
	}
}

// refusePermit dead-letters a task that a budget or a ceiling does not allow.
func (in *integration) refusePermit(t *core.Task, reason string, refusal error) {
	in.permit.asking = false
	in.lastError, in.lastErrorAt = reason, in.cfg.Now().UTC()
	in.giveUp(t, event.Dead, reason, refusal.Error())
}

func (in *integration) permitted(t *core.Task, reserved turn) {
	in.permit = permit{task: t, turn: reserved, slow: reserved.at.Sub(in.cfg.Now()) > analytics.LatencyLimit}
	in.checkTurn()
}

// checkTurn discards the integration's turn if the account has changed since it was reserved.
func (in *integration) checkTurn() {
	if in.permit.turn.at.IsZero() {
		return
	}
	if account := in.limitedAccount(); account == nil || account.Revision != in.permit.turn.revision {
		in.permit.turn = turn{}
		in.permit.slow = false
		in.returnPermit()
	}
}

// returnPermit puts the delivery that has the permit back into its lane.
func (in *integration) returnPermit() {
	if t := in.permit.task; t != nil {
		in.permit.task = nil
		in.step(core.Postpone{Task: t})
	}
}
