package core

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
)

// The inputs that report the outcome of a task in the state Sending.
type (
	// Postpone returns a task to the head of its lane, which pauses until the given time. Set Failed after an attempt,
	// so that the time and Task.Retry are saved.
	Postpone struct {
		Task   *Task
		Until  time.Time
		Failed bool
	}
	// Finish gives a task its result. It also applies to a task in the state Ending, once its dead letter is stored.
	// If Unsaved is set, the task's lane continues, but the task keeps its durable source until a Saved follows.
	Finish struct {
		Task    *Task
		Result  Result
		Unsaved bool
	}
	// Saved reports that a finished task's wedding has stored the result.
	Saved struct{ Task *Task }
	// Reject reports that a task failed permanently. Its lane waits for the Finish that follows.
	Reject struct{ Task *Task }
)

// The inputs that change when the whole integration is retried.
type (
	// Throttle prevents all attempts before the given time.
	Throttle struct{ Until time.Time }
	// RetryNow ends all pauses.
	RetryNow struct{}
	// Forgive gives back the attempts that the tasks have spent, because the vendor turned out to be down.
	Forgive struct{}
	// Restore passes on the retry state that a previous Inbox saved. It must precede the first Synced, unless
	// that begins a standby. It then ends the standby.
	Restore struct{ Retries Retries }
)

// enter adds a task to its lane.
func (in *Inbox) enter(t *Task) {
	if len(in.restored) > 0 {
		key := retryKey(t.Delivery)
		t.Retry = in.restored[key]
		delete(in.restored, key)
		in.noteRefusal(t)
	}
	t.state = Waiting
	in.bytes += t.size
	in.push(t)
	if t.Delivery.Critical {
		in.overtake(t.lane)
	}
	in.hurry(t.lane)
}

func (in *Inbox) push(t *Task) {
	if t.rank.Heavy() {
		in.lanes.PushHeavy(t.lane, t, t.rank.Class())
	} else {
		in.lanes.PushAs(t.lane, t, t.rank.Class())
	}
}

// hurry ends the wait after a late failure if a new delivery is behind it. Such a wait can last a day, and the vendor may
// well accept the new delivery.
func (in *Inbox) hurry(lane string) {
	var head *Task
	for t := range in.lanes.Lane(lane) {
		nothingToHurry := t.state != Waiting || !t.AwaitsResend() || !t.Retry.At.After(in.now)
		switch {
		case head == nil && nothingToHurry:
			return
		case head == nil:
			head = t
		case t.Delivery.Failed == nil:
			head.Retry.At, in.retriesUnsaved = in.now, true
			in.lanes.Pause(lane, time.Time{})
			return
		}
	}
}

// Outdated reports whether a task awaits its resend, and a later task in its lane has newer statements of all its facts.
func (in *Inbox) Outdated(t *Task) bool {
	old := t.Delivery.Contents
	if !t.AwaitsResend() || len(old) != 1 {
		return false
	}
	if old[0].Keep || len(old[0].Facts) == 0 {
		return false
	}
	for other := range in.lanes.Lane(t.lane) {
		if slices.ContainsFunc(other.Delivery.Contents, func(c event.Content) bool { return restates(c, old[0]) }) {
			return true
		}
	}
	return false
}

// restates reports whether c has a later statement of every fact in old.
func restates(c, old event.Content) bool {
	for _, f := range old.Facts {
		if !slices.ContainsFunc(c.Facts, func(own event.Fact) bool { return own.Name == f.Name && own.Stamp.After(f.Stamp) }) {
			return false
		}
	}
	return c.Wedding == old.Wedding
}

// overtake moves the first critical delivery of a lane to the front if the lane's head is in quiet hours.
func (in *Inbox) overtake(lane string) {
	in.lanes.Overtake(lane, func(head, t **Task) bool {
		return (*t).Delivery.Critical && !in.cfg.Quiet((*head).Delivery, in.now).IsZero()
	})
}

// Wake returns the earliest time at which Next may return a task, or false if no lane is ready or paused.
func (in *Inbox) Wake(now time.Time) (time.Time, bool) {
	at, ok := in.lanes.Wake(now)
	return times.Later(at, in.throttled), ok
}

// Next returns the next task to send, in the state Sending, or nil if none is due. It finishes the duplicates that
// it meets, so a Step must follow.
func (in *Inbox) Next(now time.Time) *Task {
	in.now = now
	for !in.throttled.After(now) {
		_, head, ok := in.lanes.Next(now)
		if !ok {
			break
		}
		t := in.choose(*head)
		if in.history.covers(t) {
			in.finished = append(in.finished, t)
			in.finish(t, Result{})
			continue
		}
		if until := in.dueAt(t); until.After(now) {
			in.lanes.Pause(t.lane, until)
			in.overtake(t.lane)
			continue
		}
		if in.history.goesBack(t) && !in.rewind(t) {
			in.lanes.Pause(t.lane, now.Add(rewindPause))
			in.rewinding = append(in.rewinding, t.lane)
			continue
		}
		t.state = Sending
		return t
	}
	return nil
}

// rewindPause is the longest that a lane waits before it checks again whether it may go back. A Synced ends the wait.
const rewindPause = time.Second

// resumeRewinding ends the pauses of the lanes that are waiting to go back.
func (in *Inbox) resumeRewinding() {
	for _, lane := range in.rewinding {
		if !in.lanes.PausedUntil(lane).IsZero() {
			in.lanes.Pause(lane, time.Time{})
		}
	}
	in.rewinding = nil
}

