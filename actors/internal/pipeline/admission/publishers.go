package admission

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/base/waits"
	"github.com/wedsync/wedsync/actors/priority"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	// trustAfter is the lag from which Backlog.Remaining is reliable enough to refuse events. It is longer than a takeover.
	trustAfter = 10 * time.Second
	// longestWait is how long a publisher waits for its turn. It is longer than an election in the log.
	longestWait = 10 * time.Second
	// shortWait is the expected wait up to which a publisher joins the line.
	shortWait = 3 * time.Second
	// bulkPause delays each request of bulk work while there is a backlog.
	bulkPause = time.Second
	// retryAfter is the least that a refused publisher is asked to wait. A random delay of up to as much spreads the retries.
	retryAfter = 3 * time.Second
)

// bound says when a kind of publisher is refused.
type bound struct {
	backlog time.Duration // see Backlog.Remaining
	waiting int           // the requests that wait ahead on this node, if the line needs more than shortWait
}

var (
	ordinaryBound = bound{time.Minute, 300}
	urgentBound   = bound{5 * time.Minute, 1000}
	webhookBound  = bound{15 * time.Minute, 4000} // some vendors never repeat a webhook
)

// Publishers admits new events to the log. Its methods may be called concurrently.
type Publishers struct {
	Window  *Window // its unit is an event on one channel
	backlog func() Backlog
	classOf func(...*event.Event) priority.Class
	refused atomic.Uint64
}

// NewPublishers returns a node's Publishers. backlog is [Monitor.Longest], and classOf returns the highest class of some events.
func NewPublishers(backlog func() Backlog, classOf func(...*event.Event) priority.Class) *Publishers {
	return &Publishers{Window: newWindow(100*time.Millisecond, 128), backlog: backlog, classOf: classOf}
}

// Admit waits until events may be appended, each on the given number of channels. It marks them if ctx is for bulk work.
//
// The caller must call done afterwards. Admit fails with an *event.OverloadError or the context's error.
func (p *Publishers) Admit(ctx context.Context, events []*event.Event, channels int) (done func(), err error) {
	if priority.FromContext(ctx) == priority.Bulk {
		for _, ev := range events {
			ev.Bulk = true
		}
	}
	size, b := len(events)*channels, p.backlog()
	if b.Remaining < behindAfter {
		if t := p.Window.TryEnter(size); t != nil {
			return t.Done, nil
		}
	}
	class, limit := p.rank(events)
	if limit.exceeded(b, p.Window.State(), p.Window.waitingFrom(class)) {
		return nil, p.refuse(b)
	}
	if class == priority.Bulk && b.Remaining >= behindAfter {
		waits.Pause(ctx, bulkPause)
	}

	waiting, cancel := context.WithTimeout(ctx, longestWait)
	defer cancel()
	t := p.Window.Enter(Request{Class: class, Size: size})
	switch err := t.Wait(waiting); {
	case err != nil && ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil:
		return nil, p.refuse(b)
	case b.Remaining >= behindAfter:
		return t.Cancel, nil // events that only join a backlog must not widen the window
	}
	return t.Done, nil
}

// rank returns the class in which a request waits, and its bound.
func (p *Publishers) rank(events []*event.Event) (priority.Class, bound) {
	source := events[0].Source
	if strings.HasPrefix(source, event.WebhookSource) || source == event.SystemSource { // the latter includes the alert about the backlog
		return priority.Urgent, webhookBound
	}
	class := p.classOf(events...)
	if class == priority.Normal {
		return class, ordinaryBound
	}
	return class, urgentBound // bulk work is slowed instead, so that an import does not fail halfway
}

// exceeded reports whether a request is refused. ahead is the number of waiting requests that it would not pass.
func (l bound) exceeded(b Backlog, line State, ahead int) bool {
	longBacklog := b.Lag > trustAfter && b.Remaining > l.backlog
	longLine := ahead >= l.waiting && line.Wait > shortWait
	return longBacklog || longLine || line.Waiting >= stream.MaxWaiting
}

// refuse counts a refusal. Its error also wraps journal.ErrUnavailable, which all callers treat as temporary.
func (p *Publishers) refuse(b Backlog) error {
	p.refused.Add(1)
	overload := &event.OverloadError{Backlog: b.Remaining, RetryAfter: retryAfter + rand.N(retryAfter)}
	return fmt.Errorf("%w: %w", journal.ErrUnavailable, overload)
}
