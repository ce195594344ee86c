package portal

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

const grantPrefix = "portal-channels."

// grant holds the channels of an owner's newest link. Sessions and calendars consult it on every request. It is
// stored apart from the calendar because it must outlive a revocation: the next link compares its channels with it.
type grant struct {
	V        int               `json:"v"`
	Owner    map[string]string `json:"owner"`
	Channels []string          `json:"channels"` // patterns, with the owner's IDs filled in
}

// grantOf returns the grant with the given owner ID. It returns nil if all of the owner's links were created by
// a release that stored no grants.
func (c *Calendars) grantOf(ctx context.Context, id string) (*grant, error) {
	value, err := c.cfg.Bucket.Get(ctx, grantPrefix+id)
	if errors.Is(err, journal.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	g := &grant{}
	return g, json.Unmarshal(value.Data, g)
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
	return slices.Sorted(maps.Keys(one.Read)), err
}

// SetChannels replaces an owner's channel patterns, for open sessions, unused links and the calendar.
func (c *Calendars) SetChannels(ctx context.Context, owner map[string]string, patterns []string) error {
	if err := c.setGrant(ctx, owner, func([]string) []string { return patterns }); err != nil {
		return err
	}
	if _, err := c.update(ctx, ownerID(owner)); err != nil { // the calendar is not served until an update succeeds
		c.cfg.Logger.Warn().Err(err).Msg("could not update a calendar after a new portal link; retrying when it is requested")
	}
	return nil
}

// setGrant applies edit to an owner's channel patterns. It writes nothing if they stay the same.
func (c *Calendars) setGrant(ctx context.Context, owner map[string]string, edit func([]string) []string) error {
	key := grantPrefix + ownerID(owner)
	for {
		var g grant
		stored, err := c.cfg.Bucket.Get(ctx, key)
		if err == nil {
			err = json.Unmarshal(stored.Data, &g)
		}
		if err != nil && !errors.Is(err, journal.ErrNotFound) {
			return err
		}
		data, err := json.Marshal(grant{event.Version, owner, edit(g.Channels)})
		if err != nil || bytes.Equal(stored.Data, data) {
			return err
		}
		if _, err = save(ctx, c.cfg.Bucket, key, data, stored.Revision); !errors.Is(err, journal.ErrConflict) || ctx.Err() != nil {
			return err
		}
	}
}

// save writes a key that is at the given revision, or creates it if the revision is 0.
func save(ctx context.Context, bucket Codes, key string, data []byte, revision uint64) (uint64, error) {
	if revision == 0 {
		return bucket.Create(ctx, key, data)
	}
	return bucket.Update(ctx, key, data, revision)
}

// follow makes the calendar read exactly the given patterns, and drops the weddings that came only from other
// channels. It reports whether the patterns changed.
func (c *calendar) follow(patterns []string) bool {
	var withdrawn []string
	before := len(c.Read)
	for p := range c.Read {
		if !slices.Contains(patterns, p) {
			withdrawn = append(withdrawn, p)
			delete(c.Read, p)
		}
	}
	if len(withdrawn) > 0 {
		c.withdraw(withdrawn, patterns)
	}
	for _, p := range patterns {
		if _, known := c.Read[p]; !known {
			c.Read[p] = 0
		}
	}
	return len(withdrawn) > 0 || len(c.Read) != before
}

// withdraw drops the weddings that none of the remaining patterns reaches.
func (c *calendar) withdraw(withdrawn, remaining []string) {
	for id, w := range c.Weddings {
		var keep bool
		if len(w.Channels) == 0 { // stored by an earlier release, and its events have expired
			keep = len(c.Read) > 0 && !anyHasSegment(withdrawn, id) || anyHasSegment(remaining, id)
		} else {
			w.Channels = slices.DeleteFunc(w.Channels, func(channel string) bool { return !anyMatches(remaining, channel) })
			keep = len(w.Channels) > 0
		}
		if c.Weddings[id] = w; !keep {
			delete(c.Weddings, id)
		}
	}
}

func anyHasSegment(patterns []string, segment string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool { return slices.Contains(strings.Split(p, ":"), segment) })
}

func anyMatches(patterns []string, channel string) bool {
	return slices.ContainsFunc(patterns, func(text string) bool {
		p, _ := event.ParsePattern(text) // the zero pattern matches nothing
		_, ok := p.Match(channel)
		return ok
	})
}
