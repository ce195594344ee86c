package shard

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/core"
	"github.com/wedsync/wedsync/actors/internal/waits"
)

// step applies an input to the shard's Outbox and carries out the effects.
func (s *shard) step(input core.OutboxInput) {
	if s.finished() { // the entry may belong to the next ownership
		return
	}
	now := time.Now()
	for _, effect := range s.outbox.Step(input, now) {
		switch e := effect.(type) {
		case core.Offer:
			s.handle.offer(e)
		case core.Settle:
			s.open[e.Seq].Settle(e.Delivery)
		case core.Done:
			s.open[e.Seq].Ack()
			delete(s.open, e.Seq)
			s.handle.events.give(1)
			s.cfg.Routed.Inc()
		case core.StandIn:
			s.standIn(e)
		}
	}
	s.handle.entry.Offered.Store(int64(s.outbox.Pending()))
	if at := s.outbox.Wake(); !at.IsZero() {
		s.SetAlarm(at, now, func() { s.step(core.Tick{}) })
	}
}

// checkOwner finds out why no node was listening for an offer. Either the integration's shard is between owners, or
// its owner runs an earlier release.
func (s *shard) checkOwner(link core.Link) {
	to := s.cfg.Journal.ShardOf(link.Integration)
	waiting, checking := s.bounces[to]
	s.bounces[to] = collect.AppendNew(waiting, link)
	if checking {
		return
	}
	s.Work(func(ctx context.Context) func() {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		waits.Pause(ctx, collectBounces)
		old, err := s.cfg.Journal.HasOldOwner(ctx, to)
		return func() {
			for _, link := range s.bounces[to] {
				s.step(core.Absent{Link: link, OldOwner: old && err == nil})
			}
			delete(s.bounces, to)
		}
	})
}

// collectBounces is how long checkOwner waits for other links that can share its request to the log.
const collectBounces = 10 * time.Millisecond

// standIn writes deliveries to the queue of an integration whose node runs an earlier release.
func (s *shard) standIn(e core.StandIn) {
	writes := collect.Map(e.Deliveries, func(d *event.Delivery) core.Write { return core.Write{Delivery: d, LineUp: true} })
	s.Work(func(ctx context.Context) func() {
		stored, err := s.cfg.Queues.Open(e.Link.Integration, s.Own.Persist).Store(ctx, writes)
		if err != nil {
			return nil
		}
		return func() { s.step(core.StoodIn{Link: e.Link, Stored: stored}) }
	})
}
