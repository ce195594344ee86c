package ingest

import (
	"context"
	"errors"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/problem"
)

// Guard decides what events may do to a wedding. Implementations must be safe for concurrent use.
type Guard interface {
	// Mark notes in an event what it may change. viewer is the author of a client's events, and otherwise nil.
	Mark(ev *event.Event, viewer map[string]string)
	// Check may amend the marked copies of an event that are about to be appended. It returns a warning for the sender or, if the
	// event is refusable, an *event.RefusalError. batch has the events that will be appended just before it.
	Check(ctx context.Context, copies, batch []*event.Event, refusable bool) (warning string, err error)
}

// marked returns the event for one channel, as it is appended.
func (in *Ingest) marked(a *accepted, channel string) *event.Event {
	ev := a.on(channel)
	if in.cfg.Guard == nil {
		return ev
	}
	var viewer map[string]string
	if a.author != nil && strings.HasPrefix(ev.Source, "client:") {
		viewer = a.author.Author(channel, nil)
	}
	in.cfg.Guard.Mark(ev, viewer)
	return ev
}

// guard lets the Guard check the copies of a draft.
func (in *Ingest) guard(ctx context.Context, d *Draft, copies, batch []*event.Event) (warning string, _ *Reject) {
	if in.cfg.Guard == nil {
		return "", nil
	}
	submitted := *copies[0]
	warning, err := in.cfg.Guard.Check(ctx, copies, batch, !d.Unattended)
	for _, ev := range copies {
		ev.KeepSubmission(&submitted)
	}
	refusal, refused := errors.AsType[*event.RefusalError](err)
	switch {
	case !refused:
		return warning, nil
	case refusal.Forbidden:
		return "", reject(problem.UpdateForbidden, "%v", refusal)
	}
	return "", reject(problem.FieldInvalid, "%v", refusal)
}
