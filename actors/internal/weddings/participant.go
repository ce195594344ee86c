package weddings

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// SetParticipant adds or updates a participant.
type SetParticipant struct {
	Participant wedding.Participant
}

func (c *SetParticipant) run(ctx context.Context, k *Keeper, name event.WeddingName) (Result, error) {
	roster := k.w.Roster()
	if invalid := k.w.SetParticipant(c.Participant, k.Now()); invalid != nil {
		return Result{Invalid: invalid}, nil
	}
	k.w.TellRemoved(k.directory(), roster, c.Participant.Notify, k.Now())
	return Result{}, k.create(ctx, name)
}

// RemoveParticipant removes a participant.
type RemoveParticipant struct {
	ID     string
	Notify *bool // if set, whether the participant is notified
}

func (c *RemoveParticipant) validate() error { return requireID("participant", c.ID) }

func (c *RemoveParticipant) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	roster := k.w.Roster()
	removed := k.w.RemoveParticipant(c.ID, k.Now())
	k.w.TellRemoved(k.directory(), roster, c.Notify, k.Now())
	return Result{NotFound: !removed}, nil
}

// SetParticipant adds or updates a participant, and creates the wedding if necessary. It returns an *event.FieldError
// if a limit is exceeded.
func (c *Client) SetParticipant(ctx context.Context, id string, p wedding.Participant) error {
	return c.command(ctx, id, &SetParticipant{Participant: p})
}

// RemoveParticipant removes a participant. It returns wedding.ErrNotFound if there is none.
func (c *Client) RemoveParticipant(ctx context.Context, id, participant string) error {
	return c.Dismiss(ctx, id, participant, nil)
}

// Dismiss is like RemoveParticipant. If notify is not nil, it decides whether the participant is notified.
func (c *Client) Dismiss(ctx context.Context, id, participant string, notify *bool) error {
	return c.command(ctx, id, &RemoveParticipant{ID: participant, Notify: notify})
}
