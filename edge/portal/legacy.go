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
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Earlier releases stored each wedding's facts in the calendars. These entries are imported into the weddings once.
// They remain in the calendar until they expire, because nodes of those releases serve their feeds from them.

// oldEntry is a wedding as earlier releases store it in a calendar.
type oldEntry struct {
	details
	Changed  time.Time `json:"changed"`
	Sequence int       `json:"sequence,omitempty"`
	Aliases  []string  `json:"weddingIds,omitempty"` // the wedding's other IDs, as anyone may have stated them
	Channels []string  `json:"channels,omitempty"`   // the channels that its events came from
}

// importRetry is the delay after a failed import.
const importRetry = 10 * time.Second

// use gives the calendars their weddings, unless they have some, and starts the import.
func (c *Calendars) use(weddings *weddings.Client) {
	if weddings == nil || !c.weddings.CompareAndSwap(nil, weddings) {
		return
	}
	c.running.Go(func() { c.cfg.Jobs.Loop(c.life, "calendar-import", c.runImport) })
}

// runImport imports every calendar. It retries until it succeeds or ctx is done.
func (c *Calendars) runImport(ctx context.Context) {
	if c.cfg.AwaitReplay != nil { // otherwise a stranger's entry would be the first trace of a wedding that has events
		c.cfg.AwaitReplay(ctx)
		c.replayed.Store(ctx.Err() == nil)
	}
	for {
		err := c.importAll(ctx)
		if err == nil || ctx.Err() != nil {
			return
		}
		c.cfg.Logger.Warn().Err(err).Msg("could not import the weddings of every stored calendar; retrying")
		if !backoff.Sleep(ctx, importRetry) {
			return
		}
	}
}

// ReadAll imports the entries that nodes of earlier releases have stored since the last import.
//
// Deprecated: Calendars read the weddings, and import such entries at start-up and when they are requested.
func (c *Calendars) ReadAll(ctx context.Context) error { return c.importAll(ctx) }

// importAll imports every calendar, starting with the couples' calendars.
func (c *Calendars) importAll(ctx context.Context) error {
	var couples, suppliers []string
	err := each(ctx, c.cfg.Bucket, calendarPrefix, func(id string, data []byte) error {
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
		return nil
	})
	for _, id := range slices.Concat(couples, suppliers) {
		err = errors.Join(err, c.importCalendar(ctx, id))
	}
	return err
}

func (c *calendar) needsImport() bool { return !c.Imported && len(c.Old) > 0 }

// importNow imports a calendar that is about to be shown. A full log does not prevent that.
func (c *Calendars) importNow(ctx context.Context, id string) error {
	if err := c.importCalendar(ctx, id); !errors.Is(err, errUnmarked) {
		return err
	}
	return nil
}

// errUnmarked means that a calendar was imported, but that there was no room to mark it.
var errUnmarked = errors.New("the calendar is not marked as imported")

// importCalendar imports a calendar's entries and then marks the calendar. After a crash in between, the repeated
// import changes nothing.
func (c *Calendars) importCalendar(ctx context.Context, id string) error {
	weddings := c.weddings.Load()
	if weddings == nil {
		return errNoWeddings
	}
	if err := c.importing.Acquire(ctx, 1); err != nil {
		return err
	}
	defer c.importing.Release(1)
	add, final := weddings.ImportPrivate, c.replayed.Load()
	if final {
		add = weddings.Import
	}
	one, err := c.change(ctx, id, func(one *calendar) (bool, error) {
		if pruned := one.prune(c.cfg.Now()); !one.needsImport() {
			return pruned, nil
		}
		if _, err := c.followGrant(ctx, one); err != nil {
			return false, err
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
		err := group.Wait()
		one.Imported = final && err == nil
		return one.Imported, err
	})
	if one != nil && one.Imported && errors.Is(err, journal.ErrFull) {
		return errors.Join(errUnmarked, err)
	}
	return err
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
	weddings := c.weddings.Load()
	if weddings == nil || id == "" {
		return nil, nil
	}
	w, err := weddings.Get(ctx, id)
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
		if weddings := c.weddings.Load(); weddings != nil {
			if err := weddings.EraseImported(ctx, id, one.Owner); err != nil {
				return err
			}
		}
		delete(one.Old, id)
		delete(one.Served, hashOf(id))
	}
	return nil
}
