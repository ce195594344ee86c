package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// The couple, the planner's office and the product's own systems are no participants. The wedding does not introduce itself to them,
// but it keeps true what they have been told.

// isOther reports whether a recipient may see the wedding without belonging to a participant.
func (ms *Messenger) isOther(r *tracking.Recipient) bool {
	return ms.Team.ParticipantOf(r.Owner) == nil && ms.Snapshot.Admits(r.Owner)
}

// OthersLag reports whether [Messenger.BringUpToDate] may have something to send to anyone but the participants.
func (ms *Messenger) OthersLag() bool {
	return slices.ContainsFunc(*ms.Recipients, func(r *tracking.Recipient) bool { return ms.isOther(r) && ms.lacksKept(r) })
}

// lacksKept reports whether no delivery has tried to bring a recipient a fact about which it is kept true.
func (ms *Messenger) lacksKept(r *tracking.Recipient) bool {
	return len(r.Delivered) > 0 && slices.ContainsFunc(ms.Facts.DeclaredNames(), func(name string) bool {
		if !ms.Tracker.KeepsTrue(r, name) || !ms.Snapshot.Concerns(nil, name, tracking.NewestValue([]*tracking.Recipient{r}, name).Value) {
			return false
		}
		state, reason := ms.Tracker.FactState(ms.Tracker.BriefAt(r), []*tracking.Recipient{r}, name)
		return state == tracking.NotNotified && reason == ""
	})
}

// needsRepair reports whether a recipient lacks a fact that is kept true, or is a person who may have a wrong value.
func (ms *Messenger) needsRepair(r *tracking.Recipient) bool {
	return ms.lacksKept(r) || r.Personal && ms.Tracker.InDoubt(r)
}

// correctOthers repairs what the people and the records that do not belong to a participant have been told.
func (ms *Messenger) correctOthers(dir reach.Directory, now time.Time) {
	if ms.Channels.Underway(nil, now) {
		return
	}
	for _, r := range *ms.Recipients {
		if !ms.isOther(r) || !ms.needsRepair(r) {
			continue
		}
		switch m, ok := dir.Describe(r.Address); {
		case !ok:
		case r.Personal:
			ms.writeTo(ms.Tracker.BriefAt(r), []*tracking.Recipient{r}, []tracking.Method{m}, now)
		default:
			ms.updateSystem(ms.Filter.RolesAt(r), m, anyNew, now)
		}
	}
}

// askOther sends the system or the person with a row, who is not a participant, what they lack. It returns ErrNotFound or ErrUnreachable.
func (ms *Messenger) askOther(dir Directory, id string, now time.Time) error {
	row := collect.First(ms.Table.Rows(dir), func(row Row) bool { return row.ID == id && row.Kind == tracking.KindPerson })
	switch {
	case row.ID == "":
		return ms.askSystem(dir, id, now)
	case row.Methods[0].Unreachable != "":
		return ErrUnreachable
	}
	ms.updateOther(row.Methods[0], now)
	return nil
}

// updateOther sends a person who is not a participant what they lack.
func (ms *Messenger) updateOther(m tracking.Method, now time.Time) {
	r := ms.Recipients.At(m)
	b := ms.Tracker.BriefAt(r)
	cp := ms.compare(b, []*tracking.Recipient{r}, nil, now)
	a := cp.at(r)
	a.Blank = a.Blank && !b.Released() // the couple expect their wedding, even if no message has introduced it
	cp.addMessage(r, m, cp.Requested(a), now)
}
