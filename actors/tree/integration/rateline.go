package integration

import (
	"context"
	"math"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
)

// followRateLine keeps the integration in its account's line for as long as its permit waits for the rate limit.
func (in *integration) followRateLine(now time.Time) {
	p, account := &in.permit, in.limitedAccount()
	switch {
	case p.task == nil || !p.reservation.delays(now):
		in.leaveRateLine()
	case !p.reservation.wanted:
		in.wakeAt(p.reservation.at) // the next sender must not wait for this one's vendor
	case account == nil: // it is no longer shared
		in.checkReservation()
	case p.asking:
	case in.ratePlace != nil && in.ratePlace.Called():
		in.reserveInTurn(account)
	default:
		in.joinRateLine(account, now)
	}
}

// joinRateLine takes a place in the line, or a better one if a delivery of a higher rank is now waiting for the permit.
func (in *integration) joinRateLine(account *event.Integration, now time.Time) {
	rank := in.inbox.RankIn(in.readyClass(now))
	if in.ratePlace != nil && in.ratePlace.Rank >= rank {
		return
	}
	in.leaveRateLine()
	in.ratePlace = in.cfg.Accounts.LineUp(account, rank, func() { in.Call(func() {}) })
	in.permit.slow = float64(in.ratePlace.Ahead)/account.Limits.PerSecond > model.LatencyLimit.Seconds()
}

// reserveInTurn starts a worker that makes the reservation of the permit.
func (in *integration) reserveInTurn(account *event.Integration) {
	in.permit.asking = true
	in.Work(func(ctx context.Context) func() {
		reserved := in.reserveCall(ctx, account, math.MaxInt64)
		return func() {
			slow := in.permit.slow
			in.permitted(in.permit.task, reserved)
			in.permit.slow = in.permit.slow || slow
		}
	})
}

func (in *integration) leaveRateLine() {
	if in.ratePlace != nil {
		in.ratePlace.Leave()
		in.ratePlace = nil
	}
}
