package wedding

import (
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Verify returns the person and the version of a token. It returns [facts.ErrNotFound] unless the token is valid for a current participant
// or recipient.
func (w *Wedding) Verify(token string) (key string, version uint64, err error) {
	return w.Signer().Verify(token, w.Tracker().PersonKeys())
}

// Former returns the person of a token that would be valid if they had not been removed from the wedding.
func (w *Wedding) Former(token string) (key string, ok bool) {
	left := collect.Filter(w.Participants, func(p *team.Participant) bool { return w.Participants.ParticipantOf(p.Owner) == nil })
	key, _, err := w.Signer().Verify(token, collect.Map(left, (*team.Participant).PersonKey))
	return key, err == nil
}
