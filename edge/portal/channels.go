package portal

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

const (
	grantPrefix = "portal-channels."
	// maxAddedOwners limits the portal owners that an owner's keys create by adding variables to their own; if exceeded: owner_limited. Each has a
	// grant and a calendar, which would otherwise fill the log's configuration.
	maxAddedOwners = 100
)

// grant holds the channels of an owner's newest link. Sessions and calendars consult it on every request. It is
// stored apart from the calendar because it must outlive a revocation: the next link compares its channels with it.
type grant struct {
	V        int               `json:"v"`
	Owner    map[string]string `json:"owner"`
	Channels []string          `json:"channels"` // patterns, with the owner's IDs filled in
	// ChargedTo is the tenant whose key created the owner's first link, if the owner has more variables than that key.
	ChargedTo string `json:"chargedTo,omitempty"`
}

// grantOf returns the grant with the given owner ID. It returns nil if all of the owner's links were created by
// a release that stored no grants.
func (c *Calendars) grantOf(ctx context.Context, id string) (*grant, error) {
	g := &grant{}
	if stored, err := read(ctx, c.cfg.Bucket, grantPrefix+id, g); stored == 0 || err != nil {
		return nil, err
	}
	return g, nil
}

// Channels returns the channel patterns of an owner's newest link. If no link is on record, it returns the
// patterns that the owner's calendar reads.
func (c *Calendars) Channels(ctx context.Context, owner map[string]string) ([]string, error) {
	g, err := c.grantOf(ctx, ownerID(owner))
	if err != nil {
		return nil, err
	}
	if g != nil {
		return g.Channels, nil
	}
	one, err := c.load(ctx, ownerID(owner))
	return one.patterns(), err
}

// SetChannels replaces an owner's channel patterns, for open sessions, unused links and the calendar. See
// [api.PortalStore] for chargedTo.
func (c *Calendars) SetChannels(ctx context.Context, owner map[string]string, patterns []string, chargedTo string) error {
	if err := c.checkAddedOwner(ctx, owner, chargedTo); err != nil {
		return err
	}
	err := c.setGrant(ctx, owner, func(g *grant) { g.Channels, g.ChargedTo = patterns, cmp.Or(g.ChargedTo, chargedTo) })
	if err != nil {
		return err
	}
	_, err = c.change(ctx, ownerID(owner), func(one *calendar) (bool, error) { return c.followGrant(ctx, one) })
	if err != nil { // every request reads the grant too
		c.cfg.Logger.Warn().Err(err).Msg("could not update a calendar after a new portal link")
	}
	return nil
}

// checkAddedOwner returns an error if a tenant cannot add another owner. Concurrent links can exceed the limit
// by their number.
func (c *Calendars) checkAddedOwner(ctx context.Context, owner map[string]string, tenant string) error {
	if tenant == "" {
		return nil
	}
	count := 0
	err := each(ctx, c.cfg.Bucket, grantPrefix, func(id string, data []byte) error {
		var g grant
		if json.Unmarshal(data, &g) == nil && g.ChargedTo == tenant && id != ownerID(owner) {
			count++
		}
		return nil
	})
	if err == nil && count >= maxAddedOwners {
		return &event.OwnerLimitError{
			Tenant: tenant, Setting: "on portal owners with additional variables", Limit: maxAddedOwners,
			Remedy: "create the link with an API key that is not bound to an owner",
		}
	}
	return err
}

// setGrant applies edit to an owner's grant. It writes nothing if the grant stays the same.
func (c *Calendars) setGrant(ctx context.Context, owner map[string]string, edit func(*grant)) error {
	_, err := modify(ctx, c.cfg.Bucket, grantPrefix+ownerID(owner), func(g *grant) (bool, error) {
		before := *g
		g.V, g.Owner = event.Version, owner
		edit(g)
		return !reflect.DeepEqual(before, *g), nil
	})
	return err
}

// follow makes the calendar read exactly the given patterns, and drops the old entries that came only from other
// channels. It reports whether the patterns changed.
func (c *calendar) follow(patterns []string) bool {
	withdrawn := slices.DeleteFunc(c.patterns(), func(p string) bool { return slices.Contains(patterns, p) })
	if len(withdrawn) > 0 {
		maps.DeleteFunc(c.Read, func(p string, _ uint64) bool { return !slices.Contains(patterns, p) })
		c.withdraw(withdrawn, patterns)
	}
	return c.add(patterns) || len(withdrawn) > 0
}

// add makes the calendar read further patterns, and reports whether any of them is new.
func (c *calendar) add(patterns []string) bool {
	before := len(c.Read)
	if c.Read == nil {
		c.Read = map[string]uint64{}
	}
	for _, p := range patterns {
		if _, known := c.Read[p]; !known {
			c.Read[p] = 0
		}
	}
	return len(c.Read) > before
}

func (c *calendar) patterns() []string { return slices.Sorted(maps.Keys(c.Read)) }

// withdraw drops the old entries that none of the remaining patterns reaches.
func (c *calendar) withdraw(withdrawn, remaining []string) {
	granted := matcher(remaining)
	for id, w := range c.Old {
		var keep bool
		if len(w.Channels) == 0 { // stored by the first release
			keep = len(c.Read) > 0 && !anyHasSegment(withdrawn, id) || anyHasSegment(remaining, id)
		} else {
			w.Channels = slices.DeleteFunc(w.Channels, func(channel string) bool { return !granted(channel) })
			keep = len(w.Channels) > 0
		}
		if c.Old[id] = w; !keep {
			delete(c.Old, id)
		}
	}
}

func anyHasSegment(patterns []string, segment string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool { return slices.Contains(strings.Split(p, ":"), segment) })
}
