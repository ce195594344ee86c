package weddings

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/queue/admission"
	"github.com/wedsync/wedsync/cluster/stream"
)

// ScreenedLog is the log for events from outside. It applies [wedding.Screener.Screen] before it appends an event, so no
// subscriber, mapping or replay sees a change that its sender may not make.
//
// During overload its methods wait, or fail with an *event.OverloadError.
type ScreenedLog struct {
	s          *keeper.Service
	publishers *admission.Publishers
}

// ScreenedLog returns the log for events from outside.
func (c *Client) ScreenedLog() ScreenedLog { return ScreenedLog{c.s, c.publishers} }

// Append screens an event and appends it to the log. It may change ev.
func (l ScreenedLog) Append(ctx context.Context, ev *event.Event) (stream.Ack, error) {
	done, err := l.publishers.Admit(ctx, []*event.Event{ev})
	if err != nil {
		return stream.Ack{}, err
	}
	defer done()
	proposal := l.screen(ctx, ev)
	appended, err := l.s.Journal.Append(ctx, ev)
	if err == nil && proposal != nil {
		l.propose(ctx, proposal)
	}
	return appended, err
}

// AppendAll screens events and appends them to the log together. It may change the events.
func (l ScreenedLog) AppendAll(ctx context.Context, events []*event.Event) ([]stream.Ack, error) {
	if len(events) == 0 {
		return nil, nil
	}
	done, err := l.publishers.Admit(ctx, events)
	if err != nil {
		return nil, err
	}
	defer done()
	proposals := collect.Map(events, func(ev *event.Event) *event.Event { return l.screen(ctx, ev) })
	appended, err := l.s.Journal.AppendAll(ctx, events)
	for _, proposal := range proposals[:len(appended)] {
		if proposal != nil {
			l.propose(ctx, proposal)
		}
	}
	return appended, err
}

func (l ScreenedLog) screen(ctx context.Context, ev *event.Event) (proposal *event.Event) {
	submitted := *ev
	proposal = l.s.Screener().Screen(ctx, ev)
	ev.KeepSubmission(&submitted)
	return proposal
}

// propose appends the refused part of a published event. A failure is only logged, because the request has had an effect.
func (l ScreenedLog) propose(ctx context.Context, proposal *event.Event) {
	if _, err := l.s.Journal.Append(ctx, proposal); err != nil {
		l.s.Log.Error().Err(err).Str("wedding", proposal.Intent.Wedding).Msg("cannot store a proposal, so the planner will not see it")
	}
}