// rewind lets a lane go back to an older event, and reports whether it did. It first waits until the tasks that the lane
// has ended are removed for good. After a crash they would be sent next, and the repeat would skip the events between.
func (in *Inbox) rewind(t *Task) bool {
	switch {
	case slices.ContainsFunc(in.finished, func(ended *Task) bool { return ended.lane == t.lane }):
		t.barrier = 0
	case t.barrier == 0:
		in.looks.wanted++
		t.barrier = in.looks.wanted
	case t.barrier <= in.looks.done:
		t.barrier = 0
		in.history.rewind(t)
		return true
	}
	return false
}

// Expire removes tasks from the front of each lane for as long as gone returns true. It returns those that need a
// Finish, in the state Ending. A Step must follow.
func (in *Inbox) Expire(gone func(*Task) bool) (ending []*Task) {
	for _, t := range in.lanes.Expire(func(t **Task) bool { return gone(*t) }) {
		t.expired = true
		if in.history.covers(t) {
			in.finished = append(in.finished, t)
			in.finish(t, Result{})
			continue
		}
		in.end(t)
		ending = append(ending, t)
	}
	return ending
}

// Abandon removes one task from its lane, and reports whether that needs a Finish, in the state Ending. It does nothing during an attempt
// of the task, or if the task would be acknowledged out of turn. A Step must follow.
func (in *Inbox) Abandon(t *Task) bool {
	if t.state != Waiting {
		return false
	}
	if !t.volatile && in.lanes.Remove(t.lane, func(other **Task) bool { return *other == t }) {
		t.expired = true
		t.state = Ending
		in.finished = append(in.finished, t) // not to the history, where the tasks before it would count as duplicates
		return true
	}
	return len(in.Expire(func(head *Task) bool { return head == t })) > 0
}

func (m Postpone) apply(in *Inbox) {
	t := m.Task
	t.state = Waiting
	in.lanes.Pause(t.lane, m.Until)
	if m.Failed {
		t.Retry.At, in.retriesUnsaved = times.Later(m.Until, in.now), true
		in.noteRefusal(t)
		in.failTrial(t)
	}
	in.hurry(t.lane)
}

func (m Reject) apply(in *Inbox) {
	in.decline(m.Task)
	in.end(m.Task)
}

func (m Finish) apply(in *Inbox) {
	in.decline(m.Task)
	if m.Task.state != Ending {
		in.end(m.Task)
	}
	m.Task.unsaved = m.Unsaved
	in.finish(m.Task, m.Result)
}

func (m Saved) apply(in *Inbox) { m.Task.unsaved, in.releasable = false, true }

// end fixes a task's place in the order of release.
func (in *Inbox) end(t *Task) {
	t.state = Ending
	if !t.OnTrial() { // otherwise the tasks before it would count as duplicates
		in.history.add(t)
	}
	in.finished = append(in.finished, t)
}

// finish lets the task's lane continue. A duplicate has no result.
func (in *Inbox) finish(t *Task, r Result) {
	t.state, t.result = Finished, r
	in.sweeps.finished++
	in.bytes -= t.size
	in.uncount(t)
	in.releasable = in.releasable || !t.unsaved
	in.retriesUnsaved = in.retriesUnsaved || !t.Retry.At.IsZero()
	if t.OnTrial() {
		in.withdraw(t)
	} else if !t.expired {
		in.lanes.Done(t.lane)
	}
}

func (m Throttle) apply(in *Inbox) {
	if m.Until.After(in.throttled) {
		in.throttled, in.retriesUnsaved = m.Until, true
	}
}

func (RetryNow) apply(in *Inbox) {
	in.throttled = time.Time{}
	in.lanes.Release()
	in.changeRetries(func(r *Retry) {
		if r.At.After(in.now) {
			r.At = in.now
		}
	})
}

func (Forgive) apply(in *Inbox) { in.changeRetries(func(r *Retry) { r.Spent = 0 }) }

func (in *Inbox) changeRetries(change func(*Retry)) {
	for t := range in.Tasks() {
		change(&t.Retry)
	}
	for key, r := range in.restored {
		change(&r)
		in.restored[key] = r
	}
	in.retriesUnsaved = !in.standby
}

func (m Restore) apply(in *Inbox) {
	r := m.Retries.rebased(times.Later(m.Retries.Saved, in.now), in.now) // a clock that was ahead must not lengthen the waits
	in.throttled, in.restored = r.Throttled, r.Deliveries
	if in.standby {
		in.standby = false
		in.queue.durable = false // the previous Inbox has removed entries
	}
}

// forgetRetryAfter is how long the retry state of a delivery that never reappears is passed on.
const forgetRetryAfter = 72 * time.Hour

// retries returns the state to save.
func (in *Inbox) retries() *Retries {
	r := &Retries{Deliveries: map[string]Retry{}}
	if in.throttled.After(in.now) {
		r.Throttled = in.throttled
	}
	for key, retry := range in.restored {
		if in.now.Sub(retry.At) < forgetRetryAfter {
			r.Deliveries[key] = retry
		}
	}
	for t := range in.Tasks() {
		if !t.Retry.At.IsZero() {
			r.Deliveries[retryKey(t.Delivery)] = t.Retry
		}
	}
	return r.rebased(in.now, in.now) // the wall clock may have been set since the waits began
}
