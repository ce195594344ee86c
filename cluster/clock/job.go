package clock

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"
)

// Job is a background loop. It counts as work in progress from NewJob until End, except while it waits. Only one goroutine
// may use it.
type Job struct {
	// Due returns the earliest time at which a poll would find something to do, or the zero time if there is none. A manual
	// clock stops at that time and ends the wait. The real clock just polls. Due is optional, and is called only while the
	// job waits.
	Due func() time.Time

	clock  *Clock
	name   string
	poll   Timer         // nil if no poll is pending
	polled chan struct{} // closed by poll

	mu      sync.Mutex
	endWork func()
	signals []<-chan struct{} // nil unless the job waits on a manual clock
	woken   chan (<-chan struct{})
}

// NewJob returns a job that is busy.
func (c *Clock) NewJob(name string) *Job {
	j := &Job{clock: c, name: name, endWork: c.Begin(name), woken: make(chan (<-chan struct{}), 1)}
	if c != nil {
		add(c, &c.jobs, j)
	}
	return j
}

// End must be called when the loop returns.
func (j *Job) End() {
	j.stopPoll()
	if j.clock != nil {
		remove(j.clock, &j.clock.jobs, j)
	}
	j.endWork()
}

// Running returns an error unless a manual clock has a job of each name. A [Check] uses it to wait for jobs that are
// starting, or moving to another node.
func (c *Clock) Running(names ...string) error {
	jobs := snapshot(c, &c.jobs)
	for _, name := range names {
		if !slices.ContainsFunc(jobs, func(j *Job) bool { return j.name == name }) {
			return fmt.Errorf("the job %q is not running", name)
		}
	}
	return nil
}

// Poll waits until the next periodic check, and reports whether ctx is still active.
func (j *Job) Poll(ctx context.Context, interval time.Duration) bool {
	_, active := j.Wait(ctx, interval)
	return active
}

// Wait is like Poll, but also ends when it receives from one of the signals, and then returns that one. The next call
// continues the same interval, so signals do not put the check off.
func (j *Job) Wait(ctx context.Context, interval time.Duration, signals ...<-chan struct{}) (received <-chan struct{}, active bool) {
	if j.poll == nil {
		polled := make(chan struct{})
		j.polled = polled
		j.poll = j.clock.Poll(interval, func() { close(polled) })
	}
	received, active = j.Await(ctx, append(slices.Clip(signals), j.polled)...)
	if received == nil || received == j.polled {
		j.stopPoll()
		return nil, active
	}
	return received, active
}

// Await is like Wait, for a job without a periodic check. It needs at least one signal.
func (j *Job) Await(ctx context.Context, signals ...<-chan struct{}) (received <-chan struct{}, active bool) {
	if j.clock == nil {
		received = receiveAny(append(slices.Clip(signals), ctx.Done()))
	} else {
		received = j.park(ctx, signals)
	}
	return received, ctx.Err() == nil
}

func (j *Job) stopPoll() {
	if j.poll != nil {
		j.poll.Stop()
		j.poll = nil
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

// park leaves it to Settle to receive from the signals. If the job did so itself, there would be a moment in which the
// signal is gone and the job is not busy yet.
func (j *Job) park(ctx context.Context, signals []<-chan struct{}) <-chan struct{} {
	j.mu.Lock()
	j.signals = signals
	j.endWork()
	j.mu.Unlock()
	select {
	case received := <-j.woken:
		return received
	case <-ctx.Done():
		j.wake()
		return <-j.woken
	}
}

// wake ends the job's wait, if it is waiting.
func (j *Job) wake() {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.signals != nil {
		j.resume(nil)
	}
}

// wakeIfSignaled ends the job's wait if one of its signals is ready, and reports whether it did.
func (j *Job) wakeIfSignaled() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, s := range j.signals {
		select {
		case <-s:
			j.resume(s)
			return true
		default:
		}
	}
	return false
}

// resume makes a waiting job busy. The caller must hold mu.
func (j *Job) resume(received <-chan struct{}) {
	j.signals = nil
	j.endWork = j.clock.Begin(j.name)
	j.woken <- received
}

// dueBy returns when a waiting job is due, and whether that is no later than limit.
func (j *Job) dueBy(limit time.Time) (time.Time, bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.signals == nil || j.Due == nil {
		return time.Time{}, false
	}
	at := j.Due()
	return at, !at.IsZero() && !at.After(limit)
}
