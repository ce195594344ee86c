package actors

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// acceptedAt returns the place in the log of the first event that was accepted then or later; one behind the newest
// where there is none.
func (s *System) acceptedAt(ctx context.Context, at time.Time) (uint64, error) {
	first, last, err := s.cfg.Journal.Bounds(ctx)
	if err != nil {
		return 0, err
	}
	return halve(first, last, func(after uint64) (uint64, bool, error) {
		entries, err := s.cfg.Journal.HistoryFrom(ctx, "**", after, 1)
		if err != nil || len(entries) == 0 {
			return 0, false, err
		}
		ev := new(event.Event)
		return entries[0].Seq, event.Decode(entries[0].Data, ev) != nil || ev.AcceptedAt.Before(at), nil
	})
}

// recordedBefore returns the place in the record log behind which all is that was recorded then or later.
func (s *System) recordedBefore(ctx context.Context, at time.Time) (uint64, error) {
	first, last, err := s.cfg.Journal.RecordBounds(ctx)
	if err != nil {
		return 0, err
	}
	place, err := halve(first, last, func(after uint64) (uint64, bool, error) {
		entries, err := s.cfg.Journal.Records(ctx, after, 1, 0)
		if err != nil || len(entries) == 0 {
			return 0, false, err
		}
		return entries[0].Seq, entries[0].At.Before(at), nil
	})
	return place - min(place, 1), err
}

// halve searches a log for the first place that is not too early, last+1 where all are. Next returns the entry behind a
// place and whether it is too early, which none is where the log has ended.
func halve(first, last uint64, next func(after uint64) (seq uint64, early bool, err error)) (uint64, error) {
	low := max(first, 1)
	for high := last + 1; low < high; {
		middle := low + (high-low)/2
		seq, early, err := next(middle - 1)
		if err != nil {
			return 0, err
		}
		if early {
			low = seq + 1
		} else {
			high = middle
		}
	}
	return low, nil
}

// ErrTooFar means that an event was not found among as many as are looked through.
var ErrTooFar = errors.New("actors: the search for the event timed out")

// FindEvent returns the events of an id on all channels that the pattern selects: an event that was published on several
// has a copy on each. The newest are looked through first. It fails with ErrTooFar where it has not got to the oldest
// before the context ends, and with journal.ErrNotFound where there is none.
func (s *System) FindEvent(ctx context.Context, id, pattern string) ([]*event.Event, error) {
	first, last, err := s.cfg.Journal.Bounds(ctx)
	if err != nil {
		return nil, err
	}
	for end, span := last+1, uint64(1000); end > first; span *= 4 {
		begin := max(first, end-min(end, span))
		found, err := s.eventsBetween(ctx, id, pattern, begin, end)
		if len(found) > 0 { // its copies were stored at about the same time
			return s.eventsBetween(ctx, id, pattern, max(first, found[0].Seq-min(found[0].Seq, span)), last+1)
		}
		if ctx.Err() != nil {
			return nil, ErrTooFar
		}
		if err != nil {
			return nil, err
		}
		end = begin
	}
	return nil, journal.ErrNotFound
}

// eventsBetween returns the events of an id from one place in the log up to another.
func (s *System) eventsBetween(ctx context.Context, id, pattern string, from, to uint64) (found []*event.Event, err error) {
	for after := from - min(from, 1); after+1 < to; {
		entries, err := s.cfg.Journal.HistoryFrom(ctx, pattern, after, progressPage)
		if err != nil || len(entries) == 0 {
			return found, err
		}
		for _, e := range entries {
			if after = e.Seq; e.Seq >= to {
				break
			}
			ev := new(event.Event)
			if bytes.Contains(e.Data, []byte(id)) && event.Decode(e.Data, ev) == nil && ev.ID == id {
				ev.Seq = e.Seq
				found = append(found, ev)
			}
		}
	}
	return found, nil
}
