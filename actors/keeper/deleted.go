package keeper

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/journal/logparts"
	"github.com/wedsync/wedsync/cluster/stream"
)

// deletionsBucket remembers deleted weddings for as long as webhooks' IDs, which covers the senders' retries.
const deletionsBucket = "seen"

func deletionKey(name event.WeddingName) string {
	name.Kind = cmp.Or(name.Kind, event.WeddingID)
	return "deleted." + facts.Hash(name.String())
}

// Deletion describes the deletion of a wedding.
type Deletion struct {
	At time.Time `json:"at"`
	// ByOutbox is set if a row of the outbox has asked for it. The rows that were waiting there at that time are newer than that one.
	ByOutbox bool `json:"byOutbox,omitempty"`
}

// Deletions remembers the weddings that were deleted in the last days.
type Deletions struct {
	journal *logparts.Log
	now     func() time.Time
}

// Deletions returns the recent deletions.
func (s *Service) Deletions() Deletions { return Deletions{journal: s.Journal, now: s.Now} }

// Note remembers the IDs of a wedding that is about to be deleted.
func (ds Deletions) Note(ctx context.Context, w *wedding.Wedding) error {
	note, _ := event.Encode(Deletion{At: ds.now().Truncate(time.Microsecond), ByOutbox: isFromOutbox(ctx)}) // the time is valid
	bucket, err := ds.journal.KV(ctx, deletionsBucket)
	for _, name := range w.Entry().Names() {
		if err == nil {
			_, err = bucket.Put(ctx, deletionKey(name), note)
		}
	}
	return err
}

// Last returns the last deletion of a wedding with a name, or nil if there was none in the last days.
func (ds Deletions) Last(ctx context.Context, name event.WeddingName) (*Deletion, error) {
	bucket, err := ds.journal.KV(ctx, deletionsBucket)
	if err != nil {
		return nil, err
	}
	stored, err := bucket.Get(ctx, deletionKey(name))
	if errors.Is(err, stream.ErrNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	d := new(Deletion)
	_ = event.Decode(stored.Data, d) // the note of release 1.7 has no time
	return d, nil
}

// Has reports whether a wedding with a name is known to have been deleted in the last days.
func (ds Deletions) Has(ctx context.Context, name event.WeddingName) bool {
	d, _ := ds.Last(ctx, name) // an unreadable deletion is not known
	return d != nil
}

// predatesDeletion reports whether a statement was made before its wedding was deleted. Its event has then waited in the outbox, for
// routing, or to be forwarded.
func (k *Keeper) predatesDeletion(ctx context.Context, s *facts.Statement, name event.WeddingName) (bool, error) {
	d, err := k.Deletions().Last(ctx, name)
	if d == nil {
		return false, err
	}
	made := time.UnixMicro(s.Stamp.Accepted)
	if !d.ByOutbox {
		made = made.Add(-k.waited)
	}
	return made.Before(d.At), nil
}
