package logops

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/cluster/journal/logparts"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	// Skew is the margin by which callers widen a time range. The log is in append order, but acceptance times come
	// from the clocks of different nodes.
	Skew = time.Minute
	// page is the number of events read per request.
	page = 1000
)

// AcceptedAt returns the sequence number of the first event accepted at or after the given time. If there is none,
// it returns the last sequence number plus one.
func AcceptedAt(ctx context.Context, log *logparts.Log, at time.Time) (uint64, error) {
	first, last, err := log.Bounds(ctx)
	if err != nil {
		return 0, err
	}
	return searchLog(first, last, func(after uint64) (uint64, bool, error) {
		entries, err := log.HistoryFrom(ctx, "**", after, 1)
		if err != nil || len(entries) == 0 {
			return 0, false, err
		}
		ev := new(event.Event)
		return entries[0].Seq, event.Decode(entries[0].Data, ev) != nil || ev.AcceptedAt.Before(at), nil
	})
}

// RecordedBefore returns the position in the record log just before the first record written at or after at.
func RecordedBefore(ctx context.Context, log *logparts.Log, at time.Time) (uint64, error) {
	first, last, err := log.RecordBounds(ctx)
	if err != nil {
		return 0, err
	}
	place, err := searchLog(first, last, func(after uint64) (uint64, bool, error) {
		entries, err := log.Records(ctx, after, 1, 0)
		if err != nil || len(entries) == 0 {
			return 0, false, err
		}
		return entries[0].Seq, entries[0].At.Before(at), nil
	})
	return place - min(place, 1), err
}

// searchLog does a binary search of a log for the first position that is not too early. It returns last+1 if there is
// none. next returns the entry after a position and whether that entry is too early, or false at the end of the log.
func searchLog(first, last uint64, next func(after uint64) (seq uint64, early bool, err error)) (uint64, error) {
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

// ErrTooFar means that the search for an event ran out of time before it reached the start of the log.
var ErrTooFar = errors.New("actors: the search for the event timed out")

// FindEvent returns the events with the given ID on all channels that match pattern. It searches the newest first.
func FindEvent(ctx context.Context, log *logparts.Log, id, pattern string) ([]*event.Event, error) {
	first, last, err := log.Bounds(ctx)
	if err != nil {
		return nil, err
	}
	for end, span := last+1, uint64(1000); end > first; span *= 4 {
		begin := max(first, end-min(end, span))
		found, err := eventsBetween(ctx, log, id, pattern, begin, end)
		if len(found) > 0 { // the other copies were stored at about the same time
			return eventsBetween(ctx, log, id, pattern, max(first, found[0].Seq-min(found[0].Seq, span)), last+1)
		}
		if ctx.Err() != nil {
			return nil, ErrTooFar
		}
		if err != nil {
			return nil, err
		}
		end = begin
	}
	return nil, stream.ErrNotFound
}

// eventsBetween returns the events with the given ID whose sequence numbers are in [from, to).
func eventsBetween(ctx context.Context, log *logparts.Log, id, pattern string, from, to uint64) (found []*event.Event, err error) {
	err = Each(ctx, log, pattern, from-min(from, 1), to, page, func(e eventlog.Entry) bool {
		ev := new(event.Event)
		if bytes.Contains(e.Data, []byte(id)) && event.Decode(e.Data, ev) == nil && ev.ID == id {
			ev.Seq, found = e.Seq, append(found, ev)
		}
		return true
	})
	return found, err
}

// Each calls visit for the entries between two positions, exclusive, whose channels match pattern, until visit returns false.
// It reads size entries at a time.
func Each(ctx context.Context, log *logparts.Log, pattern string, after, before uint64, size int, visit func(eventlog.Entry) bool) error {
	for after+1 < before {
		entries, err := log.HistoryFrom(ctx, pattern, after, size)
		if err != nil || len(entries) == 0 {
			return err
		}
		for _, e := range entries {
			if after = e.Seq; after >= before || !visit(e) {
				return nil
			}
		}
	}
	return nil
}
