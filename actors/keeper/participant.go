package keeper

import (
	"cmp"
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// SetParticipant adds or updates a participant.
type SetParticipant struct {
	Participant team.Participant
}

func (c *SetParticipant) run(ctx context.Context, k *Keeper, name event.WeddingName) (Result, error) {
	roster := k.w.Participants.Roster()
	if invalid := k.w.Staffing().Set(c.Participant, k.Now()); invalid != nil {
		return Result{Invalid: invalid}, nil
	}
	k.seeOff(roster, c.Participant.Notify)
	return Result{}, k.create(ctx, name)
}

// RemoveParticipant removes a participant.
type RemoveParticipant struct {
	ID     string
	Notify *bool // if set, whether the participant is notified
}

func (c *RemoveParticipant) validate() error { return requireID("participant", c.ID) }

func (c *RemoveParticipant) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	roster := k.w.Participants.Roster()
	removed := k.w.Staffing().Remove(c.ID, k.Now())
	k.seeOff(roster, c.Notify)
	return Result{NotFound: !removed}, nil
}

// seeOff notifies and keeps track of the people on an earlier roster who have left.
func (k *Keeper) seeOff(roster []team.Participant, notify *bool) {
	k.w.Staffing().NoteRemoved(roster, k.Now())
	k.tellRemoved(roster, notify)
}

// tellRemoved notifies the people on an earlier roster who have left. notify, unless it is nil, replaces their Participant.Notify.
func (k *Keeper) tellRemoved(roster []team.Participant, notify *bool) {
	left := collect.Filter(roster, func(p team.Participant) bool { return k.w.Participants.ParticipantOf(p.Owner) == nil })
	for i := range left {
		left[i].Notify = cmp.Or(notify, left[i].Notify, new(true))
	}
	k.queueRemovals(k.removalEvents(k.w, left))
	k.w.Messenger().TellRemoved(k.w.Bind(k.Directory()), roster, notify, k.Now())
}

// NoteTold notes that the planner has personally told a supplier whether the supplier is needed.
type NoteTold struct {
	Person string
}

func (c *NoteTold) validate() error { return requireID("person", c.Person) }

func (c *NoteTold) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	return Result{NotFound: !k.w.Participants.NoteTold(c.Person, k.Now())}, nil
}

// Welcome is the command for [messaging.Messenger.Welcome].
type Welcome struct {
	Notify map[string]bool `json:"notify,omitempty"`
	Loaded bool            `json:"loaded,omitempty"`
}

func (c *Welcome) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	k.w.Welcome(k.Directory(), c.Notify, c.Loaded, k.Now())
	k.reschedule()
	return Result{}, nil
}
