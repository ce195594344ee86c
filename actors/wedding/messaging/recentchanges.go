package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// RecentChanges keeps the changes whose own events may still be on their way to the participants. All fields are required.
type RecentChanges struct {
	List *[]*UnsettledChange // oldest first

	Snapshot *brief.Snapshot
	Facts    facts.Set
	Team     team.Team
	Tracker  *tracking.Tracker
	Filter   *reach.Filter
}

const (
	// SettleFor is how long after a change its own events have to reach people, before anyone counts as left out.
	SettleFor = 2 * time.Second
	// unsettledKept is the number of unsettled changes beyond which a fact keeps only its first and its last.
	unsettledKept = 64
)

// UnsettledChange is a change with which [Messenger.BringUpToDate] has yet to compare every participant. Each has its own
// deadline, so later changes cannot put off its updates.
type UnsettledChange struct {
	Event    event.Cause `json:"event,omitzero"` // zero if no event has made the change
	Accepted time.Time   `json:"accepted"`
	Due      time.Time   `json:"due"`
	Version  uint64      `json:"version"`
	Facts    []string    `json:"facts"`            // under the names by which recipients have them
	Sheets   int64       `json:"sheets,omitempty"` // Sheets.At after the change

	// Note is the stamp of the event if it has a note for everybody.
	Note event.Stamp `json:"note,omitzero"`
}

// Note adds the changes that have made the current version.
func (rc *RecentChanges) Note(causes []*facts.Statement, now time.Time) {
	if len(rc.Team) == 0 || !rc.Snapshot.SendsUpdates() || !rc.Filter.KeepsUpToDate() {
		return
	}
	if len(causes) == 0 {
		rc.add(&UnsettledChange{Accepted: now.UTC(), Facts: rc.changedFacts(nil)}, now)
	}
	for i, s := range causes {
		if i > 0 && facts.SamePublish(s.Stamp, causes[i-1].Stamp) { // a copy on another channel
			continue
		}
		c := &UnsettledChange{Event: s.Event, Accepted: time.UnixMicro(s.Stamp.Accepted).UTC(), Facts: rc.changedFacts(s)}
		if rc.hasNoteForAll(s) {
			c.Note = s.Stamp
		}
		rc.add(c, now)
	}
}

// changedFacts returns the facts that a statement may have changed in the current version. If s is nil, it returns all of them.
func (rc *RecentChanges) changedFacts(s *facts.Statement) (names []string) {
	for _, c := range rc.Snapshot.History {
		switch {
		case c.Version != rc.Snapshot.Version, s != nil && !facts.SamePublish(c.Stamp, s.Stamp):
		case c.Fact == facts.Start:
			names = collect.AppendNew(names, facts.Start, facts.Date, facts.Schedule)
		case c.Fact == facts.Delay, c.Fact == facts.TimeZone:
			names = collect.AppendNew(names, c.Fact, facts.Schedule)
		case facts.IsSchedulePart(c.Fact):
			names = collect.AppendNew(names, facts.Schedule)
		default:
			names = collect.AppendNew(names, c.Fact)
		}
	}
	return names
}

func (rc *RecentChanges) add(c *UnsettledChange, now time.Time) {
	c.Version, c.Due = rc.Snapshot.Version, now.Add(SettleFor).UTC()
	if rc.Snapshot.Sheets != nil {
		c.Sheets = rc.Snapshot.Sheets.At
	}
	*rc.List = append(*rc.List, c)
	if len(*rc.List) > unsettledKept {
		rc.thin()
	}
	if !c.isDelay() {
		return
	}
	for _, adjustment := range collect.Filter(*rc.List, (*UnsettledChange).isDelay) {
		adjustment.Due = times.Earlier(c.Accepted.Add(runsheet.DelayWait), adjustment.Accepted.Add(runsheet.LongestDelayWait))
	}
}

// thin removes the latest change that is neither the first nor the last of any fact.
func (rc *RecentChanges) thin() {
	has := func(some []*UnsettledChange, name string) bool {
		return slices.ContainsFunc(some, func(c *UnsettledChange) bool { return slices.Contains(c.Facts, name) })
	}
	for i, c := range slices.Backward(*rc.List) {
		firstOrLast := func(name string) bool { return !has((*rc.List)[:i], name) || !has((*rc.List)[i+1:], name) }
		if !slices.ContainsFunc(c.Facts, firstOrLast) {
			*rc.List = slices.Delete(*rc.List, i, i+1)
			return
		}
	}
}

func (c *UnsettledChange) isDelay() bool { return slices.Contains(c.Facts, facts.Delay) }

// settledAt returns when the latest change has had time to reach people.
func (rc *RecentChanges) settledAt() time.Time {
	if delayed := runsheet.DelayedAt(rc.Facts); !delayed.IsZero() {
		return delayed.Add(runsheet.DelayWait)
	}
	return rc.Snapshot.Changed.Add(SettleFor)
}

// settle removes the changes that are due, and returns when the next one is.
func (rc *RecentChanges) settle(now time.Time) (next time.Time) {
	*rc.List = slices.DeleteFunc(*rc.List, func(c *UnsettledChange) bool { return !c.Due.After(now) })
	next = rc.settledAt()
	for _, c := range *rc.List {
		next = times.Earlier(next, c.Due)
	}
	return next
}

// readyAt returns when the events about a fact have had time to be routed to a person's address.
func (rc *RecentChanges) readyAt(roles []*team.Participant, r *tracking.Recipient, name string) time.Time {
	if len(roles) == 0 || !roles[0].Joined.Before(rc.Snapshot.Changed) {
		return time.Time{}
	}
	changes := rc.missedChanges(r, name)
	if len(changes) == 0 { // the message about any other change would bring it along
		changes = *rc.List
	}
	if len(r.Delivered) == 0 && !runsheet.DelayedAt(rc.Facts).IsZero() { // the earlier changes went to the person's other addresses
		changes = collect.Filter(changes, (*UnsettledChange).isDelay)
	}
	ready := rc.settledAt()
	for _, c := range changes {
		ready = times.Earlier(ready, c.Due)
	}
	return ready
}

// missedChanges returns the unsettled changes of some facts that have not been sent to a recipient.
func (rc *RecentChanges) missedChanges(r *tracking.Recipient, names ...string) []*UnsettledChange {
	return collect.Filter(*rc.List, func(c *UnsettledChange) bool {
		return slices.ContainsFunc(names, func(name string) bool { return rc.missed(r, c, name) })
	})
}

// missed reports whether c has changed a fact for a recipient, and no delivery has had that fact since.
func (rc *RecentChanges) missed(r *tracking.Recipient, c *UnsettledChange, name string) bool {
	if !slices.Contains(c.Facts, name) && !slices.Contains(c.Facts, rc.Facts.Cause(name)) {
		return false
	}
	if name == facts.Schedule && r.Personal && rc.Snapshot.Itemized() { // see brief.Snapshot.PersonalSheet
		return runsheet.ChangedIn(rc.Snapshot.SheetOf(rc.Tracker.PersonKey(r)), c.Version) && tracking.LastSent(r, name) < c.Sheets
	}
	return tracking.LastSent(r, name) < c.Accepted.UnixMicro()
}
