package shard

import (
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
)

// step applies an input to the shard's Offers and carries out the effects.
func (s *shard) step(input core.OffersInput) {
	if s.finished() { // the entry may belong to the next leasehold
		return
	}
	now := time.Now()
	for _, effect := range s.offers.Step(input, now) {
		switch e := effect.(type) {
		case core.Offer:
			s.handle.offer(e)
		case core.Settle:
			s.open[e.Seq].Settle(e.Delivery)
		case core.Taken:
			if ev := s.open[e.Seq]; ev != nil {
				ev.ticket.Advance()
			}
		case core.Done:
			s.close(s.open[e.Seq])
		}
	}
	s.handle.entry.Offered.Store(int64(s.offers.Pending()))
	if at := s.offers.Wake(); !at.IsZero() {
		s.SetAlarm(at, now, func() { s.step(core.Tick{}) })
	}
}
