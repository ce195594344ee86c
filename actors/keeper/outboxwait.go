package keeper

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
)

// The time that a change has spent in the product's outbox is latency. Its events carry that time themselves. For the updates,
// introductions and removals that follow, the Keeper remembers it briefly, and only in memory.

const (
	// negligibleWait is the longest wait that is not passed to a Keeper, because a request with options has no binary form.
	negligibleWait = 100 * time.Millisecond
	// causedWithin is how far apart a command and the beginning of the news that it causes can be.
	causedWithin = 3 * time.Second
)

type (
	waitedKey struct{}
	outboxKey struct{}
)

// FromOutbox returns a context whose commands come from the outbox.
func FromOutbox(ctx context.Context) context.Context {
	return context.WithValue(ctx, outboxKey{}, true)
}

func isFromOutbox(ctx context.Context) bool { return ctx.Value(outboxKey{}) != nil }

// WithOutboxWait returns a context whose commands have waited in an outbox for some time.
func WithOutboxWait(ctx context.Context, waited event.Duration) context.Context {
	if waited <= event.Duration(negligibleWait) {
		return ctx
	}
	return context.WithValue(ctx, waitedKey{}, waited)
}

// OutboxWaitOf returns the time that [WithOutboxWait] has set, or 0.
func OutboxWaitOf(ctx context.Context) event.Duration {
	waited, _ := ctx.Value(waitedKey{}).(event.Duration)
	return waited
}

// outboxWait describes a wedding's last command that has waited in the outbox.
type outboxWait struct {
	ended  time.Time
	length time.Duration
}

// addTo adds the wait to the latency of the updates that it has delayed, among the notices after a number.
func (o outboxWait) addTo(w *wedding.Wedding, after uint64) {
	if w == nil || o.length == 0 {
		return
	}
	for i, n := range w.Notices {
		isNew := n.Number > after && n.Kind == messaging.NoticeUpdate
		if isNew && n.News != nil && n.News.Since.Sub(o.ended).Abs() <= causedWithin {
			w.Notices[i].News = &event.News{Since: n.News.Since.Add(-o.length), Causes: n.News.Causes}
		}
	}
}
