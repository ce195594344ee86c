package plan

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/quota"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
)

// After a few messages in a row from one author, the next ones to the same person are held, and become a digest with
// their net result. The messages of other authors pass them.

// Pacer decides how long an author's message must wait. *quota.Accounts implements it.
type Pacer interface {
	Pace(ctx context.Context, d *event.Delivery, urgent bool) (until time.Time, err error)
}

// Batcher holds a message so that it can be combined with the next ones. *reminders.Dispatcher implements it.
type Batcher interface {
	Batch(ctx context.Context, entry *registry.Entry, d *event.Delivery, about *event.WeddingSummary, first time.Duration)
}

// paceable is a message to a person that may have to wait.
type paceable struct {
	match    registry.Match
	delivery *event.Delivery
}

// attribute sets the author of a delivery, and notes whether it is subject to pacing.
func (p *Plan) attribute(match registry.Match, d *event.Delivery) {
	d.Author = quota.AuthorOf(p.planner.Registry, p.Event)
	combine := p.Event.Intent != nil && p.Event.Intent.Combine
	if d.Author == "" && !combine {
		return
	}
	if in := &match.Entry.Integration; in.Limits.Unpaced || !adapter.ReachOf(in.Category).Personal() {
		return
	}
	conn, _ := match.Entry.Connection() // a misconfigured integration has no digests
	if _, ok := conn.(adapter.Digester); ok {
		p.paceable = append(p.paceable, paceable{match, d})
	}
}

// NeedsPacing reports whether any message may have to wait.
func (p *Plan) NeedsPacing() bool { return len(p.paceable) > 0 }

// Pace holds the messages that follow too many others. If the log fails, they are sent as usual.
func (p *Plan) Pace(ctx context.Context) error {
	for _, m := range p.paceable {
		d, now := m.delivery, p.planner.Now()
		if len(d.Digest) > 0 { // its mapping asks for a digest
			continue
		}
		if d.Author == "" { // one of many changes, as in an import
			wait := quota.LongBatchWait
			if p.Event.Intent.Together {
				wait = quota.ShortBatchWait
			}
			p.planner.Batcher.Batch(ctx, m.match.Entry, d, p.planner.Weddings.Describe(ctx, m.match, p.Event).Current, wait)
			d.Unencoded = d.Unencoded || d.Paced
			continue
		}
		until, err := p.planner.Pacer.Pace(ctx, d, p.urgent(ctx, m, now))
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			p.planner.Log.Warn().Err(err).Str("event_id", d.EventID).Msg("cannot check the pace of an author's messages; sending the event anyway")
			return nil
		}
		if until.IsZero() {
			continue
		}
		if afterQuiet := d.NotBefore.Add(time.Second); !d.NotBefore.IsZero() && !until.After(afterQuiet) {
			until = afterQuiet // after the messages that the same quiet hours hold
		}
		d.Paced = true
		d.NotBefore = until
		d.Digest = []uint64{d.EventSeq}
		d.Window = event.Duration(max(until.Sub(now), 0))
		d.Unencoded = true // the wedding may change while it waits
		p.planner.Paced.Inc()
	}
	return nil
}

// urgent reports whether the longest wait would hold a message until shortly before its wedding.
func (p *Plan) urgent(ctx context.Context, m paceable, now time.Time) bool {
	if m.delivery.Critical && !m.match.Critical(p.Event.Type) { // the wedding has found it urgent
		return true
	}
	current := p.planner.Weddings.Describe(ctx, m.match, p.Event).Current
	return current != nil && wedding.Urgent(current, now.Add(wedding.LongestPaceWait), now)
}
