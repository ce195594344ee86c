package outbox

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

const (
	maxPurges = 10_000 // that wait for other rows; further ones keep their places
	// pastAfter is how long after the beginning of its last day a wedding is over in every time zone.
	pastAfter = 48 * time.Hour
)

// purge is a change that only removes a past wedding, or parts of one. That is slow and nobody waits for it, so the rows about
// other weddings pass it. Its rows stay in the table meanwhile.
type purge struct {
	last    row
	wedding string // the key of the record
}

// postponePurge reports whether the change that ends with a row is a purge, and postpones it if so.
func (s *session) postponePurge(ctx context.Context, last row) (bool, error) {
	if last.Change == nil || len(s.purges) >= maxPurges || !last.isUnclaimedRemoval() {
		return false, nil
	}
	w, _ := last.write() // it is valid
	entry := s.cfg.Weddings.Lookup(string(w.Wedding))
	if entry == nil || !isPast(entry, s.cfg.Now()) {
		return false, nil
	}
	rows, err := s.table.change(ctx, *last.Change)
	if err != nil || slices.ContainsFunc(rows, func(r row) bool { return !r.isUnclaimedRemoval() }) {
		return false, err
	}
	s.purges = append(s.purges, purge{last: last, wedding: entry.Key})
	return true, nil
}

func (r row) isUnclaimedRemoval() bool {
	w, err := r.write()
	return err == nil && r.Position == nil && strings.HasPrefix(w.Operation, "remove_")
}

// isPast reports whether all the days on which anyone may expect a wedding are over.
func isPast(e *wedding.Entry, now time.Time) bool {
	if e.Day() == "" || e.Postponed {
		return false
	}
	last := slices.Max(slices.Concat(e.Former, e.Days, []string{e.Day()}))
	return last <= now.Add(-pastAfter).UTC().Format(time.DateOnly)
}

// postponedChanges returns the keys of the changes that other rows pass. The result is not nil, because SQL would take that for NULL.
func (s *session) postponedChanges() []string {
	keys := make([]string, 0, len(s.purges))
	for _, p := range s.purges {
		keys = append(keys, *p.last.Change)
	}
	for key, f := range s.farewells {
		if time.Now().Before(f.checkAt) {
			keys = append(keys, key)
		}
	}
	return keys
}

// finishPurge carries out the postponed change with an index.
func (s *session) finishPurge(ctx context.Context, at int) error {
	last := s.purges[at].last
	s.purges = slices.Delete(s.purges, at, at+1)
	return s.writeChange(ctx, last)
}

// finishPurgesBefore carries out the purges that some rows must not pass, because they may be about the same weddings.
func (s *session) finishPurgesBefore(ctx context.Context, rows ...row) error {
	if len(s.purges) == 0 {
		return nil
	}
	named := map[string]bool{}
	for _, r := range rows {
		for _, id := range r.possibleWeddings() {
			if entry := s.cfg.Weddings.Lookup(id); entry != nil {
				named[entry.Key] = true
			}
		}
	}
	for {
		at := slices.IndexFunc(s.purges, func(p purge) bool { return named[p.wedding] })
		if at < 0 {
			return nil
		}
		if err := s.finishPurge(ctx, at); err != nil {
			return err
		}
	}
}

// possibleWeddings returns the IDs by which a row may name a wedding. An invalid row has none.
func (r row) possibleWeddings() (ids []string) {
	if r.Writes {
		w, _ := r.write()
		return []string{string(w.Wedding), event.ParseWeddingName(string(w.Wedding)).ID}
	}
	b, _ := r.broadcast()
	for _, channel := range b.Channels {
		ev := &event.Event{Channel: channel, WeddingID: b.WeddingID, Payload: b.Payload}
		for _, name := range ev.WeddingNames(nil) {
			ids = append(ids, name.String(), name.ID)
		}
		ids = append(ids, strings.Split(channel, ":")...) // a mapping can capture any segment as the ID
	}
	return ids
}
