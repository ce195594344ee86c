package clock

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"
)

// Loop is the loop of a background job. It counts as work in progress from NewLoop until End, except while it waits. Only one goroutine
// may use it.
type Loop struct {
	// Due returns the earliest time at which a poll would find something to do, or the zero time if there is none. A manual
	// clock stops at that time and ends the wait. The real clock just polls. Due is optional, and is called only while the
	// loop waits.
	Due func() time.Time

	clock  *Clock
	name   string
	poll   Timer         // nil if no poll is pending
	polled chan struct{} // closed by poll

	mu      sync.Mutex
	endWork func()
	signals []<-chan struct{} // nil unless the loop waits on a manual clock
	woken   chan (<-chan struct{})
}

// NewLoop returns a loop that is busy.
func (c *Clock) NewLoop(name string) *Loop {
	l := &Loop{clock: c, name: name, endWork: c.Begin(name), woken: make(chan (<-chan struct{}), 1)}
	if c != nil {
		add(c, &c.loops, l)
	}
	return l
}

// End must be called when the loop returns.
func (l *Loop) End() {
	l.stopPoll()
	if l.clock != nil {
		remove(l.clock, &l.clock.loops, l)
	}
	l.endWork()
}

// Running returns an error unless a manual clock has a loop of each name. A [Check] uses it to wait for loops that are
// starting, or moving to another node.
func (c *Clock) Running(names ...string) error {
	loops := snapshot(c, &c.loops)
	for _, name := range names {
		if !slices.ContainsFunc(loops, func(l *Loop) bool { return l.name == name }) {
			return fmt.Errorf("the loop %q is not running", name)
		}
	}
	return nil
}

// Poll waits until the next periodic check, and reports whether ctx is still active.
func (l *Loop) Poll(ctx context.Context, interval time.Duration) bool {
	_, active := l.Wait(ctx, interval)
	return active
}

// Wait is like Poll, but also ends when it receives from one of the signals, and then returns that one. The next call
// continues the same interval, so signals do not put the check off.
func (l *Loop) Wait(ctx context.Context, interval time.Duration, signals ...<-chan struct{}) (received <-chan struct{}, active bool) {
	if l.poll == nil {
		polled := make(chan struct{})
		l.polled = polled
		l.poll = l.clock.Poll(interval, func() { close(polled) })
	}
	received, active = l.Await(ctx, append(slices.Clip(signals), l.polled)...)
	if received == nil || received == l.polled {
		l.stopPoll()
		return nil, active
	}
	return received, active
}

// Await is like Wait, for a loop without a periodic check. It needs at least one signal.
func (l *Loop) Await(ctx context.Context, signals ...<-chan struct{}) (received <-chan struct{}, active bool) {
	if l.clock == nil {
		received = receiveAny(append(slices.Clip(signals), ctx.Done()))
	} else {
		received = l.park(ctx, signals)
	}
	return received, ctx.Err() == nil
}

func (l *Loop) stopPoll() {
	if l.poll != nil {
		l.poll.Stop()
		l.poll = nil
	}
}

func receiveAny(signals []<-chan struct{}) <-chan struct{} {
	cases := make([]reflect.SelectCase, len(signals))
	for i, s := range signals {
		cases[i] = reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(s)}
	}
	chosen, _, _ := reflect.Select(cases)
	return signals[chosen]
}

// park leaves it to Settle to receive from the signals. If the loop did so itself, there would be a moment in which the
// signal is gone and the loop is not busy yet.
func (l *Loop) park(ctx context.Context, signals []<-chan struct{}) <-chan struct{} {
	l.mu.Lock()
	l.signals = signals
	l.endWork()
	l.mu.Unlock()
	select {
	case received := <-l.woken:
		return received
	case <-ctx.Done():
		l.wake()
		return <-l.woken
	}
}

// wake ends the loop's wait, if it is waiting.
func (l *Loop) wake() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.signals != nil {
		l.resume(nil)
	}
}

// wakeIfSignaled ends the loop's wait if one of its signals is ready, and reports whether it did.
func (l *Loop) wakeIfSignaled() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.signals {
		select {
		case <-s:
			l.resume(s)
			return true
		default:
		}
	}
	return false
}

// resume makes a waiting loop busy. The caller must hold mu.
func (l *Loop) resume(received <-chan struct{}) {
	l.signals = nil
	l.endWork = l.clock.Begin(l.name)
	l.woken <- received
}

// dueBy returns when a waiting loop is due, and whether that is no later than limit.
func (l *Loop) dueBy(limit time.Time) (time.Time, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.signals == nil || l.Due == nil {
		return time.Time{}, false
	}
	at := l.Due()
	return at, !at.IsZero() && !at.After(limit)
}
