package actors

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

// paceable is a message to a person that may have to wait.
type paceable struct {
	match    registry.Match
	delivery *event.Delivery
}

// attribute sets the author of a delivery, and notes whether it is subject to pacing.
func (p *plan) attribute(match registry.Match, d *event.Delivery) {
	reg, in := p.sys.cfg.Registry, &match.Entry.Integration
	combine := p.Event.Intent != nil && p.Event.Intent.Combine
	if d.Author = quota.AuthorOf(reg, p.Event); d.Author == "" && !combine || in.Limits.Unpaced || !adapter.ReachOf(in.Category).Personal() {
		return
	}
	conn, _ := match.Entry.Connection() // a misconfigured integration has no digests
	if _, ok := conn.(adapter.Digester); ok {
		p.paceable = append(p.paceable, paceable{match, d})
	}
}

// pace holds the messages that follow too many others. If the log fails, they are sent as usual.
func (p *plan) pace(ctx context.Context) error {
	for _, m := range p.paceable {
		d, now := m.delivery, p.sys.cfg.Now()
		if len(d.Digest) > 0 { // its mapping asks for a digest
			continue
		}
		if d.Author == "" { // one of many changes, as in an import
			wait := quota.LongBatchWait
			if p.Event.Intent.Together {
				wait = quota.ShortBatchWait
			}
			p.sys.reminders.Batch(ctx, m.match.Entry, d, p.sys.weddings.Describe(ctx, m.match, p.Event).Current, wait)
			d.Unencoded = d.Unencoded || d.Paced
			continue
		}
		until, err := p.sys.accounts.Pace(ctx, d, p.urgent(ctx, m, now))
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			p.sys.log.Warn().Err(err).Str("event_id", d.EventID).Msg("cannot check the pace of an author's messages; sending the event anyway")
			return nil
		}
		if until.IsZero() {
			continue
		}
		if !d.NotBefore.IsZero() {
			until = later(until, d.NotBefore.Add(time.Second)) // after the messages that the same quiet hours hold
		}
		d.Paced, d.NotBefore, d.Digest, d.Window = true, until, []uint64{d.EventSeq}, event.Duration(max(until.Sub(now), 0))
		d.Unencoded = true // the wedding may change while it waits
		p.sys.metrics.paced.Inc()
	}
	return nil
}

// urgent reports whether the longest wait would hold a message until shortly before its wedding.
func (p *plan) urgent(ctx context.Context, m paceable, now time.Time) bool {
	if m.delivery.Critical && !m.match.Critical(p.Event.Type) { // the wedding has found it urgent
		return true
	}
	current := p.sys.weddings.Describe(ctx, m.match, p.Event).Current
	return current != nil && wedding.Urgent(current, now.Add(wedding.LongestPaceWait), now)
}
