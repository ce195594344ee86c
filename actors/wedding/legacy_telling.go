package wedding

import (
	"slices"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Release 1.7 sent changes only to some participants, and to the couple only on their own channel. The upgrade must not send a message,
// so the others are listed for the planner until she asks them, or until the wedding changes.

// adoptNotifying goes on keeping the participants up to date if an earlier release has done that because of its settings. It reports
// whether that was so.
func (w *Wedding) adoptNotifying() bool {
	if !w.Notifying {
		return false
	}
	w.Notifying = false
	w.notifyByDefault()
	return true
}

// beginTelling ends the wait of those whom an earlier release has left out, if the statements of a change are news.
func (w *Wedding) beginTelling(statements []*facts.Statement) {
	if w.Private == nil && slices.ContainsFunc(statements, func(s *facts.Statement) bool { return !s.Quiet && !s.Silent }) {
		w.Telling = true
		w.notifyByDefault()
	}
}

func (w *Wedding) notifyByDefault() {
	for _, p := range w.Participants {
		if p.Notify == nil {
			p.Notify = new(true)
		}
	}
}

// mayHaveLeftOut reports whether a participant or the couple may lack a value that will not be sent without the planner's request. It
// ignores the mappings.
func (w *Wedding) mayHaveLeftOut() bool {
	if w.Telling || w.Private != nil {
		return false
	}
	unknown := func(p *team.Participant) bool { return p.Notify == nil && len(w.Recipients.Reaching(p)) == 0 }
	return slices.ContainsFunc(w.Participants.Active(), unknown) || slices.ContainsFunc(w.Recipients, w.isBehind)
}

// isBehind reports whether a participant's or the couple's recipient has not been sent a value that it needs.
func (w *Wedding) isBehind(r *tracking.Recipient) bool {
	if w.Participants.ParticipantOf(r.Owner) == nil && r.Owner.Couple() == "" {
		return false
	}
	tracker := w.Tracker()
	b := tracker.BriefAt(r)
	return slices.ContainsFunc(w.Facts.Names(), func(name string) bool {
		known := r.Delivered[name].Value
		essential := facts.IsStart(name) || facts.DecidesNeed(name) || name == facts.Place || name == facts.End
		state, _ := tracker.FactState(b, []*tracking.Recipient{r}, name)
		return state == tracking.NotNotified && (known != "" || essential) && w.Snapshot().Concerns(b.Roles, name, known)
	})
}
