package wedding

import (
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// AdoptChats turns the record systems that have become chats into people's addresses, and reports whether there was one. They keep what
// they were told. A chat that has the current schedule has its reader's items; any other gets those with its next message.
func (w *Wedding) AdoptChats(isChat func(integration string) bool) (adopted bool) {
	for _, r := range w.Recipients {
		if r.Personal || r.Record.Destination == "" || !isChat(r.Integration) {
			continue
		}
		adopted = true
		r.Personal, r.Unasked, r.Record, r.Updated = true, true, tracking.RecordState{}, ""
		if r.Dismissed && len(r.Pending) == 0 { // its last message was the removal
			tracking.ForgetValues(r)
		}
		if delivered, ok := r.Delivered[facts.Schedule]; ok && w.Snapshot().IsWholeList(delivered.Value) {
			delivered.Value = w.Snapshot().ScheduleFor(w.Tracker().PersonKey(r))
			r.Delivered[facts.Schedule] = delivered
		}
	}
	return adopted
}
