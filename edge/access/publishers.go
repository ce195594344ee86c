package access

import (
	"maps"
	"slices"
	"time"
)

// Publishers returns the distinct owners who had a key that could publish on a channel at a given time. It does not
// know of keys that have since been revoked.
func (r *Keyring) Publishers(channel string, at time.Time) (owners []map[string]string) {
	for _, k := range *r.cache.Load() {
		c := k.caller
		if c.Bound() && c.Has(ChannelsPublish) && c.Reaches(channel) && k.key.CreatedAt.Before(at.Add(clockSkew)) &&
			!slices.ContainsFunc(owners, func(o map[string]string) bool { return maps.Equal(o, c.owner) }) {
			owners = append(owners, c.Owner())
		}
	}
	return owners
}

// clockSkew allows for the difference between the clocks of two nodes.
const clockSkew = time.Minute
