package profiles

import (
	"context"
	"errors"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Finish stores the result of a profile delivery and which profile the vendor now has. It is safe to repeat: a
// stored created or updated outcome is kept. A crash between its two writes can report a new client as updated.
// Nothing is stored for a wedding that has been erased.
func (s *Syncer) Finish(ctx context.Context, d *event.Delivery, result *event.Result, kept event.ProfileOutcome) error {
	if s.Erased.Has(d) {
		return s.Journal.ForgetClient(ctx, d.Integration, d.EventID, d.WeddingID)
	}
	part, err := s.Journal.SyncedClient(ctx, d.Integration, d.EventID, d.WeddingID)
	if err != nil && !errors.Is(err, journal.ErrNotFound) {
		return err
	}
	c, err := s.Journal.Client(ctx, d.Integration, d.WeddingID)
	if err != nil {
		return err
	}
	arrived := result.Outcome == event.Delivered
	switch {
	case !arrived:
		part.Outcome, part.Reason = event.ProfileFailed, result.Reason
	case part.Outcome == event.ProfileCreated, part.Outcome == event.ProfileUpdated:
	case kept != "":
		part.Outcome, part.Reason = kept, ""
	case c.Had:
		part.Outcome, part.Reason = event.ProfileUpdated, ""
	default:
		part.Outcome, part.Reason = event.ProfileCreated, ""
	}
	part.V, part.ID, part.At = event.Version, d.WeddingID, s.Now().UTC()
	_, part.Hash, _ = strings.Cut(d.Profile, ".") // enqueue stores this too, but may not have done so yet
	err = s.Journal.ChangeClient(ctx, d.Integration, d.WeddingID, func(c *journal.Client) {
		switch {
		case arrived:
			c.Had, c.Hash = true, d.Profile
		case result.Attempts > 0:
			c.Hash = "" // the vendor may have stored the profile despite the failure
		}
		if c.Queued == d.ID {
			c.Queued = ""
		}
		c.At = part.At
	})
	if err == nil { // write this last, because a caller that sees the sync finish may start the next one
		err = s.Journal.PutSynced(ctx, d.Integration, d.EventID, part)
	}
	if err != nil || !s.Erased.Has(d) {
		return err
	}
	return s.Journal.ForgetClient(ctx, d.Integration, d.EventID, d.WeddingID)
}

// MarkPending marks a replayed profile delivery as pending.
func (s *Syncer) MarkPending(ctx context.Context, d *event.Delivery) error {
	part, err := s.Journal.SyncedClient(ctx, d.Integration, d.EventID, d.WeddingID)
	switch {
	case err == nil:
		part.Outcome, part.Reason, part.At = event.ProfilePending, "", d.RoutedAt
		err = s.Journal.PutSynced(ctx, d.Integration, d.EventID, part)
	case errors.Is(err, journal.ErrNotFound): // the sync has expired
		err = nil
	}
	if err != nil {
		return err
	}
	return s.Journal.ChangeClient(ctx, d.Integration, d.WeddingID, func(c *journal.Client) { c.Queued, c.At = d.ID, d.RoutedAt })
}
