package portal

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
)

// The event log keeps events for only a few days, but a wedding stays in a calendar for over a year. Each owner's
// weddings are therefore stored in the "config" bucket. New events are applied whenever the calendar is requested,
// and once an hour.

// CalendarConfig configures [OpenCalendars]. Bucket and History are required.
type CalendarConfig struct {
	Bucket  CalendarBucket // the event log's "config" bucket
	History History
	Logger  zerolog.Logger
	Now     func() time.Time // default time.Now
}

// CalendarBucket stores calendars. [journal.Bucket] implements it.
type CalendarBucket interface {
	Codes
	Delete(ctx context.Context, key string) error
	WatchKeys(ctx context.Context, filter string, change func(journal.Change), ready func()) error
}

// History reads published events. [journal.Journal] implements it.
type History interface {
	HistoryFrom(ctx context.Context, pattern string, after uint64, limit int) ([]journal.Entry, error)
}

var (
	_ CalendarBucket = (*journal.Bucket)(nil)
	_ History        = (*journal.Journal)(nil)
	_ api.Calendars  = (*Calendars)(nil)
)

// Calendars maintains a calendar of weddings for each owner who has used the portal. It is safe for concurrent
// use.
type Calendars struct {
	cfg    CalendarConfig
	cancel context.CancelFunc
	reads  sync.WaitGroup
}

const (
	calendarPrefix = "portal-calendar."
	readEvery      = time.Hour // must be much shorter than the event log's retention
	readAtOnce     = 500       // events per read
	keptAfter      = 400 * 24 * time.Hour
	weddingsKept   = 1000 // per calendar; the earliest are dropped first
	nameKept       = 200  // maximum length of a name, in characters
)

// calendar is the stored form of an owner's calendar.
type calendar struct {
	V        int                `json:"v"`
	Owner    map[string]string  `json:"owner"`
	Secret   string             `json:"secret"` // part of the feed URL; stored in clear, like the weddings it protects
	Name     string             `json:"name"`   // the name of the planner's product
	Language string             `json:"language"`
	Read     map[string]uint64  `json:"read"`     // sequence of the last event read, by channel pattern
	Weddings map[string]wedding `json:"weddings"` // by wedding ID

	revision uint64 // 0 if not stored yet
}

// wedding is one entry of a calendar.
type wedding struct {
	Couple    string    `json:"couple,omitempty"`
	Start     time.Time `json:"start,omitzero"` // zero if the date is unknown
	End       time.Time `json:"end,omitzero"`
	AllDay    bool      `json:"allDay,omitempty"` // only the date is known
	Venue     string    `json:"venue,omitempty"`
	Cancelled bool      `json:"cancelled,omitempty"`
	Changed   time.Time `json:"changed"`
	Sequence  int       `json:"sequence,omitempty"` // number of changes
}

// OpenCalendars starts a goroutine that updates every calendar once an hour, until [Calendars.Close] is called.
func OpenCalendars(cfg CalendarConfig) (*Calendars, error) {
	if cfg.Bucket == nil || cfg.History == nil {
		return nil, errors.New("portal: CalendarConfig.Bucket and History are required")
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	ctx, cancel := context.WithCancel(context.Background())
	c := &Calendars{cfg: cfg, cancel: cancel}
	c.reads.Go(func() {
		tick := time.NewTicker(readEvery)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				if err := c.ReadAll(ctx); err != nil && ctx.Err() == nil {
					c.cfg.Logger.Warn().Err(err).Msg("could not update every calendar; retrying in an hour")
				}
			case <-ctx.Done():
				return
			}
		}
	})
	return c, nil
}

// Close stops the hourly updates and waits for them to finish. It may be called more than once.
func (c *Calendars) Close() {
	c.cancel()
	c.reads.Wait()
}

// ownerID returns the ID under which an owner's data is stored. It appears in the feed URL and is not secret.
func ownerID(owner map[string]string) string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(owner)) {
		fmt.Fprintf(&b, "%q=%q;", name, owner[name])
	}
	sum := sha256.Sum256([]byte(b.String()))
	return hex.EncodeToString(sum[:12])
}

// forOwner returns an owner's up-to-date calendar, and creates it if necessary. The patterns select the owner's
// channels.
func (c *Calendars) forOwner(ctx context.Context, i *access.Invitation, patterns []string, name, language string) (*calendar, error) {
	id := ownerID(i.Owner)
	return c.change(ctx, id, func(one *calendar) (bool, error) {
		changed := one.Secret == "" || one.Name != name || one.Language != language
		if one.Secret == "" {
			one.Owner, one.Secret = i.Owner, rand.Text()
		}
		one.Name, one.Language = name, language
		for _, p := range patterns {
			if _, known := one.Read[p]; !known {
				one.Read[p], changed = 0, true
			}
		}
		news, err := c.read(ctx, one)
		return changed || news, err
	})
}

// renew replaces a calendar's secret, which invalidates its old URL.
func (c *Calendars) renew(ctx context.Context, owner map[string]string) error {
	_, err := c.change(ctx, ownerID(owner), func(one *calendar) (bool, error) {
		if one.Secret == "" {
			return false, journal.ErrNotFound
		}
		one.Secret = rand.Text()
		return true, nil
	})
	return err
}

