package demo

import (
	"encoding/json"
	"net/http"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// lateUpdate publishes a date change that occurred before the others. Every system has a newer date, so none gets it.
func (s *stage) lateUpdate() {
	const id, systems = "demo-date-late", 5
	s.story.begin("A phone that was offline for an hour sends its older change: 3 September")
	late := wsclient.Event{ID: id, Type: "wedding.date_changed", Payload: json.RawMessage(s.moved(0)), OccurredAt: time.Now().Add(-time.Hour)}
	var result struct {
		Deliveries []struct{ Integration, Outcome, Reason string }
	}
	s.call(http.MethodPost, "/api/channels/"+milestone+"/publish?wait=30s", late, &result)
	s.seen(id)
	for _, d := range result.Deliveries {
		if d.Reason != event.ReasonSuperseded {
			must.Failf("the older change to %s is %s, want it skipped as superseded", d.Integration, d.Outcome)
		}
		s.result.Superseded++
	}
	if s.result.Superseded != systems {
		must.Failf("the older change was superseded for %d systems, want %d", s.result.Superseded, systems)
	}
	s.story.step("The older change loses: all %d deliveries are skipped as superseded", systems)
	s.shootAt(s.dated("YYYY-09-08T15:30:00+02:00"))
	s.story.step("Studio Cloud still has the newest date, 8 September")
}
