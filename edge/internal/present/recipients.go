package present

import "github.com/wedsync/wedsync/actors/wedding"

// Recipients says who has which of a wedding's facts.
type Recipients struct {
	Version uint64        `json:"version" doc:"The wedding's version."`
	Items   []wedding.Row `json:"items" nullable:"false" doc:"Problems come first."`
	Removed []wedding.Row `json:"removed,omitempty" doc:"The removed suppliers who may still expect to work. The state is that of the message about the removal. Only for planners."`

	Unreviewed *wedding.Gap `json:"unreviewed,omitempty" doc:"After a restore, the period whose changes and answers the rows lack, until a planner reviews the wedding."`
}

// RowLister provides the rows of a wedding's recipients.
type RowLister interface {
	Rows(w *wedding.Wedding) []wedding.Row
}

// removalLister is implemented by a RowLister that knows which removed suppliers have not been notified.
type removalLister interface {
	RemovedRows(w *wedding.Wedding) []wedding.Row
}

// RecipientsOf returns a wedding's recipients as its planner sees them.
func RecipientsOf(all RowLister, w *wedding.Wedding) Recipients {
	out := Recipients{Version: w.Version, Items: []wedding.Row{}, Unreviewed: w.Recovery.Gap}
	for _, row := range all.Rows(w) {
		if p := w.ParticipantByID(row.Participant); p != nil && row.Kind == wedding.KindParticipant {
			row.CallTimes = w.CallTimes(p)
		}
		out.Items = append(out.Items, row)
	}
	if lister, ok := all.(removalLister); ok {
		out.Removed = lister.RemovedRows(w)
	}
	return out
}
