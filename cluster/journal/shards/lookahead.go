package shards

import (
	"context"
	"maps"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/shardbuffer"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// lookaheadPage is the number of events that one call of NextEarly examines.
const lookaheadPage = 512

// roomForUrgent is the part of a shard's room for events that are routed early which light events may not use.
const roomForUrgent = 2048

// lookahead is what a shard knows about the events that NextEvents has not reached. It keeps none of them in memory.
type lookahead struct {
	scanned  uint64                    // the events up to this sequence have been examined
	channels map[string]*unreadChannel // by subject
	urgent   []*unreadChannel          // those with an urgent event, which take turns
}

// unreadChannel is a channel whose events from first to last have been examined, but not handed out.
type unreadChannel struct {
	subject     string
	first, last uint64
	lastUrgent  uint64 // 0 unless it is in lookahead.urgent
}

// NextEarly returns up to limit events before their turn: those for which urgent returns true, and the earlier events of their
// channels. Up to light of them may instead be events that are neither heavy nor bulk work, and whose channels have no backlog.
//
// It does not wait for new events. Only the goroutine that calls NextEvents may call it, and NextEvents leaves them out.
// The caller must route the returned events even if there is an error.
func (s *Shard) NextEarly(ctx context.Context, limit, light int, urgent func(*event.Event) bool) ([]*RoutedEvent, error) {
	room := s.routed.RoomAhead()
	limit, light = min(limit, room), min(light, room-roomForUrgent)
	if err := s.alive(); err != nil || limit == 0 || !s.lease.Valid() {
		return nil, err
	}
	s.ahead.skipTo(s.routed.From())
	events, err := s.scanAhead(ctx, limit, light, urgent)
	if err != nil {
		return nil, err
	}
	// A channel's backlog leaves room for the urgent events that have none.
	more, err := s.readAhead(ctx, (limit-len(events))/2)
	return append(events, more...), err
}

// scanAhead examines further events, and returns the urgent and the light ones whose channels have no backlog.
func (s *Shard) scanAhead(ctx context.Context, limit, light int, urgent func(*event.Event) bool) (events []*RoutedEvent, err error) {
	msgs, err := s.peek(ctx, s.events.filter, s.ahead.scanned, lookaheadPage)
	for _, m := range msgs {
		if len(events) == limit {
			break
		}
		s.ahead.scanned = m.Seq
		m.Event, _ = eventOf(m) // handOut reports the error
		isUrgent := m.Event != nil && urgent(m.Event)
		isLight := m.Event != nil && !m.Event.Heavy && !m.Event.Bulk
		passes := isUrgent || isLight && len(events) < light
		if passes && s.ahead.channels[m.Subject] == nil {
			events = s.handOut(events, m, s.routed.GiveAhead)
		} else {
			s.ahead.add(m, isUrgent)
		}
	}
	return events, err
}

// readAhead returns the backlogs of the channels that have an urgent event, up to that event.
func (s *Shard) readAhead(ctx context.Context, limit int) (events []*RoutedEvent, err error) {
	for len(s.ahead.urgent) > 0 && len(events) < limit {
		c := s.ahead.urgent[0]
		msgs, err := s.peek(ctx, c.subject, c.first-1, limit-len(events))
		if err != nil {
			return events, err
		}
		msgs = slices.DeleteFunc(msgs, func(m shardbuffer.Message) bool { return m.Seq > c.lastUrgent })
		for _, m := range msgs {
			events = s.handOut(events, m, s.routed.GiveAhead)
			c.first = m.Seq + 1
		}
		s.ahead.urgent = s.ahead.urgent[1:]
		if len(msgs) > 0 && c.first <= c.lastUrgent { // if none was found, NextEvents hands out any that are left
			s.ahead.urgent = append(s.ahead.urgent, c)
		} else {
			c.lastUrgent = 0
		}
	}
	return events, nil
}

// peek returns durable events after a sequence. filter is the shard's, or the subject of one of its channels.
func (s *Shard) peek(ctx context.Context, filter string, after uint64, limit int) (msgs []shardbuffer.Message, err error) {
	matches := func(subject string) bool { return filter == s.events.filter || filter == subject }
	msgs, complete := s.events.buffer.Peek(after+1, limit, matches)
	if !complete {
		err = s.set.Jet.Scan(ctx, layout.Events, filter, after, limit, func(m *jetstream.RawStreamMsg) {
			msgs = append(msgs, shardbuffer.Message{Seq: m.Sequence, Subject: m.Subject, Data: m.Data})
		})
	}
	if err == nil && len(msgs) > 0 {
		err = s.set.Syncer.Events(ctx, newestWithCopies(msgs))
	}
	if err != nil {
		return nil, s.set.Jet.Fail("looking for urgent events", err)
	}
	return msgs, nil
}

// add notes an event that stays in the log for now.
func (l *lookahead) add(m shardbuffer.Message, urgent bool) {
	c := l.channels[m.Subject]
	if c == nil {
		c = &unreadChannel{subject: m.Subject, first: m.Seq}
		l.channels[m.Subject] = c
	}
	c.last = m.Seq
	if !urgent {
		return
	}
	if c.lastUrgent == 0 {
		l.urgent = append(l.urgent, c)
	}
	c.lastUrgent = m.Seq
}

// skipTo forgets the events before next, which NextEvents has handed out.
func (l *lookahead) skipTo(next uint64) {
	if l.scanned < next {
		*l = lookahead{scanned: next - 1, channels: map[string]*unreadChannel{}}
		return
	}
	maps.DeleteFunc(l.channels, func(_ string, c *unreadChannel) bool {
		c.first = max(c.first, next)
		return c.first > c.last
	})
}
