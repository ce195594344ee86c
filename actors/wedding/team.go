package wedding

import (
	"time"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Active returns the participants that have not been removed.
func (w *Wedding) Active() []*team.Participant { return w.team().Active() }

// Roster returns copies of the participants, for [Wedding.TellRemoved].
func (w *Wedding) Roster() []team.Participant { return w.team().Roster() }

// ParticipantOf returns the participant that an owner is, or nil.
func (w *Wedding) ParticipantOf(owner facts.Owner) *team.Participant {
	return w.team().ParticipantOf(owner)
}

// ParticipantByID returns the participant with an ID, or nil.
func (w *Wedding) ParticipantByID(id string) *team.Participant { return w.team().ParticipantByID(id) }

// ParticipantOn returns the participant whom a channel reaches, or nil.
func (w *Wedding) ParticipantOn(channel string) *team.Participant {
	return w.team().ParticipantOn(channel)
}

// ParticipantsOf returns the roles of a person. There are none if the person is not a participant.
func (w *Wedding) ParticipantsOf(key string) []*team.Participant { return w.team().ParticipantsOf(key) }

// RemovedSince reports whether an owner was removed after a statement was accepted. Its event may be routed only now, for example
// after a takeover, and must not reach the supplier as it was published.
func (w *Wedding) RemovedSince(owner facts.Owner, s *facts.Statement) bool {
	return w.team().RemovedSince(owner, s)
}

// NoteTold records that the planner has told a supplier whether to come. That settles a removal, and whatever a possible duplicate has
// said so far. It reports whether the supplier is or was a participant.
func (w *Wedding) NoteTold(key string, now time.Time) (found bool) {
	return w.team().NoteTold(key, now)
}
