package core

import (
	"time"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event"
)

// State is a stage in the life of a delivery. The package documentation has the diagram.
type State uint8

// The states of a delivery.
const (
	Offered  State = iota // in the Offers, until the Inbox acknowledges it
	Received              // in the Inbox, which has yet to put it into its lane or store it
	Stored                // only in the log: in the queue, or scheduled for later
	Waiting               // in its lane
	Sending               // at the head of its lane, with an attempt in progress
	Ending                // failed permanently; its dead letter is being stored
	Finished              // has a result, which is not in the log yet
	Released              // recorded; its source is acknowledged or removed
)

// Task is a delivery in an Inbox. Only the Inbox's actor may use it.
type Task struct {
	Delivery *event.Delivery
	Retry    Retry

	// The Inbox does not use these fields.
	Attempts  []event.Attempt       // the latest attempts, for the dead letter
	Replaced  string                // the reason for which the vendor has asked for another body, if it has
	Written   []byte                // the body of the last attempt, if each attempt writes its own
	Carrier   *event.DeliveryRecord // the delivered message that has included this delivery, if any
	Pausing   bool                  // the vendor's response to this delivery has paused the integration
	Passed    bool                  // it kept failing with a server error, and another delivery has arrived since
	Asking    bool                  // its attempt waits for its wedding
	Unwritten bool                  // its message could not be written at the last try

	state    State
	lane     string
	rank     turns.Rank
	number   uint64 // counts the Inbox's tasks in order of arrival
	size     int
	early    bool // see lookahead.go
	expired  bool // it left its lane before it finished
	unsaved  bool // its wedding has its result only in memory
	result   Result
	position uint64 // of its entry in the queue; 0 if it has none
	barrier  uint64 // the look at the log after which its lane may go back to it
	trial    trial  // see trial.go

	// These fields are set if the task came in an offer.
	session  *session
	offer    uint64          // its number in the session
	look     uint64          // the look at the log that must precede it
	sweeps   int             // since it entered its lane
	stalled  int             // the sweeps that count toward spillAfter
	granted  bool            // it has an unused grant
	volatile bool            // its only durable source is its open event
	release  func(used bool) // see InboxConfig.Reserve
}

// State returns the task's state.
func (t *Task) State() State { return t.state }

// Parked reports whether the task was read from the queue.
func (t *Task) Parked() bool { return t.session == nil }

// AwaitsResend reports whether the task's only attempt so far was the vendor's late report of a failure.
func (t *Task) AwaitsResend() bool { return t.Delivery.Failed != nil && t.Retry.Made == 1 }

// Size returns the approximate size of a delivery in memory, in bytes.
func Size(d *event.Delivery) int {
	size := 1<<10 + len(d.Body)
	if d.Event != nil {
		size += d.Event.Size()
	}
	return size
}

// Result is how a delivery finished.
type Result struct {
	Delivery *event.Delivery
	Record   *event.DeliveryRecord
	Profile  event.ProfileOutcome // the vendor's response to a client profile
}

// Retry is the part of a delivery's history that decides when it is tried again.
type Retry struct {
	Made      int       `json:"made"`                // attempts made
	Spent     int       `json:"spent,omitempty"`     // attempts that count against the retry policy
	Postponed int       `json:"postponed,omitempty"` // times that the vendor asked for a later attempt
	At        time.Time `json:"at"`                  // earliest time of the next attempt
	Refusal   Refusal   `json:"refusal,omitzero"`
}

// Retries is the retry state of an integration, which outlives its actor.
type Retries struct {
	Saved      time.Time        `json:"saved,omitzero"`       // by the clock that the other times refer to
	Throttled  time.Time        `json:"throttled,omitzero"`   // the vendor accepts no calls before this time
	Deliveries map[string]Retry `json:"deliveries,omitempty"` // by event.ResultID
}

func retryKey(d *event.Delivery) string { return event.ResultID(d.ID, d.Replay) }

// rebased returns a copy whose times are as far from now as they were from then.
func (r *Retries) rebased(then, now time.Time) *Retries {
	shift := func(at time.Time) time.Time {
		if at.IsZero() {
			return at
		}
		return now.Add(at.Sub(then))
	}
	moved := &Retries{Saved: now, Throttled: shift(r.Throttled), Deliveries: make(map[string]Retry, len(r.Deliveries))}
	for key, retry := range r.Deliveries {
		retry.At = shift(retry.At)
		moved.Deliveries[key] = retry
	}
	return moved
}
