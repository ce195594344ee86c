package messaging

import (
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// noteWritten finishes a delivery that has written the wedding. Its values do not count if the link has changed meanwhile.
func (ms *Messenger) noteWritten(r *tracking.Recipient, c event.Content, w *tracking.Written, now time.Time) {
	if linked, decided := ms.Snapshot.Records[r.Integration]; decided && w.Record != "" && w.Record != linked {
		tracking.RemovePending(r, c)
		return
	}
	ms.publish(r, now, ms.system(r).NoteWritten(c, w, now)...)
}

// followMovedSystems sends the wedding to the new URL of each system that is not a participant's.
func (ms *Messenger) followMovedSystems(dir reach.Directory, now time.Time) {
	for _, r := range *ms.Recipients {
		if r.Record.Destination == "" || ms.Team.ParticipantOf(r.Owner) != nil || !ms.Snapshot.Admits(r.Owner) {
			continue
		}
		if m, ok := dir.Describe(r.Address); ok && r.Record.HasMoved(m.Destination) {
			ms.updateSystem([]*team.Participant{{Owner: r.Owner}}, m, anyNew, now)
		}
	}
}

// keepsOldMark reports whether a record still says that its owner is not needed, and no delivery is about to correct that. A system's own
// event is not sent back to it, so that happens when it confirms a booking again.
func (ms *Messenger) keepsOldMark(r *tracking.Recipient) bool {
	hasMark := r.Record.Marked && r.Record.Destination != "" // a webhook has no record, so no write would ever remove the mark
	return hasMark && len(r.Pending) == 0 && ms.isExpected(r)
}

// isExpected reports whether a recipient's owner is needed, and the wedding is not postponed.
func (ms *Messenger) isExpected(r *tracking.Recipient) bool {
	return ms.isNeeded(r) && !ms.Facts.Postponed()
}

// isNeeded reports whether the wedding is not cancelled, and a recipient's owner still works on it.
func (ms *Messenger) isNeeded(r *tracking.Recipient) bool {
	return ms.Facts.Status() != facts.Cancelled && ms.Snapshot.Admits(r.Owner) && !ms.Snapshot.Withdrawn(r.Owner)
}

// RejectProposal sends the wedding's value of a fact to the systems that have proposed another. The fact must have a proposal.
func (ms *Messenger) RejectProposal(dir reach.Directory, name string, now time.Time) {
	for _, r := range *ms.Recipients {
		if r.Personal || !ms.Snapshot.Admits(r.Owner) {
			continue
		}
		if m, ok := dir.Describe(r.Address); ok && ms.system(r).RejectProposal(name) {
			ms.updateSystem(ms.Filter.RolesAt(r), m, anyNew, now)
		}
	}
}

// acceptOmissions notes that the planner has seen the changes that a system's record cannot take.
func (ms *Messenger) acceptOmissions(r *tracking.Recipient) {
	for name := range r.Record.Baseline {
		r.Record.Baseline[name] = facts.ValueID(name, ms.Snapshot.Current(name).Value)
	}
}

// mayBeMislinked reports whether a linked booking is on another date. Its ID may be mistyped, unless it is the one in the settings.
func (ms *Messenger) mayBeMislinked(r *tracking.Recipient, m tracking.Method) bool {
	enteredByHand := m.Link != nil && ms.Snapshot.Records[m.Integration] != m.Link.Default
	return enteredByHand && r.Failures[ms.Facts.StartFact()].Reason == record.ReasonOtherDay
}

// Relink forgets what a system has, because the wedding has another record there or none. It sends all facts to a new record.
func (ms *Messenger) Relink(dir Directory, integration string, now time.Time) {
	r := ms.Recipients.Ensure(tracking.Address{Integration: integration})
	tracking.ForgetValues(r)
	r.Record = tracking.RecordState{
		Echoes:   r.Record.Echoes, // the link may be to the same record as before
		Received: r.Record.Received,
		Compared: &tracking.Comparison{Version: ms.Snapshot.Version},
	}
	if ms.Snapshot.Records[integration] != "" {
		_ = ms.askSystem(dir, integration, now) // the wedding may have nothing to send yet
	}
}
