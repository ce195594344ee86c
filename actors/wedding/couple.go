package wedding

import (
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Couple returns the owner that the couple is, and the channels on which they follow the wedding. It is not one of the participants.
func (w *Wedding) Couple() *team.Participant {
	id, channels := w.CoupleChannels(w.ID)
	name := event.ParseWeddingName(id)
	if name.Kind == event.BareID {
		name.Kind = event.CoupleID
	}
	return &team.Participant{Owner: facts.Owner{string(name.Kind) + "Id": name.ID}, Channels: channels}
}
