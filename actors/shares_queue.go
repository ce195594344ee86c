package actors

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// A new delivery is admitted while its owner's share of the work queue has any room left, so a delivery that is larger
// than the whole share can still be sent. A delivery that has been admitted is never checked again: parking or
// releasing it only moves it within the share.

// fullShareRecheck is how long a share that was found full counts as full. It keeps the measurements from slowing
// down the channels that the owner shares with others.
const fullShareRecheck = time.Second

// queuedSize estimates the size of a delivery in the work queue. The next measurement corrects the estimate.
func queuedSize(d *event.Delivery) int64 { return int64(taskBytes + len(d.Body)) }

// reserveDirect reserves room for a direct delivery, in case it is moved to the work queue later. It never blocks. If
// it returns false, the delivery must go through the work queue, where reserveQueue decides.
func (s *System) reserveDirect(d *event.Delivery) (reservation, bool) {
	sh := s.sharedParts().queue.shareOf(d.Integration)
	if sh == nil {
		return reservation{}, true
	}
	sh.part.mu.Lock()
	defer sh.part.mu.Unlock()
	credit := sh.credit
	if !sh.measured { // an owner's first deliveries must not need the work queue
		credit += sh.step()
	}
	if credit <= 0 {
		return reservation{}, false
	}
	return sh.reserve(queuedSize(d)), true
}

// attach makes a direct delivery release its reservation when it finishes or reaches the work queue. A nil delivery
// was not admitted.
func (l *directs) attach(d *direct, r reservation) {
	if d == nil || r.share == nil {
		r.release(false)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if d.reserved = r; d.settled {
		d.releaseShare()
	}
}

// releaseShare releases the reservation of a settled delivery. The caller must hold directs.mu.
func (d *direct) releaseShare() {
	d.reserved.release(d.position > 0)
	d.reserved = reservation{}
}

// reserveQueue reserves room in the work queue for deliveries to one integration, all or none. It returns an
// *event.OwnerLimitError if the owner's share is full.
func (s *System) reserveQueue(ctx context.Context, ds ...*event.Delivery) (reservation, error) {
	if len(ds) == 0 {
		return reservation{}, nil
	}
	p := s.sharedParts().queue
	sh := p.shareOf(ds[0].Integration)
	if sh == nil {
		return reservation{}, nil
	}
	if err := sh.takeTurn(ctx); err != nil {
		return reservation{}, err
	}
	defer sh.endTurn()
	p.mu.Lock()
	defer p.mu.Unlock()
	if sh.credit <= 0 && time.Since(sh.fullAt) >= fullShareRecheck {
		p.mu.Unlock()
		room, err := sh.room(ctx, sh.step())
		if err == nil && room <= 0 {
			s.log.Warn().Str("owner", sh.tenant).Str("integration", ds[0].Integration).Str("setting", p.setting).
				Msg("an owner's share of the work queue is full; its new deliveries are dead-lettered until the pending ones are sent")
		}
		p.mu.Lock()
		if err != nil {
			return reservation{}, err
		}
		if sh.credit, sh.measured = room, true; room <= 0 {
			sh.fullAt = time.Now()
		}
	}
	if sh.credit <= 0 {
		s.metrics.owners.WithLabelValues(p.setting).Add(float64(len(ds)))
		return reservation{}, &event.OwnerLimitError{
			Tenant: sh.tenant, Setting: p.setting, Limit: p.percent, Remedy: "fix or resume the integrations that have pending deliveries and try again",
		}
	}
	var size int64
	for _, d := range ds {
		size += queuedSize(d)
	}
	return sh.reserve(size), nil
}

// admit reserves room in the work queue for the plan's deliveries, and dead-letters those whose owner's share is full.
// A backfill fails instead, because its caller can continue later. The caller must release the reservations, also
// after an error.
//
// A plan is admitted only once, because a failed commit may have stored some of its deliveries.
func (p *plan) admit(ctx context.Context) (reserved []reservation, err error) {
	for p.admitted < len(p.deliveries) {
		d := p.deliveries[p.admitted]
		if p.notifiesOutage(d) {
			p.admitted++
			continue
		}
		r, err := p.sys.reserveQueue(ctx, d)
		switch _, full := errors.AsType[*event.OwnerLimitError](err); {
		case full && d.Run == "":
			p.deadLetter(d, event.ReasonQueueShare, err.Error(), p.sys.cfg.Now().UTC())
			p.deliveries = slices.Delete(p.deliveries, p.admitted, p.admitted+1)
		case err != nil:
			return reserved, err
		default:
			reserved = append(reserved, r)
			p.admitted++
		}
	}
	return reserved, nil
}

// notifiesOutage reports whether d notifies an owner of an outage. That is always admitted, because the outage may be
// what filled the share.
func (p *plan) notifiesOutage(d *event.Delivery) bool {
	return d.Run == "" && p.event.Source == event.SystemSource && p.event.Type == event.OutageStarted
}
