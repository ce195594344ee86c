package registry

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// A load test shares the nodes with real traffic, but no routing. An event, a mapping and an integration meet only if all
// three belong to the same run, or to none. See [event.LoadRun].

// loadRunIn returns the load test that a segment of a channel or a pattern names, or "".
func loadRunIn(segments []string) string {
	for _, segment := range segments {
		if run := event.LoadRun(segment); run != "" {
			return run
		}
	}
	return ""
}

// loadRunOf returns the load test to which a channel belongs, or "".
func loadRunOf(channel string) string {
	var buf [event.MaxChannelSegments]string
	return loadRunIn(split(channel, buf[:0]))
}

// match returns the routes for a channel and an event type, in buf if it has room.
func (x *index) match(segments []string, eventType string, buf []*route) []*route {
	run := loadRunIn(segments)
	routes := x.appendUndecided(x.patterns.match(segments, eventType, buf), segments, eventType)
	return slices.DeleteFunc(routes, func(r *route) bool { return r.loadRun != run })
}

// withinLoadRun removes the matches that would lead into or out of a load test.
func withinLoadRun(ev *event.Event, found []Match) []Match {
	run := loadRunOf(ev.Channel)
	if strings.HasPrefix(ev.Channel, event.ProposalsChannel) { // the channel is a hash
		run = loadRunOf(ev.OwnIntent().Wedding)
	}
	return slices.DeleteFunc(found, func(m Match) bool { return event.LoadRun(m.Entry.Integration.ID) != run })
}
