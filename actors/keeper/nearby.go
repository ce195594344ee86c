package keeper

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// A delivery to the participants depends on the events that other channels got just before its own, or together with it.

const (
	bookingWait     = 3 * time.Second // counted from the event's acceptance, so the waits of a channel's events do not add up
	bookingLookback = 64              // events of the log
	copiesApart     = 1024            // how many other events may separate the copies of an event
)

// AwaitBookings waits for the routing of the bookings that closely precede a delivery to the participants, if they are about its
// wedding. ev is the event of its call. The delivery goes ahead after bookingWait, or if the log cannot be read.
func (s *Service) AwaitBookings(ctx context.Context, d *event.Delivery, ev event.Event) {
	left := min(bookingWait-s.Now().Sub(d.AcceptedAt), bookingWait)
	if left <= 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, left)
	defer cancel()
	ev.Channel = d.Channel
	earlier, _ := s.eventsAround(ctx, d.EventSeq, bookingLookback, 0)
	var channels []string
	for _, other := range earlier {
		// The delivery's own channel is routed in order. Waiting for it would also mean waiting for this delivery.
		recent := other.Channel != d.Channel && other.ID != d.EventID && d.AcceptedAt.Sub(other.AcceptedAt) < time.Minute
		if recent && strings.HasPrefix(other.Type, "booking.") && s.sameWedding(other, &ev) {
			channels = collect.AppendNew(channels, other.Channel)
		}
	}
	if len(channels) > 0 {
		_ = s.Journal.Routing.AwaitRouted(ctx, channels)
	}
}

// sameWedding reports whether two events may be about the same wedding, which need not be stored yet.
func (s *Service) sameWedding(a, b *event.Event) bool {
	first, second := s.Registry.Owners.WeddingNames(a), s.Registry.Owners.WeddingNames(b)
	if len(first) == 0 || len(second) == 0 {
		return false
	}
	if slices.ContainsFunc(first, func(name event.WeddingName) bool { return slices.Contains(second, name) }) {
		return true
	}
	e, other := s.Index.Meant(first), s.Index.Meant(second)
	return e != nil && other != nil && e.Key == other.Key
}

// channelsOf returns the channels on which a delivery's event was published.
func (s *Service) channelsOf(ctx context.Context, d *event.Delivery) ([]string, error) {
	channels, want := []string{d.Channel}, 1
	for round := range 3 { // the event alone says how many copies it has, and those are usually adjacent
		distance := uint64(want - 1)
		if round == 2 {
			distance += copiesApart
		}
		events, err := s.eventsAround(ctx, d.EventSeq, distance, distance)
		for _, ev := range events {
			if ev.ID == d.EventID && ev.AcceptedAt.Equal(d.AcceptedAt) {
				channels, want = collect.AppendNew(channels, ev.Channel), ev.Copies
			}
		}
		if err != nil || len(channels) >= want {
			return channels, err
		}
	}
	return channels, nil
}

// eventsAround returns the event at a position of the log, and its neighbors on any channel.
func (s *Service) eventsAround(ctx context.Context, seq, before, after uint64) ([]*event.Event, error) {
	if seq == 0 { // a preview's event is not in the log
		return nil, nil
	}
	before = min(before, seq-1)
	events, _, err := s.Journal.EventsFrom(ctx, seq-before, int(before+1+after))
	return collect.Filter(events, func(ev *event.Event) bool { return ev.Seq <= seq+after }), err
}
