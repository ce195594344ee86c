package admission

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/cluster/backoff"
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
	lightBound    = bound{time.Hour, 4000}        // heavy publishers are refused long before they cause that
)

// PublishersConfig has the dependencies of a node's Publishers. All fields are required.
type PublishersConfig struct {
	Backlog func() Backlog                       // BacklogMeter.Longest
	ClassOf func(...*event.Event) priority.Class // the highest class of some events
	Fanout  func(*event.Event) int               // about how many deliveries an event causes
	Cores   int
}

// Publishers admits new events to the log. Its methods may be called concurrently.
type Publishers struct {
	Window  *Window // its unit is an event on one channel
	cfg     PublishersConfig
	scales  scales
	refused atomic.Uint64
}

// NewPublishers returns a node's Publishers.
func NewPublishers(cfg PublishersConfig) *Publishers {
	return &Publishers{Window: newWindow(100*time.Millisecond, 128), cfg: cfg, scales: scales{lightWork: cfg.Cores * lightWorkPerCore}}
}

// publication is one request to append events.
type publication struct {
	events     []*event.Event
	work       []int // of each event; see scales.mark
	size       int   // in the window
	refuseLate bool  // it is an edit, or no mapping uses it
}

// Admit waits until events may be appended. It marks them as bulk work if ctx is for that, and otherwise marks the heavy ones.
//
// The caller must call done afterwards. Admit fails with an *event.OverloadError or the context's error.
func (p *Publishers) Admit(ctx context.Context, events []*event.Event) (done func(), err error) {
	pub := publication{events: events, size: len(events), refuseLate: true}
	for _, ev := range events {
		deliveries := p.cfg.Fanout(ev)
		pub.work = append(pub.work, max(deliveries, 1))
		pub.refuseLate = pub.refuseLate && deliveries == 0
	}
	return p.admit(ctx, pub)
}

// AdmitEdit is like Admit, for the events of an edit, each of which is appended on the given number of channels.
func (p *Publishers) AdmitEdit(ctx context.Context, events []*event.Event, channels int) (done func(), err error) {
	return p.admit(ctx, publication{events: events, work: slices.Repeat([]int{channels}, len(events)), size: len(events) * channels, refuseLate: true})
}

func (p *Publishers) admit(ctx context.Context, pub publication) (done func(), err error) {
	if priority.FromContext(ctx) == priority.Bulk {
		for _, ev := range pub.events {
			ev.Bulk = true
		}
	} else {
		p.scales.mark(pub.events, pub.work, time.Now())
	}
	b := p.cfg.Backlog()
	if b.Remaining < behindAfter {
		if t := p.Window.TryEnter(pub.size); t != nil {
			return t.Done, nil
		}
	}
	rank, limit := p.rank(pub)
	if limit.exceeded(b, p.Window.State(), p.Window.ahead(rank)) {
		return nil, p.refuse(b)
	}
	if rank.Class() == priority.Bulk && b.Remaining >= behindAfter {
		backoff.Sleep(ctx, bulkPause)
	}

	waiting, cancel := context.WithTimeout(ctx, longestWait)
	defer cancel()
	t := p.Window.Enter(Request{Rank: rank, Size: pub.size})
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

// rank returns the rank in which a publication waits, and its bound.
func (p *Publishers) rank(pub publication) (turns.Rank, bound) {
	class, limit := p.classify(pub)
	heavy := slices.ContainsFunc(pub.events, func(ev *event.Event) bool { return ev.Heavy || ev.Bulk })
	if !heavy {
		limit = lightBound
	}
	return turns.RankOf(class, heavy), limit
}

// classify returns a publication's class, and the bound that applies if it is heavy.
func (p *Publishers) classify(pub publication) (priority.Class, bound) {
	source := pub.events[0].Source
	if strings.HasPrefix(source, event.WebhookSource) || source == event.SystemSource { // the latter includes the alert about the backlog
		return priority.Urgent, webhookBound
	}
	class := p.cfg.ClassOf(pub.events...)
	if class == priority.Normal && !pub.refuseLate {
		return class, ordinaryBound
	}
	return class, urgentBound // bulk work is slowed instead, so that an import does not fail halfway
}

// exceeded reports whether a request is refused. ahead is the number of waiting requests that it would not pass.
func (l bound) exceeded(b Backlog, line State, ahead int) bool {
	longBacklog := b.Lag > trustAfter && b.Remaining > l.backlog
	longLine := ahead >= l.waiting && line.Wait > shortWait
	return longBacklog || longLine || ahead >= stream.MaxWaiting
}

// refuse counts a refusal. Its error also wraps journal.ErrUnavailable, which all callers treat as temporary.
func (p *Publishers) refuse(b Backlog) error {
	p.refused.Add(1)
	overload := &event.OverloadError{Backlog: b.Remaining, RetryAfter: retryAfter + rand.N(retryAfter)}
	return fmt.Errorf("%w: %w", stream.ErrUnavailable, overload)
}
