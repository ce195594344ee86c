package season_test

import (
	"fmt"
	"net/url"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// An eventStatus is what the API tells a publisher about an event.
type eventStatus struct {
	event    *event.Event
	expected bool // a mapping routes the event

	Settled    bool
	Deliveries []deliveryStatus
}

type deliveryStatus struct{ ID, Integration, Outcome, Reason string }

func (d deliveryStatus) hasResult() bool {
	explained := d.Reason != "" && slices.Contains([]string{"dead", "skipped"}, d.Outcome)
	return d.Outcome == "delivered" || explained
}

// newStatuses returns the status of each event that has been published since the last call.
func (w *world) newStatuses() (all []eventStatus) {
	var events []*event.Event
	must.Do(w.nodes[0].Journal.Eraser.EachEvent(w.ctx, func(ev *event.Event) {
		if !slices.Contains(w.judgedEvents, ev.ID) {
			w.judgedEvents = append(w.judgedEvents, ev.ID)
			events = append(events, ev)
		}
	}))
	isNotice := func(ev *event.Event) bool { return ev.Source == event.SystemSource }
	all = w.noticeStatuses(filter(events, isNotice))
	for _, ev := range slices.DeleteFunc(events, isNotice) {
		status := decode[eventStatus](w.call("GET /api/events/"+url.PathEscape(ev.ID), nil))
		status.event, status.expected = ev, w.hasCRMOn(ev.Channel)
		all = append(all, status)
	}
	return all
}

// noticeStatuses returns the status of the node's own events, such as reminders. It asks about all of them together, because each
// request reads the whole record log if the clock is manual.
func (w *world) noticeStatuses(events []*event.Event) (all []eventStatus) {
	progress := must.Get(w.nodes[0].System.Progress(w.ctx, events, 0, func(_, _ string) bool { return true }))
	for _, ev := range events {
		status := eventStatus{event: ev, Settled: true} // unless a delivery has no result
		for _, p := range progress {
			if p.EventID == ev.ID {
				status.Deliveries = append(status.Deliveries, deliveryStatus{p.ID, p.Integration, string(p.Outcome), p.Reason})
			}
		}
		all = append(all, status)
	}
	return all
}

func (w *world) hasCRMOn(channel string) bool {
	return slices.ContainsFunc(w.suppliers, func(s *supplier) bool { return s.hasCRM && s.channel() == channel })
}

func (s eventStatus) judge() []finding {
	var problem string
	open := filter(s.Deliveries, func(d deliveryStatus) bool { return !d.hasResult() })
	switch {
	case len(open) > 0:
		problem = fmt.Sprintf("has deliveries without a result: %v", open)
	case !s.Settled:
		problem = "is not settled"
	case s.expected && len(s.Deliveries) == 0:
		problem = "lists no delivery"
	default:
		return nil
	}
	published := s.event.AcceptedAt.In(berlin).Format(storyTime)
	return []finding{{check: "result", problem: fmt.Sprintf("%s of %s %s", s.event.Type, published, problem)}}
}
