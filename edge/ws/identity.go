package ws

import (
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// sender returns the rate limit key for the client's events. All of a user's connections share one limit.
func (id *identity) sender() string {
	if id.all {
		return ""
	}
	return "client:" + id.user
}

// NamedOwner returns the owner in the weddingViewer claim, or nil. The [ingest.Guard] calls it and MayPublish.
func (id *identity) NamedOwner() map[string]string {
	if id.viewer == nil {
		return nil
	}
	return id.viewer.Owner
}

// Author implements [ingest.Author]. Unless the token names an owner, its channels decide, and weddings.strict may narrow the result.
func (id *identity) Author(channel string, weddingIDs []string) map[string]string {
	if owner := id.NamedOwner(); len(owner) > 0 {
		return owner
	}
	own := slices.DeleteFunc(id.channels(), func(p event.Pattern) bool { // couple:anna:* does not cover other couples
		return !slices.ContainsFunc(weddingIDs, func(id string) bool { return p.OwnedBy(event.WeddingName{ID: id}) })
	})
	return event.ClientAuthor(own, channel, weddingIDs)
}

// channels returns the patterns that the client may subscribe to or publish on.
func (id *identity) channels() []event.Pattern {
	names := slices.Collect(maps.Keys(id.subs))
	if id.all {
		names = append(names, "**")
	}
	all := slices.Concat(id.subscribe, id.publish)
	for _, name := range names {
		p, _ := event.ParsePattern(name) // validated with the token
		all = append(all, p)
	}
	return all
}

// mayRun reports whether the client may use a command at all. A visitor may only read.
func (id *identity) mayRun(kind string) bool {
	switch kind {
	case "subscribe", "unsubscribe", "history", "refresh", "sub_refresh":
		return true
	}
	return !id.visitor
}

// maySubscribe reports whether the token covers p, which is a channel or a pattern.
func (id *identity) maySubscribe(p event.Pattern) bool { return id.all || within(p, id.subscribe) }

// names reports whether the token's subs claim has the channel or pattern.
func (id *identity) names(name string) bool {
	_, named := id.subs[name]
	return named
}

// granted is like maySubscribe, but also accepts the token's server-side subscriptions.
func (id *identity) granted(name string) bool {
	if id.names(name) {
		return true
	}
	p, err := event.ParsePattern(name)
	return err == nil && id.maySubscribe(p)
}

// mayWatch reports whether the token allows reading the channel's presence.
func (id *identity) mayWatch(channel event.Pattern) bool {
	return id.all || within(channel, id.presence)
}

// MayPublish reports whether the token allows publishing on the channel.
func (id *identity) MayPublish(channel string) bool {
	return id.all || slices.ContainsFunc(id.publish, func(allowed event.Pattern) bool {
		_, ok := allowed.Match(channel)
		return ok
	})
}

func within(p event.Pattern, allowed []event.Pattern) bool {
	return slices.ContainsFunc(allowed, func(a event.Pattern) bool { return a.Covers(p) && !event.Hides(a.String(), p.String()) })
}
