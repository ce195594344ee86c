package weddings

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// deletionPoll is the pause of a caller that waits for a deletion's progress.
const deletionPoll = 50 * time.Millisecond

// Delete removes a wedding after its participants have been told that they no longer work on it. Those whom a possible
// duplicate needs hear from that duplicate instead. The wedding's events stay in the log.
//
// If version is not nil and the wedding has another one, Delete changes nothing and returns facts.ErrChanged. Otherwise
// patches wait while the participants are notified.
func (c *Client) Delete(ctx context.Context, w *wedding.Wedding, version *uint64) (err error) {
	id := w.Name().String() // its key may be another wedding's ID
	if version != nil {
		if err := c.commandAt(ctx, id, version, &keeper.Close{}); err != nil {
			return err
		}
	}
	if err := c.s.AwaitRouted(ctx, w); err != nil {
		return err
	}
	if w, err = c.Get(ctx, id); err != nil {
		return err
	}
	if err := c.transferSuppliers(ctx, w); err != nil {
		return err
	}
	for _, p := range w.Participants.Active() {
		if err := c.Dismiss(ctx, id, p.ID, nil); err != nil && !errors.Is(err, facts.ErrNotFound) {
			return err
		}
	}
	for {
		if w, err = c.Get(ctx, id); err != nil {
			return err
		}
		if len(w.Notices) == 0 {
			if err := c.s.Deletions().Note(ctx, w); err != nil {
				return err
			}
			return c.s.Command(ctx, id, &keeper.Delete{})
		}
		if !backoff.Sleep(ctx, deletionPoll) {
			return ctx.Err()
		}
	}
}

// DeletedAt returns when the wedding with a name was recently deleted, other than through the outbox. Otherwise it returns zero.
func (c *Client) DeletedAt(ctx context.Context, name event.WeddingName) (time.Time, error) {
	d, err := c.s.Deletions().Last(ctx, name)
	if d == nil || d.ByOutbox {
		return time.Time{}, err
	}
	return d.At, nil
}

// transferSuppliers leaves the suppliers of a wedding that is about to be deleted to the possible duplicates that still need
// them, so that they are not sent away.
func (c *Client) transferSuppliers(ctx context.Context, w *wedding.Wedding) error {
	duplicates, err := c.Twins(ctx, w)
	if len(duplicates) == 0 {
		return err
	}
	left := collect.Map(w.Participants, (*team.Participant).PersonKey)
	for _, duplicate := range duplicates {
		works := func(person string) bool { return slices.Contains(duplicate.Owners, person) }
		people := collect.Filter(left, works)
		if len(people) == 0 || duplicate.Cancelled || !duplicate.OnOrAfter(c.s.Now()) {
			continue
		}
		inherit := &keeper.Inherit{Duplicate: w.Key(), People: people, Doubtful: w.Entry().Likeness(duplicate) != wedding.SameCouple}
		switch err := c.transfer(ctx, w.Name().String(), duplicate.ID, inherit); {
		case err == nil && inherit.Doubtful: // the supplier may take it for any of the similar weddings
		case err == nil:
			left = slices.DeleteFunc(left, works)
		case !errors.Is(err, facts.ErrNotFound): // the possible duplicate may have been deleted meanwhile
			return err
		}
	}
	return nil
}

// transfer moves what some people were told from one wedding to another. If it is interrupted, both have it.
func (c *Client) transfer(ctx context.Context, from, to string, inherit *keeper.Inherit) error {
	if err := c.s.Command(ctx, from, &keeper.Flush{}); err != nil {
		return err
	}
	if err := c.s.Command(ctx, to, inherit); err != nil || inherit.Doubtful {
		return err
	}
	return c.s.Command(ctx, from, &keeper.Relinquish{People: inherit.People})
}
