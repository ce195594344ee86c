package present

import (
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Recipients says who has which of a wedding's facts.
type Recipients struct {
	Version uint64          `json:"version" doc:"The wedding's version."`
	Items   []messaging.Row `json:"items" nullable:"false" doc:"Problems come first."`
	Removed []messaging.Row `json:"removed,omitempty" doc:"The removed suppliers who may still expect to work. The state is that of the message about the removal. Only for planners."`

	Unreviewed *wedding.Gap `json:"unreviewed,omitempty" doc:"After a restore, the period whose changes and answers the rows lack, until a planner reviews the wedding."`
}

// RowLister provides the rows of a wedding's recipients.
type RowLister interface {
	Rows(w *wedding.Wedding) []messaging.Row
	// RemovedRows returns the removed suppliers who have not been notified.
	RemovedRows(w *wedding.Wedding) []messaging.Row
}

// RecipientsOf returns a wedding's recipients as its planner sees them.
func RecipientsOf(all RowLister, w *wedding.Wedding) Recipients {
	out := Recipients{Version: w.Version, Items: []messaging.Row{}, Removed: all.RemovedRows(w), Unreviewed: w.Recovery.Gap}
	for _, row := range all.Rows(w) {
		if p := w.Participants.ParticipantByID(row.Participant); p != nil && row.Kind == tracking.KindParticipant {
			row.CallTimes = w.Snapshot().CallTimes(p)
		}
		out.Items = append(out.Items, row)
	}
	return out
}
