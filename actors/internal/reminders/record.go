package reminders

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
)

// Recorder returns a Config.Record that writes each notice to the record log.
func Recorder(s *weddings.Service) func(context.Context, *wedding.Wedding, wedding.Notice) error {
	return func(ctx context.Context, w *wedding.Wedding, n wedding.Notice) error {
		c := confirmationOf(w, n, weddings.NewClient(s).Directory())
		return s.Journal.Record(ctx, c.ID, c.Record(s.Node))
	}
}

func confirmationOf(w *wedding.Wedding, n wedding.Notice, dir wedding.Directory) event.Confirmation {
	c := event.Confirmation{
		ID: noticeID(w, n), At: n.At, Kind: n.Kind, WeddingID: wedding.PublicID(w.ID), Version: n.Version,
		StartsAt: w.Start().UTC(), State: string(n.State),
	}
	if roles := w.ParticipantsOf(n.Person); len(roles) > 0 {
		c.Participant, c.Role = roles[0].ID, roles[0].Role
	} else {
		c.Pseudonym = w.Pseudonym(n.Person)
	}
	if n.Answer == nil {
		method, _ := dir.Describe(n.To) // a request to call has no address, and an integration may have been deleted
		c.Method = method.Kind
		return c
	}
	if c.Kind, c.Method = string(wedding.StateConfirmed), n.Answer.Via; n.Answer.Declined {
		c.Kind = string(wedding.Declined)
	}
	return c
}
