package portal

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/job"
)

// Releases up to 1.1 stored each wedding's facts in the calendars. The migration imports these entries into the weddings.
// They remain in the calendar until they expire, because its feed takes UIDs, sequence numbers and cancellations from them.

// oldEntry is a wedding as earlier releases store it in a calendar.
type oldEntry struct {
	details
	Changed  time.Time `json:"changed"`
	Sequence int       `json:"sequence,omitempty"`
	Aliases  []string  `json:"weddingIds,omitempty"` // the wedding's other IDs, as anyone may have stated them
	Channels []string  `json:"channels,omitempty"`   // the channels that its events came from
}

// Import adds the old entries of every calendar to the weddings, starting with the couples' calendars, and deletes the
// entries that have expired. It reports whether any remain. The weddings must already have the retained events.
func (c *Calendars) Import(ctx context.Context) (remain bool, err error) {
	var couples, suppliers []string
	err = each(ctx, c.cfg.Bucket, calendarPrefix, func(id string, data []byte) error {
		var one calendar
		switch err := json.Unmarshal(data, &one); {
		case err != nil:
			c.cfg.Logger.Warn().Err(err).Str("calendar", id).Msg("cannot decode a stored calendar; its weddings are not imported")
		case !one.prune(c.cfg.Now()) && !one.needsImport():
		case one.Owner.Couple() != "":
			couples = append(couples, id)
		default:
			suppliers = append(suppliers, id)
		}
		remain = remain || len(one.Old) > 0
		return nil
	})
	for _, id := range slices.Concat(couples, suppliers) {
		err = errors.Join(err, c.importCalendar(ctx, id))
	}
	return remain, err
}

func (c *calendar) needsImport() bool { return !c.Imported && len(c.Old) > 0 }

// importCalendar imports a calendar's entries and then marks the calendar. After a crash in between, the repeated
// import changes nothing.
func (c *Calendars) importCalendar(ctx context.Context, id string) error {
	return c.changeOld(ctx, id, func(one *calendar) (bool, error) {
		if pruned := one.prune(c.cfg.Now()); !one.needsImport() {
			return pruned, nil
		}
		one.Imported = true
		return true, c.addEntries(ctx, one, c.cfg.Weddings.Import)
	})
}

// importPrivately keeps a calendar complete until the migration has imported it. Only its owner sees the entries.
func (c *Calendars) importPrivately(ctx context.Context, id string) error {
	return c.changeOld(ctx, id, func(one *calendar) (bool, error) {
		one.prune(c.cfg.Now())
		return false, c.addEntries(ctx, one, c.cfg.Weddings.ImportPrivate)
	})
}

// changeOld is like change, but lets one edit run at a time, so that an import does not undo an erasure.
func (c *Calendars) changeOld(ctx context.Context, id string, edit func(*calendar) (bool, error)) error {
	if err := c.importing.Acquire(ctx, 1); err != nil {
		return err
	}
	defer c.importing.Release(1)
	_, err := c.change(ctx, id, edit)
	return err
}

// addEntries calls add for each old entry that the calendar's owner may still see.
func (c *Calendars) addEntries(ctx context.Context, one *calendar, add func(context.Context, string, *wedding.CalendarEntry) error) error {
	if _, err := c.followGrant(ctx, one); err != nil {
		return err
	}
	group, ctx := job.WithContext(ctx)
	group.SetLimit(weddingsAtOnce)
	for id, e := range one.Old {
		if e.details == (details{}) { // it only records that IDs belong together
			continue
		}
		group.Go(func() error {
			return add(ctx, id, &wedding.CalendarEntry{
				Owner: one.Owner, Couple: e.Couple, Start: e.Start, End: e.End, AllDay: e.AllDay, Place: e.Venue,
				Cancelled: e.Cancelled, Changed: e.Changed, Channels: e.Channels,
			})
		})
	}
	return group.Wait()
}

// prune drops the old entries that have expired or have an oversized ID, and reports whether there were any.
func (c *calendar) prune(now time.Time) bool {
	before := len(c.Old)
	maps.DeleteFunc(c.Old, func(id string, e oldEntry) bool {
		return now.Sub(cmp.Or(e.Start, e.Changed)) > wedding.KeptFor || len(id) > event.MaxIDBytes
	})
	return len(c.Old) < before
}

// Find counts the entries about a couple or person that earlier releases stored in the calendars, under any ID of the
// wedding. If remove is true, it deletes them and the records that were imported from them. Otherwise it passes each
// entry as JSON to found, which may be nil.
//
// Call Find before the subject's wedding is erased. It needs the wedding's other IDs.
func (c *Calendars) Find(ctx context.Context, who *event.DataSubject, remove bool, found func([]byte)) (count int, err error) {
	s := c.newSearch(who, remove, found)
	if s.ids, err = c.idsOfWedding(ctx, who.Wedding); err != nil {
		return 0, err
	}
	if err := c.importing.Acquire(ctx, 1); err != nil {
		return 0, err
	}
	defer c.importing.Release(1)
	err = each(ctx, c.cfg.Bucket, calendarPrefix, func(id string, _ []byte) error {
		var theirs map[string]oldEntry
		_, err := c.change(ctx, id, func(one *calendar) (bool, error) {
			if theirs = s.weddingsIn(one); !remove || len(theirs) == 0 {
				return false, nil
			}
			return true, c.eraseEntries(ctx, one, theirs)
		})
		for _, id := range slices.Sorted(maps.Keys(theirs)) {
			s.report(entryOf(id, theirs[id]))
		}
		return err
	})
	return s.count, err
}

// weddingsIn returns the subject's entries in a calendar. They include the entries that the same calendar
// stores under another ID of a matching wedding. IDs are not followed into other calendars, because anyone who
// can publish an event could then link a stranger's wedding to their own.
func (s *search) weddingsIn(one *calendar) map[string]oldEntry {
	if !s.who.Covers(one.Owner) {
		return nil
	}
	theirs := map[string]oldEntry{}
	for id, w := range one.Old {
		if !slices.Contains(s.ids, id) && !s.in(entryOf(id, w)) && !slices.ContainsFunc(w.Channels, s.inChannel) {
			continue
		}
		theirs[id] = w
		for _, alias := range w.Aliases {
			if other, ok := one.Old[alias]; ok && s.who.Wedding != "" {
				theirs[alias] = other
			}
		}
	}
	return theirs
}

// idsOfWedding returns all IDs of the wedding with the given ID, if it is known.
func (c *Calendars) idsOfWedding(ctx context.Context, id string) ([]string, error) {
	if id == "" {
		return nil, nil
	}
	w, err := c.cfg.Weddings.Get(ctx, id)
	switch {
	case errors.Is(err, facts.ErrNotFound):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return idsOf(w.ID, w.Aliases), nil
}

// eraseEntries removes old entries from a calendar, and erases the records that were imported from them.
func (c *Calendars) eraseEntries(ctx context.Context, one *calendar, entries map[string]oldEntry) error {
	for id := range entries {
		if err := c.cfg.Weddings.EraseImported(ctx, id, one.Owner); err != nil {
			return err
		}
		delete(one.Old, id)
		delete(one.Served, hashOf(id))
	}
	return nil
}
