package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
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

// passOn prepares the messages about the statements that have made the current version. The participants are compared after every
// change, but the couple only after one that their own channel lacks.
func (w *Wedding) passOn(statements []*facts.Statement, now time.Time) {
	news := collect.Filter(statements, func(s *facts.Statement) bool { return !s.Quiet && !s.Silent })
	if len(news) == 0 || w.Private != nil {
		return
	}
	w.beginTelling()
	concernsCouple := func(c facts.Change) bool { return c.Version == w.Version && !facts.IsBooking(c.Fact) }
	if !w.CoupleDue.IsZero() || !slices.ContainsFunc(w.History, concernsCouple) {
		return
	}
	couple := w.Couple()
	routed := slices.ContainsFunc(news, func(s *facts.Statement) bool { return slices.Contains(couple.Channels, s.Channel) })
	if !routed && w.isReachable(couple) {
		w.CoupleDue = now.Add(messaging.SettleFor).UTC()
		w.Due = times.Earlier(w.Due, w.CoupleDue)
	}
}

// updateCouple sends the couple what they lack, if that is due. It returns when it must be called again, or zero.
func (w *Wedding) updateCouple(dir Directory, now time.Time) time.Time {
	if !w.CoupleDue.IsZero() && !now.Before(w.CoupleDue) {
		w.CoupleDue = time.Time{}
		w.Messenger().UpdateCouple(w.Bind(dir), now)
	}
	return w.CoupleDue
}