// open returns the up-to-date calendar with the given ID and secret, or journal.ErrNotFound.
func (c *Calendars) open(ctx context.Context, id, secret string) (*calendar, error) {
	one, err := c.load(ctx, id)
	switch {
	case err != nil:
		return nil, err
	case one.Secret == "" || subtle.ConstantTimeCompare([]byte(one.Secret), []byte(secret)) != 1:
		return nil, journal.ErrNotFound
	}
	return c.change(ctx, id, func(one *calendar) (bool, error) { return c.read(ctx, one) })
}

// End deletes an owner's calendar, so that its URL stops working.
func (c *Calendars) End(ctx context.Context, owner map[string]string) error {
	return c.cfg.Bucket.Delete(ctx, calendarPrefix+ownerID(owner))
}

// ReadAll applies new events to every calendar.
func (c *Calendars) ReadAll(ctx context.Context) error {
	ids, err := c.ids(ctx)
	for _, id := range ids {
		_, failed := c.change(ctx, id, func(one *calendar) (bool, error) { return c.read(ctx, one) })
		err = errors.Join(err, failed)
	}
	return err
}

// Find counts the calendar entries that refer to a couple or person. If remove is true, it deletes them. Otherwise
// it passes each entry as JSON to found, which may be nil.
func (c *Calendars) Find(ctx context.Context, who *event.DataSubject, remove bool, found func([]byte)) (count int, err error) {
	ids, err := c.ids(ctx)
	for _, id := range ids {
		here := 0
		_, failed := c.change(ctx, id, func(one *calendar) (bool, error) {
			here = 0
			for wedding, w := range one.Weddings {
				data, err := json.Marshal(map[string]any{"weddingId": wedding, "wedding": w})
				if err != nil {
					return false, err
				}
				if !who.InJSON(data) {
					continue
				}
				here++
				if remove {
					delete(one.Weddings, wedding)
				} else if found != nil {
					found(data)
				}
			}
			return remove && here > 0, nil
		})
		count += here
		err = errors.Join(err, failed)
	}
	return count, err
}

// ids returns the IDs of all calendars.
func (c *Calendars) ids(ctx context.Context) (ids []string, err error) {
	watching, cancel := context.WithCancel(ctx)
	defer cancel()
	err = c.cfg.Bucket.WatchKeys(watching, calendarPrefix+"*", func(change journal.Change) {
		if !change.Deleted && watching.Err() == nil {
			ids = append(ids, strings.TrimPrefix(change.Key, calendarPrefix))
		}
	}, cancel)
	if ctx.Err() == nil && errors.Is(err, context.Canceled) {
		err = nil // the watch was cancelled after it listed every key
	}
	return ids, err
}

// load returns a stored calendar, or an empty one.
func (c *Calendars) load(ctx context.Context, id string) (*calendar, error) {
	one := &calendar{}
	value, err := c.cfg.Bucket.Get(ctx, calendarPrefix+id)
	if err == nil {
		err = json.Unmarshal(value.Data, one)
		one.revision = value.Revision
	} else if errors.Is(err, journal.ErrNotFound) {
		err = nil
	}
	if one.Read == nil {
		one.Read = map[string]uint64{}
	}
	if one.Weddings == nil {
		one.Weddings = map[string]wedding{}
	}
	return one, err
}

// change applies edit to a calendar and stores the result if edit returns true. After a concurrent update, it
// reloads the calendar and tries again.
func (c *Calendars) change(ctx context.Context, id string, edit func(*calendar) (bool, error)) (*calendar, error) {
	for {
		one, err := c.load(ctx, id)
		if err != nil {
			return nil, err
		}
		changed, err := edit(one)
		if err != nil || !changed {
			return one, err
		}
		one.V = event.Version
		data, err := json.Marshal(one) //nolint:gosec // the secret protects only the data stored with it
		switch {
		case err != nil:
		case one.revision == 0:
			_, err = c.cfg.Bucket.Create(ctx, calendarPrefix+id, data)
		default:
			_, err = c.cfg.Bucket.Update(ctx, calendarPrefix+id, data, one.revision)
		}
		if !errors.Is(err, journal.ErrConflict) {
			return one, err
		}
		if err := ctx.Err(); err != nil {
			return nil, err
		}
	}
}

// read applies the events published since the last read, and reports whether there were any.
func (c *Calendars) read(ctx context.Context, one *calendar) (news bool, err error) {
	for pattern, after := range one.Read {
		for {
			entries, err := c.cfg.History.HistoryFrom(ctx, pattern, after, readAtOnce)
			if err != nil {
				return news, err
			}
			for _, e := range entries {
				var ev event.Event
				if json.Unmarshal(e.Data, &ev) == nil {
					one.apply(&ev)
				}
				after, news = e.Seq, true
			}
			one.Read[pattern] = after
			if len(entries) < readAtOnce {
				break
			}
		}
	}
	if news {
		one.prune(c.cfg.Now())
	}
	return news, nil
}
