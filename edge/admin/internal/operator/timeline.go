package operator

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/service/channels"
)

// The timeline covers at most timelineSpan and timelineEvents state changes.
const (
	timelineSpan   = 24 * time.Hour
	timelineEvents = 100
)

// period is a time range that an integration spent in one state.
type period struct {
	state  event.State
	reason string
	from   time.Time
	to     time.Time
}

// periodsOf reads an integration's state changes from its health channel, oldest first. The last period is ongoing.
func periodsOf(v *site.Visit, channel string, now event.Health, until time.Time) ([]period, error) {
	history, err := v.Channels.History(v.Context(), channels.HistoryInput{Name: channel, Limit: timelineEvents})
	if err != nil {
		return nil, err
	}
	var all []period
	for _, e := range history.Events {
		var told struct{ Payload event.Health }
		if json.Unmarshal(e.Event, &told) != nil || told.Payload.Since.IsZero() {
			continue
		}
		all = append(all, period{state: told.Payload.State, reason: told.Payload.Reason, from: told.Payload.Since})
	}
	slices.SortStableFunc(all, func(a, b period) int { return a.from.Compare(b.from) })
	if n := len(all); n == 0 || all[n-1].state != now.State {
		all = append(all, period{state: now.State, reason: now.Reason, from: now.Since})
	}
	for i := range slices.Backward(all) {
		all[i].to, until = until, all[i].from
	}
	return all, nil
}

// bar is a period on a scale from 0 to 1000.
type bar struct {
	state    event.State
	at, wide int
}

// bars scales the periods to a time range. Every bar has a minimum width, so that short periods are visible.
func bars(all []period, from, to time.Time) []bar {
	place := func(t time.Time) int {
		return int(min(max(1000*float64(t.Sub(from))/float64(to.Sub(from)), 0), 1000))
	}
	var out []bar
	for _, p := range all {
		if p.to.Before(from) {
			continue
		}
		b := bar{p.state, place(p.from), max(place(p.to)-place(p.from), 3)}
		b.at = min(b.at, 1000-b.wide)
		out = append(out, b)
	}
	return out
}
