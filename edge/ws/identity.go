package ws

import (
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

// Author implements [ingest.Author]. A token speaks for the owner or the planner in its weddingViewer claim, and otherwise for nobody.
func (id *identity) Author(string, []string) map[string]string {
	switch {
	case id.viewer == nil:
		return nil
	case id.viewer.Planner:
		return map[string]string{}
	}
	return id.viewer.Owner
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

// mayPublish reports whether the token allows publishing on the channel.
func (id *identity) mayPublish(channel string) bool {
	return id.all || slices.ContainsFunc(id.publish, func(allowed event.Pattern) bool {
		_, ok := allowed.Match(channel)
		return ok
	})
}

func within(p event.Pattern, allowed []event.Pattern) bool {
	return slices.ContainsFunc(allowed, func(a event.Pattern) bool { return a.Covers(p) && !event.Hides(a.String(), p.String()) })
}
