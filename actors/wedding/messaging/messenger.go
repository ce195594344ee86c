package messaging

import (
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Messenger creates the messages that bring people and systems up to date, writes their content, and notes their results. All
// fields are required.
type Messenger struct {
	Queue     Queue
	Channels  Channels
	Adjusting *Adjustments
	Sequence  *int // the wedding's, for iCalendar

	Snapshot   *brief.Snapshot
	Facts      facts.Set
	Team       team.Team
	Recipients *tracking.Recipients
	Tracker    *tracking.Tracker
	Filter     *reach.Filter
	People     *answers.People
	Book       *answers.Book
	Table      *Table
}

// Channels knows which changes have yet to be routed.
type Channels interface {
	// Underway reports whether an event may still bring a change to a person with the given roles, who may have none.
	Underway(roles []*team.Participant, now time.Time) bool
}
