package registry

import (
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// Concerns returns a function that reports whether an event is about a couple or a person. The function examines
// the event's payload, IDs, channel and source. It uses the mappings' patterns to find a couple's ID in a channel.
func (r *Registry) Concerns(who *event.DataSubject) func(*event.Event) bool {
	var patterns []event.Pattern
	for _, m := range r.Mappings() {
		if p, err := event.ParsePattern(m.Pattern); err == nil && who.Wedding != "" {
			patterns = append(patterns, p)
		}
	}
	return func(ev *event.Event) bool {
		if who.Wedding != "" && ev.WeddingID == who.Wedding || who.In(strings.Join([]string{ev.Channel, ev.Source, ev.ID, ev.CorrelationID}, "\n")) {
			return true
		}
		for _, p := range patterns {
			if vars, ok := p.Match(ev.Channel); ok && (vars["weddingId"] == who.Wedding || vars["coupleId"] == who.Wedding) {
				return true
			}
		}
		return who.InJSON(ev.Payload)
	}
}
