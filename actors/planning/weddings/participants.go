package weddings

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// NoteTold notes that the planner has personally told a supplier whether the supplier is needed. It returns
// facts.ErrNotFound if the person has never been a participant.
func (c *Client) NoteTold(ctx context.Context, id, person string) error {
	return c.s.Command(ctx, id, &keeper.NoteTold{Person: person})
}

// RemovedRows returns the rows of removed participants; see [messaging.Table.RemovedRows]. There are none once the wedding is over.
func (c *Client) RemovedRows(w *wedding.Wedding) []messaging.Row {
	if w.Snapshot().Over(c.s.Now()) {
		return nil
	}
	return w.Table().RemovedRows(w.Bind(c.s.Directory()))
}

// SetParticipant adds or updates a participant, and creates the wedding if necessary. It returns an *event.FieldError
// if a limit is exceeded.
func (c *Client) SetParticipant(ctx context.Context, id string, p team.Participant) error {
	return c.s.Command(ctx, id, &keeper.SetParticipant{Participant: p})
}

// Dismiss removes a participant. If notify is not nil, it decides whether the participant is notified.
func (c *Client) Dismiss(ctx context.Context, id, participant string, notify *bool) error {
	return c.s.Command(ctx, id, &keeper.RemoveParticipant{ID: participant, Notify: notify})
}

// EachClash calls found for each of the participants who works on another wedding on one of their days at w. there is their entry
// in that wedding. Cancelled weddings and bookings do not count.
func (c *Client) EachClash(ctx context.Context, w *wedding.Wedding, participants []*team.Participant,
	found func(p *team.Participant, other *wedding.Entry, there *team.Participant),
) error {
	own := w.Entry()
	if own.Day() == "" || own.Cancelled || len(participants) == 0 {
		return nil
	}
	if err := c.s.Index.Await(ctx); err != nil {
		return err
	}
	entries := c.s.Index.SharingDates(own, func(e *wedding.Entry) bool {
		return !e.Cancelled && slices.ContainsFunc(participants, func(p *team.Participant) bool { return e.Admits(p.Owner) })
	})
	for _, e := range entries {
		other, err := c.s.At(ctx, e.Key)
		if err != nil {
			return err
		}
		for _, p := range participants {
			bookedThere := other != nil && other.Participants.ParticipantOf(p.Owner) != nil && !other.Snapshot().Withdrawn(p.Owner)
			if !bookedThere || w.Snapshot().Withdrawn(p.Owner) {
				continue
			}
			there := other.Participants.ParticipantOf(p.Owner)
			if dates := other.Snapshot().WorkDates(there); slices.ContainsFunc(w.Snapshot().WorkDates(p), func(date string) bool { return slices.Contains(dates, date) }) {
				found(p, other.Entry(), there)
			}
		}
	}
	return nil
}

// Readdress marks a participant's new contact as reachable and sends the current facts of this and the participant's other upcoming
// weddings there. The registry must already have the contact.
// old is the method that it replaces, or has only the integration. Readdress returns the errors of
// [messaging.Reminder.AskAgain].
func (c *Client) Readdress(ctx context.Context, w *wedding.Wedding, p *team.Participant, old tracking.Method, contact string) error {
	for _, m := range c.Directory().Methods(w, p) {
		entry, ok := c.s.Registry.Lookup(m.Integration)
		corrected := m.Contact == contact || address.Same(m.Contact, contact)
		if !ok || m.Integration != old.Integration || !corrected {
			continue
		}
		if err := c.s.Suppressions.Reenter(ctx, event.AgencyOf(p.Owner), c.s.AddressBook().SuppressionAddress(&entry.Integration, contact)); err != nil {
			return err
		}
		change := messaging.AddressChange{Right: m.Address, New: old.Contact != m.Contact}
		if old.Contact != "" && change.New {
			change.Wrong = old.Address
		}
		if err := c.s.Command(ctx, w.ID, &keeper.Readdress{Participant: p.ID, AddressChange: change}); err != nil {
			return err
		}
		return c.follow(ctx, w.Key(), &keeper.Readdress{Owner: p.Owner, AddressChange: change})
	}
	return messaging.ErrUnreachable
}

// followers is the number of weddings that follow a corrected address at a time.
const followers = 8

// follow runs a Readdress in every wedding that the owner works or has worked on, except the one with the given key.
func (c *Client) follow(ctx context.Context, except string, cmd *keeper.Readdress) error {
	if err := c.s.Index.Await(ctx); err != nil {
		return err
	}
	var all errgroup.Group
	all.SetLimit(followers)
	employed := func(e *wedding.Entry) bool { return e.HasHad(cmd.Owner) }
	for _, e := range c.s.Index.Find(wedding.Query{Match: employed}) {
		if e.Key != except {
			all.Go(func() error {
				_, err := c.s.Do(ctx, e.Key, cmd)
				return err
			})
		}
	}
	return all.Wait()
}

// OwnerOf returns the supplier whose channel this is, or nil.
func (c *Client) OwnerOf(channel string) facts.Owner {
	owner, _ := c.s.Registry.Owners.Of(channel)
	return owner
}

// Welcome sets whether each of some participants is notified; see [messaging.Messenger.Welcome]. It returns facts.ErrNotFound
// if there is no such wedding.
func (c *Client) Welcome(ctx context.Context, id string, notify map[string]bool, loaded bool) error {
	return c.s.Command(ctx, id, &keeper.Welcome{Notify: notify, Loaded: loaded})
}
