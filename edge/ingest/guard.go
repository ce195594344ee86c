package ingest

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
)

// Guard limits which events change a wedding. sender is the draft's Author, and may be nil. Implementations must be safe for
// concurrent use.
type Guard interface {
	// Mark notes in an event what it may change. It has no other effect.
	Mark(ev *event.Event, sender any)
	// Warn returns a warning for the sender of a marked event that is about to be appended, or "".
	Warn(ctx context.Context, ev *event.Event, sender any) string
}

// marked returns the event for one channel, as it is appended.
func (in *Ingest) marked(a *accepted, channel string) *event.Event {
	ev := a.on(channel)
	if in.cfg.Guard != nil {
		in.cfg.Guard.Mark(ev, a.author)
	}
	return ev
}

func (in *Ingest) warning(ctx context.Context, a *accepted, ev *event.Event) string {
	if in.cfg.Guard == nil {
		return ""
	}
	return in.cfg.Guard.Warn(ctx, ev, a.author)
}
