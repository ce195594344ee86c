package portal

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/semaphore"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/edge/access"
)

// CalendarConfig configures [NewCalendars].
type CalendarConfig struct {
	Bucket   *buckets.Bucket    // the event log's "config" bucket
	Codes    *buckets.Bucket    // the bucket in Config.Codes, which an erasure searches
	Weddings *weddings.Client   // what the calendars list
	Owners   *registry.Registry // decides whom a channel concerns
	Logger   zerolog.Logger
	Now      func() time.Time
}

// Calendars stores the channels and the feed URL of each owner who has used the portal, and lists the owner's
// weddings. It is safe for concurrent use.
type Calendars struct {
	cfg       CalendarConfig
	importing *semaphore.Weighted // held during an import, so that it does not undo an erasure
}

const calendarPrefix = "portal-calendar."

// calendar is the stored form of an owner's calendar.
type calendar struct {
	V        int         `json:"v"`
	Owner    facts.Owner `json:"owner"`
	Secret   string      `json:"secret"` // part of the feed URL; stored in clear, like the weddings it protects
	Name     string      `json:"name"`   // the name of the planner's product
	Language string      `json:"language"`
	// ChargedTo is the tenant whose link last opened the calendar, if she has added variables to the owner.
	ChargedTo string `json:"chargedTo,omitempty"`
	// Read has the owner's channel patterns as its keys. The values are the log positions of earlier releases.
	Read map[string]uint64 `json:"read"`
	// Served holds the last sequence number of each UID in the feed. It keeps both stable when a wedding gets another ID,
	// or when the owner joins or leaves it.
	Served map[string]int `json:"served,omitempty"`

	Old map[string]oldEntry `json:"weddings"` // by wedding ID
	// Imported is set once Old is in the weddings.
	Imported bool `json:"imported,omitempty"`
}

// principal returns the owner whose weddings the calendar shows.
func (c *calendar) principal() facts.Owner { return event.Principal(c.Owner, c.ChargedTo) }

// chargeTo notes the tenant whose link has opened the calendar, and reports whether that changes it. Two tenants can arrive
// at the same owner by adding each other's variables, so the URL that the other one knows is revoked.
func (c *calendar) chargeTo(tenant string) bool {
	if len(c.Owner) <= 1 || tenant == c.ChargedTo || tenant == event.TenantOf(c.Owner) {
		return false
	}
	if c.ChargedTo != "" {
		c.Secret = rand.Text()
	}
	c.ChargedTo = tenant
	return true
}

// NewCalendars returns the calendars in a bucket.
func NewCalendars(cfg CalendarConfig) *Calendars {
	return &Calendars{cfg: cfg, importing: semaphore.NewWeighted(1)}
}

// ownerID returns the ID under which an owner's data is stored. It appears in the feed URL and is not secret.
func ownerID(owner map[string]string) string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(owner)) {
		fmt.Fprintf(&b, "%q=%q;", name, owner[name])
	}
	return hashOf(b.String())
}

// forOwner returns an owner's up-to-date calendar, and creates it if necessary.
func (c *Calendars) forOwner(ctx context.Context, i *access.Invitation, name, language string) (*calendar, error) {
	one, err := c.change(ctx, ownerID(i.Owner), func(one *calendar) (bool, error) {
		changed := one.Secret == "" || one.Name != name || one.Language != language
		if one.Secret == "" {
			one.Owner, one.Secret = i.Owner, rand.Text()
		}
		one.Name, one.Language = name, language
		added := one.add(i.Patterns()) // followGrant replaces them if the owner has a grant
		followed, err := c.followGrant(ctx, one)
		changed = one.chargeTo(i.Caller().Tenant()) || changed
		return changed || added || followed, err
	})
	if err == nil && one.needsImport() {
		err = c.importPrivately(ctx, ownerID(i.Owner))
	}
	return one, err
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
	if one.needsImport() {
		if err := c.importPrivately(ctx, id); err != nil {
			return nil, err
		}
	}
	_, err = c.followGrant(ctx, one)
	return one, err
}

// End deletes an owner's calendar, so that its URL stops working. Like [access.Sessions.Dismiss], it includes
// the calendars with additional owner variables.
func (c *Calendars) End(ctx context.Context, owner map[string]string) error {
	ended := (&access.Invitation{Owner: owner}).Caller()
	return each(ctx, c.cfg.Bucket, calendarPrefix, func(id string, data []byte) error {
		var one struct{ Owner map[string]string }
		belowOwner := func() bool { return len(owner) > 0 && json.Unmarshal(data, &one) == nil && ended.Owns(one.Owner) }
		if id == ownerID(owner) || belowOwner() {
			return c.cfg.Bucket.Delete(ctx, calendarPrefix+id)
		}
		return nil
	})
}

// load returns a stored calendar, or an empty one.
func (c *Calendars) load(ctx context.Context, id string) (*calendar, error) {
	one := &calendar{}
	_, err := read(ctx, c.cfg.Bucket, calendarPrefix+id, one)
	return one, err
}

// change is like [modify], for a calendar.
func (c *Calendars) change(ctx context.Context, id string, edit func(*calendar) (bool, error)) (*calendar, error) {
	return modify(ctx, c.cfg.Bucket, calendarPrefix+id, func(one *calendar) (bool, error) {
		changed, err := edit(one)
		if changed {
			one.V = event.Version
			one.prune(c.cfg.Now())
		}
		return changed, err
	})
}

// followGrant gives a calendar the channels of its owner's newest link, and reports whether they differed.
func (c *Calendars) followGrant(ctx context.Context, one *calendar) (changed bool, err error) {
	if one.Secret == "" { // the calendar does not exist
		return false, nil
	}
	g, err := c.grantOf(ctx, ownerID(one.Owner))
	if g == nil {
		return false, err
	}
	if one.ChargedTo == "" { // earlier releases have it only in the grant
		one.ChargedTo = g.ChargedTo
	}
	return one.follow(g.Channels), nil
}
