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
func (id *identity) maySubscribe(p event.Pattern) bool { return id.grants(id.subscribe, p) }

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
func (id *identity) mayWatch(channel event.Pattern) bool { return id.grants(id.presence, channel) }

// grants reports whether a claim gives access to p, which is a channel or a pattern.
func (id *identity) grants(claim []event.Pattern, p event.Pattern) bool {
	return id.all || slices.ContainsFunc(claim, func(claimed event.Pattern) bool {
		return covers(claimed, p) && id.viewer.permits(claimed, p)
	})
}

// denial says why the claim with the given name does not grant p.
func (id *identity) denial(name string, claim []event.Pattern, p event.Pattern) string {
	reason := "the token's " + name + " claim does not cover " + p.String()
	if slices.ContainsFunc(claim, func(claimed event.Pattern) bool { return covers(claimed, p) }) {
		return reason + ": " + id.viewer.remedy()
	}
	return reason
}

func covers(claimed, p event.Pattern) bool {
	return claimed.Covers(p) && !event.Hides(claimed.String(), p.String())
}
