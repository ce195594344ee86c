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
	"github.com/wedsync/wedsync/actors/registry"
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
	Codes   CalendarBucket // the bucket in Config.Codes; if nil, an erasure does not search it
	History History
	Owners  Owners // if nil, a calendar shows every event on its channels, even one that names another owner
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

// Owners decides whom an event concerns. [registry.Registry] implements it.
type Owners interface {
	NotFor(ev *event.Event, in *event.Integration, vars map[string]string) string
	Concerns(who *event.DataSubject) func(*event.Event) bool
}

var (
	_ CalendarBucket  = (*journal.Bucket)(nil)
	_ History         = (*journal.Journal)(nil)
	_ Owners          = (*registry.Registry)(nil)
	_ api.Calendars   = (*Calendars)(nil)
	_ api.PortalStore = (*Calendars)(nil)
)

// Calendars maintains the channels and a calendar of weddings for each owner who has used the portal. It is safe
// for concurrent use.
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

	maxCalendarBytes = 1 << 20 // of a calendar's stored entries; the earliest are dropped first
	maxWeddingLinks  = 16      // aliases of one entry, and channels of one entry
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
	// Traced is set once the entries have their aliases and channels. Earlier releases drop it along with them.
	Traced bool `json:"traced,omitempty"`

	revision uint64 // 0 if not stored yet
}

// wedding is one entry of a calendar.
type wedding struct {
	details
	Changed  time.Time `json:"changed"`
	Sequence int       `json:"sequence,omitempty"`   // number of changes
	Aliases  []string  `json:"weddingIds,omitempty"` // the wedding's other IDs
	Channels []string  `json:"channels,omitempty"`   // the channels that its events came from
}

