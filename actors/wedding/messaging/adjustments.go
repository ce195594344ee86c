package messaging

import (
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// Adjustments are the changes of the day's delay that people have not been told yet. They hear of it once the planner has finished.
type Adjustments struct {
	First  time.Time     `json:"first"` // when the first was accepted
	Causes []event.Cause `json:"causes,omitempty"`
}

// causesKept is the number of adjustments that the deliveries about a delay name.
const causesKept = 16

// Add notes the statements that have changed the delay.
func (a *Adjustments) Add(statements []*facts.Statement) {
	for _, s := range statements {
		a.First = times.Earlier(a.First, time.UnixMicro(s.Stamp.Accepted).UTC())
		a.Causes = collect.AppendNew(a.Causes, s.Event)
	}
	a.Causes = a.Causes[max(len(a.Causes)-causesKept, 0):]
}

// delayDue returns when people must be told of the delay. It is zero if the last change of the times was not a delay.
func (ms *Messenger) delayDue() time.Time {
	last := runsheet.DelayedAt(ms.Facts)
	switch {
	case last.IsZero():
		return last
	case ms.Adjusting.First.IsZero():
		return last.Add(runsheet.DelayWait)
	}
	return times.Earlier(last.Add(runsheet.DelayWait), ms.Adjusting.First.Add(runsheet.LongestDelayWait))
}

// movesWithDelay reports whether a delay can change a fact.
func movesWithDelay(name string) bool {
	return facts.IsStart(name) || name == facts.Schedule || facts.FollowsStart(name)
}
