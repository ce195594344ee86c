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

// The log keeps events for some days, and a wedding stands in a calendar for a year. So an owner's weddings are kept in
// the log's bucket "config", and what is new is read when the calendar is asked for, and every hour.

// CalendarConfig is what OpenCalendars needs. Bucket and History must be given.
type CalendarConfig struct {
	Bucket  CalendarBucket // the log's bucket "config"
	History History
	Logger  zerolog.Logger
	Now     func() time.Time // default time.Now
}

// CalendarBucket is where calendars are kept; *journal.Bucket is one.
type CalendarBucket interface {
	Codes
	Delete(ctx context.Context, key string) error
	WatchKeys(ctx context.Context, filter string, change func(journal.Change), ready func()) error
}

// History has what was published; *journal.Journal is one.
type History interface {
	HistoryFrom(ctx context.Context, pattern string, after uint64, limit int) ([]journal.Entry, error)
}

var (
	_ CalendarBucket = (*journal.Bucket)(nil)
	_ History        = (*journal.Journal)(nil)
	_ api.Calendars  = (*Calendars)(nil)
)

// Calendars are those that owners have subscribed to. It is safe for concurrent use.
type Calendars struct {
	cfg    CalendarConfig
	cancel context.CancelFunc
	reads  sync.WaitGroup
}

const (
	calendarPrefix = "portal-calendar."
	readEvery      = time.Hour // which must be much less than the log keeps events
	readAtOnce     = 500       // events
	keptAfter      = 400 * 24 * time.Hour
	weddingsKept   = 1000 // in one calendar; the earliest go first
	nameKept       = 200  // characters
)

// calendar is an owner's, as it is stored.
type calendar struct {
	V        int                `json:"v"`
	Owner    map[string]string  `json:"owner"`
	Secret   string             `json:"secret"`   // in its address; the log has the weddings themselves beside it
	Name     string             `json:"name"`     // of the planner's product
	Language string             `json:"language"` // of its texts
	Read     map[string]uint64  `json:"read"`     // by pattern of channels: the position of the last event that was read
	Weddings map[string]wedding `json:"weddings"` // by their ids

	revision uint64 // 0: it is not stored yet
}

// wedding is what a calendar tells of one.
type wedding struct {
	Couple    string    `json:"couple,omitempty"`
	Start     time.Time `json:"start,omitzero"` // zero: the date is not known
	End       time.Time `json:"end,omitzero"`
	AllDay    bool      `json:"allDay,omitempty"` // the time is not known
	Venue     string    `json:"venue,omitempty"`
	Cancelled bool      `json:"cancelled,omitempty"`
	Changed   time.Time `json:"changed"`
	Sequence  int       `json:"sequence,omitempty"` // how often it changed
}

// OpenCalendars reads what is new for all calendars now and then, until Close.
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

// Close ends the reading and waits for that. It may be called twice.
func (c *Calendars) Close() {
	c.cancel()
	c.reads.Wait()
}

// ownerID names what is kept of an owner. It stands in the address of the calendar and is no secret.
func ownerID(owner map[string]string) string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(owner)) {
		fmt.Fprintf(&b, "%q=%q;", name, owner[name])
	}
	sum := sha256.Sum256([]byte(b.String()))
	return hex.EncodeToString(sum[:12])
}

// of returns an owner's calendar with all that is new, and makes it where there is none. The patterns are those of the
// channels that concern the owner.
func (c *Calendars) of(ctx context.Context, i *access.Invitation, patterns []string, name, language string) (*calendar, error) {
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

// renew gives a calendar another address.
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

// open returns the calendar at an address with all that is new, or journal.ErrNotFound.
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

// End ends an owner's calendar: nothing is at its address any more.
func (c *Calendars) End(ctx context.Context, owner map[string]string) error {
	return c.cfg.Bucket.Delete(ctx, calendarPrefix+ownerID(owner))
}

// ReadAll reads what is new for every calendar.
func (c *Calendars) ReadAll(ctx context.Context) error {
	ids, err := c.ids(ctx)
	for _, id := range ids {
		_, failed := c.change(ctx, id, func(one *calendar) (bool, error) { return c.read(ctx, one) })
		err = errors.Join(err, failed)
	}
	return err
}

// Find tells of each wedding that names a couple or a person, and takes it out of the calendars if that is wanted.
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

// ids are those of all calendars.
func (c *Calendars) ids(ctx context.Context) (ids []string, err error) {
	watching, cancel := context.WithCancel(ctx)
	defer cancel()
	err = c.cfg.Bucket.WatchKeys(watching, calendarPrefix+"*", func(change journal.Change) {
		if !change.Deleted && watching.Err() == nil {
			ids = append(ids, strings.TrimPrefix(change.Key, calendarPrefix))
		}
	}, cancel)
	if ctx.Err() == nil && errors.Is(err, context.Canceled) {
		err = nil // it has told all that there are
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

// change stores a calendar as edit leaves it, if that says so. When somebody else was faster it edits what they stored.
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
		data, err := json.Marshal(one) //nolint:gosec // the secret opens nothing but what is stored beside it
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

// read takes in what was published since, and reports whether there was anything.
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
					one.take(&ev)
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
		one.forget(c.cfg.Now())
	}
	return news, nil
}