// details holds what a calendar shows about a wedding.
type details struct {
	Couple    string    `json:"couple,omitempty"`
	Start     time.Time `json:"start,omitzero"` // zero if the date is unknown
	End       time.Time `json:"end,omitzero"`
	AllDay    bool      `json:"allDay,omitempty"` // only the date is known
	Venue     string    `json:"venue,omitempty"`
	Cancelled bool      `json:"cancelled,omitempty"`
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

// forOwner returns an owner's up-to-date calendar, and creates it if necessary.
func (c *Calendars) forOwner(ctx context.Context, i *access.Invitation, name, language string) (*calendar, error) {
	return c.change(ctx, ownerID(i.Owner), func(one *calendar) (bool, error) {
		changed := one.Secret == "" || one.Name != name || one.Language != language
		if one.Secret == "" {
			one.Owner, one.Secret = i.Owner, rand.Text()
		}
		one.Name, one.Language = name, language
		for _, p := range i.Patterns() { // refresh replaces them if the owner has a grant
			if _, known := one.Read[p]; !known {
				one.Read[p], changed = 0, true
			}
		}
		refreshed, err := c.refresh(ctx, one)
		return changed || refreshed, err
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
	return c.update(ctx, id)
}

// End deletes an owner's calendar, so that its URL stops working. Like [access.Sessions.Dismiss], it includes
// the calendars with additional owner variables.
func (c *Calendars) End(ctx context.Context, owner map[string]string) error {
	ended := (&access.Invitation{Owner: owner}).Caller()
	return each(ctx, c.cfg.Bucket, calendarPrefix, func(id string, data []byte) error {
		var one struct{ Owner map[string]string }
		if id == ownerID(owner) || len(owner) > 0 && json.Unmarshal(data, &one) == nil && ended.Owns(one.Owner) {
			return c.cfg.Bucket.Delete(ctx, calendarPrefix+id)
		}
		return nil
	})
}

// ReadAll applies new events to every calendar.
func (c *Calendars) ReadAll(ctx context.Context) error {
	ids, err := c.ids(ctx)
	for _, id := range ids {
		_, failed := c.update(ctx, id)
		err = errors.Join(err, failed)
	}
	return err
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
		if err == nil {
			_, err = save(ctx, c.cfg.Bucket, calendarPrefix+id, data, one.revision)
		}
		if !errors.Is(err, journal.ErrConflict) {
			return one, err
		}
		if err := ctx.Err(); err != nil {
			return nil, err
		}
	}
}

// update brings a stored calendar up to date.
func (c *Calendars) update(ctx context.Context, id string) (*calendar, error) {
	return c.change(ctx, id, func(one *calendar) (bool, error) { return c.refresh(ctx, one) })
}

// refresh applies the owner's current channels and the events published since the last read. It reports whether
// the calendar changed.
func (c *Calendars) refresh(ctx context.Context, one *calendar) (changed bool, err error) {
	if one.Secret == "" { // the calendar does not exist
		return false, nil
	}
	if changed = !one.Traced; changed {
		if err := c.trace(ctx, one); err != nil {
			return false, err
		}
	}
	g, err := c.grantOf(ctx, ownerID(one.Owner))
	if err != nil {
		return false, err
	}
	if g != nil && one.follow(g.Channels) {
		changed = true
	}
	for _, pattern := range slices.Sorted(maps.Keys(one.Read)) {
		err := c.eachEvent(ctx, pattern, one.Read[pattern], func(ev *event.Event) {
			if c.isFor(ev, one.Owner) {
				one.apply(ev)
			}
			if one.Read[pattern], changed = ev.Seq, true; len(one.Weddings) > 2*weddingsKept {
				one.prune(c.cfg.Now())
			}
		})
		if err != nil {
			return false, err
		}
	}
	if changed {
		one.prune(c.cfg.Now())
	}
	return changed, nil
}

// trace completes a calendar that an earlier release wrote. It rereads the events that are still in the log to
// find each entry's channels and other IDs, and rebuilds the entries that another owner's event contributed to.
func (c *Calendars) trace(ctx context.Context, one *calendar) error {
	fresh, foreign := &calendar{Weddings: map[string]wedding{}}, map[string]bool{}
	for _, pattern := range slices.Sorted(maps.Keys(one.Read)) {
		if one.Read[pattern] == 0 {
			continue
		}
		err := c.eachEvent(ctx, pattern, 0, func(ev *event.Event) {
			ids := factsOf(ev).ids(ev)
			if len(ids) == 0 || ev.Seq > one.Read[pattern] {
				return
			}
			if _, stored := one.Weddings[ids[0]]; stored && c.isFor(ev, one.Owner) {
				fresh.apply(ev)
			} else if stored {
				foreign[ids[0]] = true
			}
		})
		if err != nil {
			return err
		}
	}
	for id, w := range one.Weddings {
		rebuilt, ok := fresh.Weddings[id]
		switch {
		case !foreign[id]:
			w.Aliases, w.Channels = rebuilt.Aliases, rebuilt.Channels
			one.Weddings[id] = w
		case ok:
			rebuilt.Sequence = w.Sequence + 1
			one.Weddings[id] = rebuilt
		default:
			delete(one.Weddings, id)
		}
	}
	one.Traced = true
	return nil
}

// isFor reports whether routing would deliver an event to an integration of the owner.
func (c *Calendars) isFor(ev *event.Event, owner map[string]string) bool {
	return c.cfg.Owners == nil || c.cfg.Owners.NotFor(ev, &event.Integration{Owner: owner}, nil) == ""
}

// eachEvent calls do for the events that match the pattern and follow the given sequence, oldest first. An
// unreadable event has only its Seq and Channel set.
func (c *Calendars) eachEvent(ctx context.Context, pattern string, after uint64, do func(*event.Event)) error {
	for {
		entries, err := c.cfg.History.HistoryFrom(ctx, pattern, after, readAtOnce)
		if err != nil {
			return err
		}
		for _, e := range entries {
			var ev event.Event
			if json.Unmarshal(e.Data, &ev) != nil {
				ev = event.Event{}
			}
			ev.Seq, ev.Channel, after = e.Seq, e.Channel, e.Seq
			do(&ev)
		}
		if len(entries) < readAtOnce {
			return nil
		}
	}
}
