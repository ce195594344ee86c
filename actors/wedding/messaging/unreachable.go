package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// addressWait is how long a participant's address may follow a booking or a change, before the participant counts as unreachable.
const addressWait = 2 * time.Second

// Unreachable reports whether nothing can be sent to a person. Systems count only if the person has no address.
func Unreachable(methods []tracking.Method) bool {
	hasAddress := slices.ContainsFunc(methods, func(m tracking.Method) bool { return m.Kind != tracking.KindSystem })
	return !slices.ContainsFunc(methods, func(m tracking.Method) bool {
		return m.Unreachable == "" && (m.Kind != tracking.KindSystem || !hasAddress)
	})
}

// noteUnreachable adds a notice if a participant who is kept up to date cannot be sent the brief, once for each change of it. It
// returns when it must be called again, or zero.
func (ms *Messenger) noteUnreachable(
	dir reach.Directory, roles []*team.Participant, methods []tracking.Method, now time.Time,
) (next time.Time) {
	hasNews := ms.Facts.Stated(ms.Facts.StartFact()) || ms.Facts.Stated(facts.Place)
	if !hasNews || !Unreachable(methods) || !ms.Filter.Keeps(roles...) {
		return time.Time{}
	}
	row := ms.Table.personRow(dir, roles[0])
	question := answers.QuestionID(row.asked)
	if p := ms.People.Get(row.Person); p != nil && p.Missed == question || !ms.lacksUnsent(row) {
		return time.Time{}
	}
	for _, ready := range []time.Time{ms.delayDue(), ms.Snapshot.Changed.Add(addressWait), roles[0].Joined.Add(addressWait)} {
		if ready.After(now) {
			return ready
		}
	}
	ms.People.Ensure(row.Person).Missed = question
	ms.Queue.Add(Notice{Kind: NoticeUnreachable, Person: row.Person, At: now})
	return time.Time{}
}

// lacksUnsent reports whether an unreachable participant lacks a value that no delivery has tried to bring.
func (ms *Messenger) lacksUnsent(row *Row) bool {
	if row.State != tracking.Unreachable || row.assumed {
		return false
	}
	b, recipients := ms.Snapshot.Brief(row.Person), ms.Tracker.RecipientsOf(row.Person)
	return slices.ContainsFunc(row.Missing, func(name string) bool {
		state, reason := ms.Tracker.FactState(b, recipients, name)
		return state == tracking.NotNotified && reason == ""
	})
}

// noteUnreachableRemoval adds a notice if a removed participant still expects to work, and cannot be told.
func (ms *Messenger) noteUnreachableRemoval(p *team.Participant, methods []tracking.Method, now time.Time) {
	if !ms.Filter.Keeps(p) || ms.Snapshot.Over(now) || !Unreachable(methods) {
		return
	}
	if state, _ := ms.Table.removalState(p); state == tracking.NotNotified {
		ms.Queue.Add(Notice{Kind: NoticeUnreachable, Person: p.PersonKey(), At: now})
	}
}
