package privacy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	tombstonesKey = "tombstones" // in the "config" bucket
	tombstoneLife = 90 * 24 * time.Hour
	maxTombstones = 4000 // erased IDs and addresses that an older row cannot bring back; if exceeded: the oldest are forgotten
)

// Tombstones says when couples and people were erased, so that what was written earlier does not bring them back. It has only hashes of
// their IDs and addresses, oldest first.
type Tombstones []tombstone

type tombstone struct {
	Name string    `json:"name"` // the hash of an event.WeddingName, or of a result of personName
	At   time.Time `json:"at"`
}

// Since returns the erasures after a time.
func (all Tombstones) Since(at time.Time) Tombstones {
	return all[sort.Search(len(all), func(i int) bool { return all[i].At.After(at) }):]
}

// ErasedAt returns when the wedding with a name was last erased, or zero.
func (all Tombstones) ErasedAt(name event.WeddingName) time.Time {
	explicit := event.WeddingName{Kind: cmp.Or(name.Kind, event.WeddingID), ID: name.ID}
	return all.last(name.ID, explicit.String())
}

// HasPerson reports whether a person was erased from all data, or from that of an agency, which may be empty. key is the result of
// address.Key or, for a supplier, the owner as a string.
func (all Tombstones) HasPerson(agency, key string) bool {
	return !all.last(personName("", key), personName(agency, key)).IsZero()
}

// Mention reports whether JSON has an address for which HasPerson is true.
func (all Tombstones) Mention(agency string, data []byte) bool {
	return len(all) > 0 && slices.ContainsFunc(addressKeysIn(data), func(key string) bool { return all.HasPerson(agency, key) })
}

// last returns the time of the newest tombstone with any of some names, or zero.
func (all Tombstones) last(names ...string) time.Time {
	hashes := collect.Map(names, hashOf)
	for _, t := range slices.Backward(all) {
		if slices.Contains(hashes, t.Name) {
			return t.At
		}
	}
	return time.Time{}
}

func personName(agency, key string) string { return "person\n" + agency + "\n" + key }

// tombstoneNames returns a couple's IDs, or a person's addresses and the suppliers whom they reach. An agency has none.
func (who *Subject) tombstoneNames() (names []string) {
	for _, one := range who.All {
		switch {
		case one.Person != "":
			for _, key := range one.Names() {
				names = collect.AppendNew(names, personName(one.Agency, key))
			}
		case one.Wedding != "":
			names = append(names, event.WeddingName{Kind: one.Kind, ID: one.Name}.String())
		}
	}
	for _, matches := range who.matches {
		for _, m := range matches {
			names = collect.AppendNew(names, personName(who.All[0].Agency, m.Key))
		}
	}
	return names
}

// Tombstones returns the recent erasures.
func (s *Service) Tombstones(ctx context.Context) (Tombstones, error) {
	stored, err := s.ConfigBucket().Get(ctx, tombstonesKey)
	if err != nil && !errors.Is(err, stream.ErrNotFound) {
		return nil, err
	}
	return s.decodeTombstones(stored), nil
}

func (s *Service) decodeTombstones(stored stream.Value) (all Tombstones) {
	if len(stored.Data) > 0 && event.Decode(stored.Data, &all) != nil {
		s.Log.Warn().Msg("cannot decode the times of erasures; ignoring them")
		return nil
	}
	return all
}

// AddTombstones notes the erasure of a couple or a person.
func (s *Service) AddTombstones(ctx context.Context, who *Subject) error {
	names := who.tombstoneNames()
	if len(names) == 0 {
		return nil
	}
	_, err := logops.Change(ctx, s.ConfigBucket().Patient(), tombstonesKey, func(stored stream.Value) ([]byte, error) {
		now := s.Now().UTC()
		all := slices.DeleteFunc(s.decodeTombstones(stored), func(t tombstone) bool { return now.Sub(t.At) > tombstoneLife })
		for _, name := range names {
			all = append(all, tombstone{Name: hashOf(name), At: now})
		}
		slices.SortStableFunc(all, func(a, b tombstone) int { return a.At.Compare(b.At) })
		return event.Encode(all[max(0, len(all)-maxTombstones):])
	})
	if errors.Is(err, stream.ErrFull) { // a full store must not stop an erasure
		s.Log.Error().Err(err).Msg("there is no room to note an erasure, so an older row of the outbox can bring the data back")
		return nil
	}
	if err != nil {
		return fmt.Errorf("note the erasure: %w", err)
	}
	return nil
}

func hashOf(name string) string { return shorthash.Of(name, 12) }
