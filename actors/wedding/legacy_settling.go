package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Release 1.8 sent a change to those who lacked it two seconds later, by comparing them with the wedding. A stored wedding may still
// owe such a change. The participants get it as a repair. Its note and the couple need the code in this file.

// unsettledChange is a change that release 1.8 had yet to pass on.
type unsettledChange struct {
	Facts []string    `json:"facts"`
	Note  event.Stamp `json:"note,omitzero"` // the stamp of its event, if that has a note for everybody
}

// adoptUnsettled gives the changes with a note their cause, so that they are passed on with the note.
func (w *Wedding) adoptUnsettled() {
	for _, change := range w.Unsettled {
		for _, lag := range w.Lags {
			for name, c := range lag.Missed {
				if change.Note.Seq != 0 && !lag.New && slices.Contains(change.Facts, name) {
					c.Cause = change.Note
					lag.Missed[name] = c
					lag.forgetNote(c.Cause)
					lag.Notes = append(lag.Notes, MissedChange{Due: c.Due, Cause: c.Cause})
				}
			}
		}
	}
	w.Unsettled = nil
}

// updateCouple sends the couple what they lack, if that is due.
func (w *Wedding) updateCouple(dir Directory, now time.Time) {
	if !w.CoupleDue.IsZero() {
		w.CoupleDue = time.Time{}
		w.Messenger().UpdateCouple(w.Bind(dir), now)
	}
}
