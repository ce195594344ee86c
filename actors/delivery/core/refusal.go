package core

import (
	"fmt"
	"slices"
	"time"
)

// Refusal describes the attempts that a vendor has refused without blaming the account or the address.
type Refusal struct {
	Times     int    `json:"times"`
	Reason    string `json:"reason"`              // the vendor's last error code
	Permanent bool   `json:"permanent,omitempty"` // the vendor has not asked for a retry
	// Due is the time of the next scheduled retry. An earlier attempt does not count in Times. It is not stored.
	Due time.Time `json:"-"`
}

// StepAside is the input that moves a task for which [Inbox.Behind] is not empty to a lane of its own. The others then
// pass it, so its body must be written again for each attempt. It does nothing until the task is in the queue, because the
// offers of a lane must be acknowledged in order.
type StepAside struct{ Task *Task }

func (m StepAside) apply(in *Inbox) {
	t := m.Task
	if t.volatile {
		in.sweeps.spillTo = max(in.sweeps.spillTo, t.number)
		return
	}
	in.lanes.Expire(func(head **Task) bool { return *head == t })
	in.moveAside(t)
}

// moveAside gives a task that has left its lane a lane of its own.
func (in *Inbox) moveAside(t *Task) {
	in.history.add(t) // a repeat in the old lane is a duplicate
	t.lane = fmt.Sprintf("%s\x00\x00%d", t.lane, t.number)
	in.push(t)
}

// Hurry is the input that brings the next attempt of a waiting task forward to the given time.
type Hurry struct {
	Task *Task
	At   time.Time
}

func (m Hurry) apply(in *Inbox) {
	t := m.Task
	if t.state != Waiting {
		return
	}
	if m.At.Before(t.Retry.At) {
		t.Retry.At, in.retriesUnsaved = m.At, true
	}
	if !in.lanes.PausedUntil(t.lane).IsZero() {
		in.lanes.Pause(t.lane, time.Time{}) // Next pauses it again if necessary
	}
}

// noteRefusal lists a task for Refused, if it has a Refusal.
func (in *Inbox) noteRefusal(t *Task) {
	if t.Retry.Refusal.Times > 0 && !slices.Contains(in.refused, t) {
		in.refused = append(in.refused, t)
	}
}

// Refused returns the pending tasks that have a Refusal. The caller must not modify the result.
func (in *Inbox) Refused() []*Task {
	in.refused = slices.DeleteFunc(in.refused, func(t *Task) bool { return t.state > Sending })
	return in.refused
}

// Behind returns the other tasks in a task's lane, if it is waiting at the head.
func (in *Inbox) Behind(t *Task) []*Task {
	if t.state != Waiting {
		return nil
	}
	var lane []*Task
	for other := range in.lanes.Lane(t.lane) {
		if len(lane) == 0 && other != t {
			return nil
		}
		lane = append(lane, other)
	}
	return lane[1:]
}
