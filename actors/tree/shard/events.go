package shard

import (
	"container/list"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/queue/admission"
	"github.com/wedsync/wedsync/actors/tree/channel"
	"github.com/wedsync/wedsync/cluster/journal/shards"
)

// openEvent is an event that is being routed or has unacknowledged deliveries.
type openEvent struct {
	*shards.RoutedEvent
	early  bool              // it was read before its turn
	place  *list.Element     // in shard.line, or nil
	ticket *admission.Ticket // nil until its channel has routed it
}

// route sends events to the actors of their channels.
func (s *shard) route(m EventsPulled) {
	if s.drained != nil {
		return
	}
	for _, ev := range m.Events {
		open := &openEvent{RoutedEvent: ev, early: m.Early}
		s.open[ev.Event.Seq] = open
		s.send(s.channelActor(ev.Event.Channel), channel.Route{Event: ev})
		if !m.Early {
			open.place = s.line.PushBack(ev.Event)
		}
	}
	s.reportOldest()
}

// offer passes an event's deliveries to the shard's Offers.
func (s *shard) offer(m channel.Routed) {
	if s.drained != nil && len(m.Route.Deliveries) > 0 {
		delete(s.open, m.Route.Seq) // the next leaseholder routes it
	}
	ev := s.open[m.Route.Seq]
	if ev == nil {
		m.Ticket.Cancel()
		return
	}
	ev.ticket = m.Ticket
	if ev.place != nil {
		s.line.Remove(ev.place)
		ev.place = nil
		s.handle.credit.routed()
		s.reportOldest()
	}
	s.step(m.Route)
}

// close marks an event as routed.
func (s *shard) close(ev *openEvent) {
	ev.Ack()
	ev.ticket.Done()
	delete(s.open, ev.Event.Seq)
	s.handle.credit.closed(ev.early)
	s.cfg.Routed.Inc()
}

// reportOldest shows in the Directory how far behind the shard is.
func (s *shard) reportOldest() {
	var oldest *event.Event
	if first := s.line.Front(); first != nil {
		oldest, _ = first.Value.(*event.Event)
	}
	s.handle.address.Unrouted.Store(oldest)
}

func (s *shard) cancelTickets() {
	for _, ev := range s.open {
		if ev.ticket != nil {
			ev.ticket.Cancel()
		}
	}
}
