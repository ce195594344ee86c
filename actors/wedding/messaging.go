package wedding

import (
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Sent removes the notices up to the given number.
func (w *Wedding) Sent(number uint64) { w.queue().Sent(number) }

// Letter returns what the pending message that c identifies would say now, and changes nothing. It returns nil if the wedding does not
// admit the reader, who then gets the event as it is.
func (w *Wedding) Letter(to []tracking.Address, c event.Content, t messaging.PendingMessage, now time.Time) *messaging.MessageContent {
	return w.parts().messenger.Content(to, c, t, now)
}

// BringUpToDate adds a notice for each address and system of a participant or the couple that differs from the wedding. It returns
// when it must be called again, or zero.
func (w *Wedding) BringUpToDate(dir Directory, now time.Time) (next time.Time) {
	next = w.updateCouple(dir, now)
	return times.Earlier(next, w.parts().messenger.BringUpToDate(w.directory(dir), now))
}

// Lags reports whether [Wedding.BringUpToDate] may have something to send, now that a recipient's deliveries have finished.
func (w *Wedding) Lags(r *tracking.Recipient) bool { return w.parts().messenger.Lags(r) }

// Message returns what must be sent for the notice of an update or a reminder. Without Roles, the recipient has left the wedding.
func (w *Wedding) Message(n messaging.Notice, now time.Time) messaging.Message {
	return w.parts().messenger.Message(n, now)
}

// Redo returns a notice that repeats a system's update which has not arrived, or false if the recipient no longer needs it.
func (w *Wedding) Redo(to tracking.Address, c event.Content, now time.Time) (messaging.Notice, bool) {
	return w.parts().messenger.Redo(to, c, now)
}

// Welcome sets Participant.Notify for some participants, by ID. If loaded is set, they already know the wedding as it is now, and so
// do the people of earlier loads. That does not apply to anyone who has been written to.
func (w *Wedding) Welcome(dir Directory, notify map[string]bool, loaded bool, now time.Time) {
	w.parts().messenger.Welcome(w.directory(dir), notify, loaded, now)
}

// TellRemoved adds a notice for each address and system that knows about the wedding, of the people on an earlier roster who have
// left. notify, unless it is nil, replaces their Participant.Notify.
func (w *Wedding) TellRemoved(dir Directory, earlier []team.Participant, notify *bool, now time.Time) {
	w.parts().messenger.TellRemoved(w.directory(dir), earlier, notify, now)
}

// NoticeLost notes that the vendor has reported the failure of an update, a reminder or a removal that it had accepted. number is the
// notice's, and by is as in [Said]. The address forgets what the message said, and the message is pending again.
func (w *Wedding) NoticeLost(to tracking.Address, number, by uint64) (messaging.Notice, bool) {
	return w.parts().messenger.NoticeLost(to, number, by)
}

// Report notes a step of a delivery at each of its recipients. When a delivery finishes, the result has the corrections for its facts,
// including those that waited for it.
func (w *Wedding) Report(m *messaging.Report, now time.Time) messaging.Effect {
	if m.Written != nil && m.Written.Found != nil {
		defer w.noteConflicts(w.recordConflicts())
	}
	return w.parts().messenger.Report(m, now)
}

// Undelivered notes that a message did not reach a person at an address, so that the next one is tried immediately.
func (w *Wedding) Undelivered(key string, a tracking.Address) { w.parts().reminder.Undelivered(key, a) }

// ReminderLost notes that the vendor has reported the failure of a reminder that it had accepted.
func (w *Wedding) ReminderLost(to tracking.Address, reason string, _ time.Time) {
	w.parts().reminder.ReminderLost(to, reason)
}

// Remind takes the steps that are due for the participants who have not answered, and returns when the next one is. That time is zero
// if nothing more will become due unless the wedding changes.
func (w *Wedding) Remind(dir Directory, policy messaging.Reminders, now time.Time) (next time.Time) {
	return w.parts().reminder.Remind(w.directory(dir), policy, now)
}

// GiveUp handles a reminder to a person who may get no more today. It asks the planner to call, unless the person has answered or the
// planner has been asked already. A scheduled reminder about a distant wedding waits a day instead, because all of a supplier's
// imported weddings become due together.
func (w *Wedding) GiveUp(dir Directory, key string, now time.Time) {
	w.parts().reminder.GiveUp(w.directory(dir), key, now)
}

// AskAgain sends a participant a reminder now, even if reminders are off, the person has answered, or no mapping has routed the
// current values to them. id may also be that of a system's row, which gets all facts, or of another person's, who gets what they
// lack. It returns [ErrNotFound] if there is no such row, [ErrOver] after the wedding, and [ErrUnreachable] if no address works.
func (w *Wedding) AskAgain(dir Directory, id string, now time.Time) error {
	return w.parts().reminder.AskAgain(w.directory(dir), id, now)
}

// AskAt sends the current facts to a participant who has answered an outdated message at an address, unless they have answered about
// those facts too, or the wedding awaits review.
func (w *Wedding) AskAt(key string, to tracking.Address, now time.Time) {
	w.parts().reminder.AskAt(key, to, now)
}

// Acknowledge records a yes that was given without opening the link, such as "ok" or a button. If the person's messages have left out
// anything that needs confirmation, it stores the yes as a remark instead. The link is then sent again to the given address, once for
// each question. It returns [ErrNotFound], [ErrOver] or [ErrChanged]; see [Wedding.Answer].
func (w *Wedding) Acknowledge(version uint64, a answers.Answer, yes answers.Remark, at tracking.Address, now time.Time) error {
	return w.parts().reminder.Acknowledge(version, a, yes, at, now)
}

// Readdress sends a participant a reminder at a corrected address, and revokes the links of the wrong one. What was delivered to the
// wrong address no longer counts. wrong may be zero, and it equals right if the contact is in the integration's settings. It returns
// [ErrNotFound] if there is no such participant, and [ErrOver] after the wedding.
func (w *Wedding) Readdress(participant string, wrong, right tracking.Address, now time.Time) error {
	return w.parts().reminder.Readdress(participant, wrong, right, now)
}

// Follow applies the correction of an address in another of a person's weddings. It revokes the links of the wrong address, even if
// the person has left. An upcoming wedding is also sent to the right address unless it is there already, whether or not the person is
// kept up to date. wrong is as for [Wedding.Readdress].
func (w *Wedding) Follow(owner facts.Owner, wrong tracking.Address, right tracking.Method, now time.Time) {
	w.parts().reminder.Follow(owner, wrong, right, now)
}

// FormerAddress returns an address to which an integration has delivered the wedding for a participant, and which is no longer in use.
// The result is zero if there is none, or if p is nil.
func (w *Wedding) FormerAddress(dir Directory, p *team.Participant, integration string) tracking.Address {
	return w.parts().messenger.FormerAddress(w.directory(dir), p, integration)
}

// Rows returns a row for each participant, other person and system, with problems first.
func (w *Wedding) Rows(dir Directory) []messaging.Row { return w.parts().table.Rows(w.directory(dir)) }

// RemarkRows returns those of the wedding's rows that have remarks, one for each person. It adds a row for each person with remarks
// who has left the wedding.
func (w *Wedding) RemarkRows(rows []messaging.Row) []messaging.Row {
	return w.parts().table.RemarkRows(rows)
}

// RemovedRows returns a row for each removed supplier who may still expect to work on the wedding. Its state is that of the removal.
func (w *Wedding) RemovedRows(dir Directory) []messaging.Row {
	return w.parts().table.RemovedRows(w.directory(dir))
}

// ReportStandings adds a notice for each participant whose [Standing] differs from the one last reported. If there is no room for more
// notices, a later call continues.
func (w *Wedding) ReportStandings(dir Directory, now time.Time) {
	if w.Mirror == nil {
		w.Mirror = &messaging.Mirror{}
	}
	for restores := range w.Recovery.Restores {
		if w.Mirror.Scope == w.mirrorScope(restores) {
			w.Mirror.Recover(w.mirrorScope(w.Recovery.Restores))
		}
	}
	w.parts().messenger.ReportStates(w.directory(dir), w.Mirror, w.mirrorScope(w.Recovery.Restores), w.Recovery.restored(), now)
}

// Route decides whether a person needs a message about a statement that has been merged, and notes a pending message if so. to has the
// addresses of one delivery, and owner is the supplier or couple whom they reach, if any.
func (w *Wedding) Route(dir Directory, to []tracking.Address, owner facts.Owner, s *facts.Statement, now time.Time) messaging.Verdict {
	verdict := w.parts().messenger.Route(w.directory(dir), to, owner, s, now)
	if verdict.Skip == "" && len(s.Facts)+len(s.Details) > 0 {
		for _, a := range to {
			w.Track(a, s)
		}
	}
	return verdict
}

// DelayRecipients returns the addresses that will be told about the current delay. It changes the wedding, so use it on a copy.
func (w *Wedding) DelayRecipients(dir Directory) (all []tracking.Address) {
	if at := runsheet.DelayedAt(w.facts()); !at.IsZero() {
		w.Notices = nil
		w.BringUpToDate(dir, at.Add(runsheet.DelayWait))
	}
	for _, n := range w.Notices {
		if n.Update != nil && n.Update.Occasion == event.Delayed {
			all = append(all, n.To)
		}
	}
	return all
}

// mirrorScope identifies where the wedding's mirrored states are reported. Those of another scope may never have reached the product's
// copy of this wedding, because it has since been merged, moved to another agency or restored.
func (w *Wedding) mirrorScope(restores int) string {
	return facts.Hash(fmt.Sprintln(w.ID, w.Aliases, w.Agency, restores))
}
