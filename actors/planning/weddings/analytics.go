package weddings

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/keeper/privacy"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/stream"
)

// ForAnalytics is an model.WeddingScan of the stored weddings. It starts no actor.
func (c *Client) ForAnalytics(ctx context.Context, found func(*model.Wedding) error) error {
	return c.forAnalytics(ctx, c.s.Journal.Weddings().Each, found)
}

// ChangesForAnalytics returns the changes that bring the copy of the weddings up to date after a subject's erasure. They include the
// weddings that have been saved or removed since the copy, because it may have a mention that they no longer have.
func (c *Client) ChangesForAnalytics(who *privacy.Subject) model.WeddingChanges {
	return func(ctx context.Context, copied []string, since time.Time, found func(*model.Wedding) error) ([]string, error) {
		outdated := maps.Clone(who.Searched)
		saved := c.s.Journal.Weddings().Search(func(string, []byte) bool { return true })
		if err := cmp.Or(saved.SkipBefore(ctx, since.Add(-logops.Skew)), c.s.Index.Await(ctx)); err != nil {
			return nil, err
		}
		if err := saved.Each(ctx, func(key string, _ []byte) error {
			outdated[key] = true
			return nil
		}); err != nil {
			return nil, err
		}
		for _, key := range copied {
			if c.s.Index.At(key) == nil {
				outdated[key] = true
			}
		}
		keys := slices.Collect(maps.Keys(outdated))
		return keys, c.forAnalytics(ctx, c.storedAt(keys), found)
	}
}

// storedScan calls do for some stored weddings, and stops at its first error.
type storedScan func(ctx context.Context, do func(key string, data []byte) error) error

// storedAt returns a scan of those weddings with the given keys that exist.
func (c *Client) storedAt(keys []string) storedScan {
	return func(ctx context.Context, do func(string, []byte) error) error {
		for _, key := range keys {
			stored, err := c.s.Journal.Weddings().Get(ctx, key)
			if err == nil {
				err = do(key, stored.Data)
			}
			if err != nil && !errors.Is(err, stream.ErrNotFound) {
				return err
			}
		}
		return nil
	}
}

func (c *Client) forAnalytics(ctx context.Context, scan storedScan, found func(*model.Wedding) error) error {
	gaps, err := c.s.Gaps(ctx)
	if err = cmp.Or(err, c.s.Suppressions.Await(ctx)); err != nil {
		return err
	}
	dir := c.Directory()
	return scan(ctx, func(key string, data []byte) error {
		w, err := keeper.Decode(data)
		if err != nil || w.AliasOf != "" || w.Private != nil {
			return nil // the sweep rebuilds a damaged wedding
		}
		w.Recover(gaps)
		w.SetPolicy(c.s.Policy())
		c.s.ShowRoles(w)
		v := w.Outline()
		out := model.Wedding{
			Key: key, IDs: append([]string{w.ID}, w.Aliases...), Agency: w.Agency, Couple: v.Couple, Venue: v.Place,
			Status: v.Status, Postponed: v.Postponed, Start: v.Start, StartsAt: w.Facts.Start().Time, OverAt: w.Snapshot().OverAt(),
		}
		if v.GuestCount != nil {
			out.Guests = new(int64(*v.GuestCount))
		}
		for row, confirmed := range w.Checker().Attendees(w.Bind(dir)) {
			p := model.Participant{ID: row.ID, Supplier: row.Person, Name: row.Name, Role: row.Role, State: string(row.State), Reason: row.Reason, Confirmed: confirmed}
			if role := w.Participants.ParticipantByID(row.Participant); role != nil {
				p.JoinedAt = role.Joined
			}
			if row.Answer != nil {
				p.AnsweredAt = &row.Answer.At
			}
			out.Participants = append(out.Participants, p)
		}
		return found(&out)
	})
}
