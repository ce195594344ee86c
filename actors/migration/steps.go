package migration

import (
	"context"
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/stream"
)

// convertWeddings stores every wedding in today's form; see [wedding.Wedding.Convert].
func (m *Migration) convertWeddings(ctx context.Context) error {
	var failed error // one wedding must not hold up the others
	err := m.Weddings.Journal.Weddings().Each(ctx, func(key string, data []byte) error {
		switch err := m.Weddings.Convert(ctx, key, data); {
		case errors.Is(err, stream.ErrUnavailable):
			return err
		case err != nil:
			failed = fmt.Errorf("wedding %.80q: %w", key, err)
		}
		return ctx.Err()
	})
	return errors.Join(err, failed)
}

// adoptContacts creates the contacts for the addresses that releases up to 1.2 have stored.
func (m *Migration) adoptContacts(ctx context.Context) error {
	adopted, err := m.Contacts.Adopt(ctx)
	if adopted > 0 {
		m.Weddings.Log.Info().Int("contacts", adopted).Msg("adopted contacts from an earlier release")
	}
	return err
}

// completeChoices lets the contacts who have chosen their event types in a release up to 1.7 get those that are declared later.
func (m *Migration) completeChoices(ctx context.Context) error {
	return m.Contacts.NoteOffered(ctx, m.OfferedTypes())
}

// importCalendars adds to the weddings the facts that releases up to 1.1 have stored in calendars. It waits until the weddings have the
// retained events, because a stranger's entry must not be the first trace of a wedding that has events.
func (m *Migration) importCalendars(ctx context.Context) error {
	for {
		if replayed, _ := m.Weddings.Journal.Routing.BacklogUpgraded(ctx); replayed { // the next poll retries
			break
		}
		if !backoff.Sleep(ctx, pollEvery) {
			return ctx.Err()
		}
	}
	remain, err := m.ImportCalendars(ctx)
	if err == nil && remain { // the import also deletes the entries that have expired
		return errAgainAtNextStart
	}
	return err
}

// rewriteWeddings saves a wedding again if its index entry lacks what later releases put there.
func (m *Migration) rewriteWeddings(ctx context.Context) error {
	if err := m.Weddings.Index.Await(ctx); err != nil {
		return err
	}
	var failed error // one wedding must not hold up the others
	err := m.eachWedding(ctx, func(w *wedding.Wedding, stored []byte) {
		if m.Weddings.Index.Agrees(w.Key(), w, stored) {
			return
		}
		if _, err := m.Weddings.Do(ctx, w.Key(), &keeper.Prune{}); err != nil {
			failed = err
		}
	})
	return errors.Join(err, failed)
}

// eachWedding calls do for every stored wedding. It leaves out aliases, and damaged weddings, which the sweep rebuilds.
func (m *Migration) eachWedding(ctx context.Context, do func(w *wedding.Wedding, stored []byte)) error {
	return m.Weddings.Journal.Weddings().Each(ctx, func(_ string, data []byte) error {
		if w, err := keeper.Decode(data); err == nil && w.AliasOf == "" {
			do(w, data)
		}
		return ctx.Err()
	})
}
