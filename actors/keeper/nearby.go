package keeper

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// copiesApart is how many other events may separate the copies of an event.
const copiesApart = 1024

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
