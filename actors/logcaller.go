package actors

import (
	"context"
	"errors"
	"net/http"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/cluster/journal"
)

// LogCaller handles calls that publish an event, by appending the event to the log. It passes all other calls to
// Next. A System wraps its Caller in a LogCaller.
type LogCaller struct {
	Log  *journal.Journal
	Next Caller
}

// Do reports the result of an append as an HTTP status: 201 if the event was appended, 200 if it was a duplicate,
// 413 if it is too large, and 507 if the log is full. Answer.Err is set if the log did not respond. The event may
// still have been stored, but a retry within ten minutes is deduplicated.
func (c LogCaller) Do(ctx context.Context, call *event.Call) *event.Answer {
	if call.Event == nil {
		return c.Next.Do(ctx, call)
	}
	events := []*event.Event{call.Event}
	if len(call.Channels) > 0 {
		events = collect.Map(call.Channels, func(channel string) *event.Event {
			ev := *call.Event
			ev.Channel = channel
			return &ev
		})
	}
	done, err := c.Log.AppendAll(ctx, events)
	switch {
	case err == nil && done[0].Duplicate:
		return &event.Answer{Status: http.StatusOK}
	case err == nil:
		return &event.Answer{Status: http.StatusCreated}
	case errors.Is(err, journal.ErrTooLarge):
		return &event.Answer{Status: http.StatusRequestEntityTooLarge, Body: []byte(err.Error())}
	case errors.Is(err, journal.ErrFull):
		return &event.Answer{Status: http.StatusInsufficientStorage, Body: []byte(err.Error())}
	}
	return &event.Answer{Err: err}
}
