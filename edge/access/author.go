package access

import "github.com/wedsync/wedsync/actors/event"

// Author returns the [event.Event.Author] of an event about a wedding that the caller publishes on the channel. It
// returns nil if the caller is the product itself, which reaches the channel without being limited to one owner.
func (c *Caller) Author(channel string, weddingIDs []string) map[string]string {
	if c.Bound() {
		return c.Owner()
	}
	if !c.Limited() {
		return nil
	}
	for _, p := range c.channels {
		if _, ok := p.Match(channel); ok && !p.PinsID() {
			return nil
		}
	}
	return event.ClientAuthor(c.channels, channel, weddingIDs)
}

// CoversWedding reports whether the caller can access a wedding's own channel; see [event.CoversWedding].
func (c *Caller) CoversWedding(id string) bool {
	return !c.Limited() || event.CoversWedding(c.channels, id)
}
