package reminders

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
)

// reportedStatePayload is the payload of [event.ParticipantChanged].
type reportedStatePayload struct {
	event.PlannerNotice
	WeddingID  string      `json:"weddingId"`
	Aliases    []string    `json:"aliases,omitempty"`
	Owner      facts.Owner `json:"owner"`
	Reason     string      `json:"reason,omitempty"`
	Need       brief.Need  `json:"need"`
	Unread     int         `json:"unread"`
	AnsweredAt time.Time   `json:"answeredAt,omitzero"`
	Sequence   int64       `json:"sequence"`
}

// publishReportedState publishes the change of a participant's reported state.
func (d *Dispatcher) publishReportedState(ctx context.Context, w *wedding.Wedding, n messaging.Notice) error {
	change := n.Standing
	payload := reportedStatePayload{
		PlannerNotice: d.describe(w, n), WeddingID: w.ID, Aliases: w.Aliases, Owner: event.OwnerOfTenant(change.Person),
		Reason: change.Reason, Need: change.Need, Unread: change.Unread, Sequence: change.Sequence,
	}
	payload.Participant, payload.State, payload.Previous = change.Participant, string(change.State), string(change.Previous)
	if p := w.Participants.ParticipantByID(change.Participant); p != nil {
		payload.Role = p.Role
	}
	if a := n.Answer; a != nil {
		payload.Comment, payload.Via, payload.By = a.Comment, a.Via, a.By
		payload.AnsweredAt = a.At
	}
	return d.publish(ctx, w, n, event.ParticipantChanged, payload)
}
