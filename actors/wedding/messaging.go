package wedding

import (
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// BringUpToDate calls [messaging.Messenger.BringUpToDate].
func (w *Wedding) BringUpToDate(dir Directory, now time.Time) (next time.Time) {
	w.updateCouple(dir, now)
	return w.Messenger().BringUpToDate(w.Bind(dir), now)
}

// Welcome calls [messaging.Messenger.Welcome]. A participant who is now kept up to date is introduced on the participant's channels,
// unless a load has included that participant.
func (w *Wedding) Welcome(dir Directory, notify map[string]bool, loaded bool, now time.Time) {
	before := w.currentState()
	w.Messenger().Welcome(w.Bind(dir), notify, loaded, now)
	for _, p := range w.Participants.Active() {
		if !loaded || !w.Tracker().AsLoaded(p) {
			continue
		}
		for _, channel := range p.ChannelsOrDefault() {
			before.channels = append(before.channels, channel)
			if lag := w.Lags[channel]; lag != nil && lag.New {
				delete(w.Lags, channel)
			}
		}
	}
	w.ChannelUpdates().note(before, nil, nil, now)
}

// AskAgain calls [messaging.Reminder.AskAgain]. If that introduces a participant of a load, the participant's channels get the wedding too.
func (w *Wedding) AskAgain(dir Directory, id string, now time.Time) error {
	before, p := w.currentState(), w.Participants.ParticipantByID(id)
	loaded := p != nil && !p.Loaded.IsZero()
	err := w.Reminder().AskAgain(w.Bind(dir), id, now)
	if loaded && p.Loaded.IsZero() {
		before.channels = slices.DeleteFunc(before.channels, func(channel string) bool { return slices.Contains(p.ChannelsOrDefault(), channel) })
		w.ChannelUpdates().note(before, nil, nil, now)
	}
	return err
}

// Report notes a step of a delivery at each of its recipients. When a delivery finishes, the result has the corrections for its facts,
// including those that waited for it.
func (w *Wedding) Report(m *messaging.Report, now time.Time) messaging.Effect {
	if m.Written != nil && m.Written.Found != nil {
		defer w.Conflicts().note(w.Conflicts().recordKeys())
	}
	return w.Messenger().Report(m, now)
}

// Rows returns a row for each participant, other person and system, with problems first.
func (w *Wedding) Rows(dir Directory) []messaging.Row { return w.Table().Rows(w.Bind(dir)) }

// ReportStates adds a notice for each participant whose [messaging.ReportedState] differs from the one last reported. If there is no room for more
// notices, a later call continues.
func (w *Wedding) ReportStates(dir Directory, now time.Time) {
	if w.Reported == nil {
		w.Reported = &messaging.ReportedStates{}
	}
	for restores := range w.Recovery.Restores {
		if w.Reported.Scope == w.reportScope(restores) {
			w.Reported.Recover(w.reportScope(w.Recovery.Restores))
		}
	}
	w.Messenger().ReportStates(w.Bind(dir), w.Reported, w.reportScope(w.Recovery.Restores), w.Recovery.restored(), now)
}

// Route decides whether a person needs a message about a statement that has been merged, and notes a pending message if so. to has the
// addresses of one delivery, and owner is the supplier or couple whom they reach, if any.
func (w *Wedding) Route(dir Directory, to []tracking.Address, owner facts.Owner, s *facts.Statement, now time.Time) messaging.Verdict {
	verdict := w.Messenger().Route(w.Bind(dir), to, owner, s, now)
	if verdict.Skip == "" && len(s.Facts)+len(s.Details) > 0 {
		for _, a := range to {
			w.Track(a, s)
		}
	}
	return verdict
}

// DelayRecipients returns the addresses that will be told about the current delay. It changes the wedding, so use it on a copy.
func (w *Wedding) DelayRecipients(dir Directory) (all []tracking.Address) {
	if at := runsheet.DelayedAt(w.Facts); !at.IsZero() {
		w.Notices, w.Unrouted = nil, nil
		w.BringUpToDate(dir, at.Add(runsheet.DelayWait))
	}
	for _, n := range w.Notices {
		if n.Update != nil && n.Update.Occasion == event.Delayed {
			all = append(all, n.To)
		}
	}
	return all
}

// reportScope identifies where the participants' states are reported. Those of another scope may never have reached the product's
// copy of this wedding, because it has since been merged, moved to another agency or restored.
func (w *Wedding) reportScope(restores int) string {
	return facts.Hash(fmt.Sprintln(w.ID, w.Aliases, w.Agency, restores))
}
