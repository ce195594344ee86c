package integration

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/compose"
	"github.com/wedsync/wedsync/analytics/model"
)

// An attempt through a shared account needs a permit: a charge to the owner's budget and to the account's ceiling, and
// a reservation under the account's rate limit. These are in the log, so a worker obtains them, without holding a call slot. An
// integration makes one reservation at a time, so the integrations that share an account take turns. If the account has no
// room now, the integration first waits in a line; see rateline.go. If the log fails, the attempt goes ahead.

// permit is the state of an integration's next attempt through a shared account.
type permit struct {
	asking      bool        // a worker is obtaining the permit
	task        *core.Task  // the delivery that has the permit; its lane counts it as in flight
	reservation reservation // kept if the delivery returns to its lane, so that an owner cannot waste the account's rate
	slow        bool        // the last wait for a reservation exceeded the latency objective
}

// reservation is a reserved call through a rate-limited account. The zero value means that there is none.
type reservation struct {
	at       time.Time
	wanted   bool   // it has yet to be made, so at is zero
	revision uint64 // the account's revision; a change to the account voids the reservation
}

func (r reservation) exists() bool { return r.wanted || !r.at.IsZero() }

// delays reports whether the call must still wait.
func (r reservation) delays(now time.Time) bool { return r.wanted || r.at.After(now) }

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

// permitRequest says what a task's next attempt needs. A worker may use it.
type permitRequest struct {
	sender   *event.Integration // nil if the delivery has been charged
	account  *event.Integration // nil if the attempt needs no reservation
	reserved reservation
}

func (in *integration) newPermitRequest(t *core.Task) permitRequest {
	r := permitRequest{account: in.limitedAccount()}
	if t.Retry.Made == 0 {
		r.sender = &in.entry.Integration
	}
	if !in.permit.reservation.at.Before(in.cfg.Now()) { // saved-up reservations would let the account's users send in a burst
		r.reserved = in.permit.reservation
	}
	return r
}

// requestPermit starts a worker that obtains a permit for a delivery. It returns false if none is needed.
func (in *integration) requestPermit(t *core.Task) bool {
	if reportsLateFailure(t) {
		return false
	}
	r, d := in.newPermitRequest(t), t.Delivery
	charged := r.sender != nil && in.cfg.Composer.Charges(r.sender, d)
	if !charged && r.account == nil {
		return false
	}
	in.permit.asking = true
	in.Work(func(ctx context.Context) func() {
		reserved, refusal := in.obtainPermit(ctx, r, compose.Message{Delivery: d})
		return func() {
			in.permit.asking = false
			if refusal != nil {
				in.refuse(t, refusal)
			} else {
				in.permitted(t, reserved)
			}
		}
	})
	return true
}

// obtainPermit charges a message and makes its reservation. It runs in a worker.
func (in *integration) obtainPermit(ctx context.Context, r permitRequest, m compose.Message) (reservation, *compose.Ending) {
	if r.sender != nil {
		if refusal := in.cfg.Composer.Charge(ctx, r.sender, m); refusal != nil {
			return reservation{}, refusal
		}
	}
	if r.account == nil || !r.reserved.at.IsZero() {
		return r.reserved, nil
	}
	return in.reserveCall(ctx, r.account, 0), nil
}

// reserveCall makes a reservation, unless the wait for it would exceed patience. It runs in a worker.
func (in *integration) reserveCall(ctx context.Context, account *event.Integration, patience time.Duration) reservation {
	wait, err := in.cfg.Accounts.ReserveCall(ctx, account, patience)
	if err != nil {
		if ctx.Err() == nil {
			in.log.Warn().Err(err).Msg("cannot check the shared account's rate limit; sending the delivery anyway")
		}
		return reservation{}
	}
	if wait > patience {
		return reservation{wanted: true, revision: account.Revision}
	}
	return reservation{at: in.cfg.Now().Add(wait), revision: account.Revision}
}

// refuse ends a task for which no call is made.
func (in *integration) refuse(t *core.Task, e *compose.Ending) {
	if e.Outcome == event.Dead {
		in.lastError, in.lastErrorAt = e.Reason, in.cfg.Now().UTC()
	}
	in.giveUp(t, e.Outcome, e.Reason, e.Detail)
}

func (in *integration) permitted(t *core.Task, reserved reservation) {
	in.permit = permit{task: t, reservation: reserved, slow: reserved.at.Sub(in.cfg.Now()) > model.LatencyLimit}
	in.checkReservation()
}

// checkReservation discards the integration's reservation if the account has changed since it was reserved.
func (in *integration) checkReservation() {
	if !in.permit.reservation.exists() {
		return
	}
	if account := in.limitedAccount(); account == nil || account.Revision != in.permit.reservation.revision {
		in.permit.reservation = reservation{}
		in.permit.slow = false
		in.returnPermit()
	}
}

// returnPermit puts the delivery that has the permit back into its lane.
func (in *integration) returnPermit() {
	in.leaveRateLine()
	if t := in.permit.task; t != nil {
		in.permit.task = nil
		in.step(core.Postpone{Task: t})
	}
}
