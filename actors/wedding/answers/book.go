package answers

import (
	"time"

	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Book keeps what a wedding's people have been asked and have answered. All fields are required.
type Book struct {
	People   *People
	Remarks  Remarks
	Notifier Notifier

	Snapshot *brief.Snapshot
	Facts    facts.Set
	Team     team.Team
	Tracker  *tracking.Tracker
	Filter   *reach.Filter
}

// Notifier passes on what the planner or the analytics must learn.
type Notifier interface {
	NotifyAsked(key string, to tracking.Address, now time.Time)
	NotifyAnswer(key string, a *Answer)
	NotifyRemark(r Remark)
}
