package actors_test

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// hangOnFirstLane connects a bridge, and starts a write on lane "a". The bridge responds to it when release is called.
func hangOnFirstLane(t *testing.T, n *node) (s *sink, release func()) {
	t.Helper()
	s = newSink(t)
	arrived, released := make(chan struct{}, 10), make(chan struct{})
	s.answers(func(r receipt) int {
		if r.lane() == "a" {
			arrived <- struct{}{}
			<-released
		}
		return http.StatusOK
	})
	n.connect("studio", s)
	n.publish("studio", "a", 0, 1)
	testkit.EventuallyEqual(t, "the first write", 1, func() int { return len(arrived) })
	return s, func() { close(released) }
}

func withoutCallTimeout(c *actors.Config) { c.Timeout = time.Hour }

func TestOnlyIdenticalWritesToARecordOverlap(t *testing.T) {
	t.Parallel()
	n := start(t, withoutCallTimeout)
	s, release := hangOnFirstLane(t, n)
	n.publish("studio", "b", 0, 1)
	s.wait(t, 1)
	n.append("studio", "c", "later", testkit.NextYear(`{"coupleId":"c1","ceremonyTime":"YYYY-06-12T17:00:00+02:00","notes":"c/0"}`))
	n.awaitParked("studio", 2)
	release()
	if got := s.wait(t, 3); arrivalOf(got, "c/0") != 2 {
		t.Errorf("the newer time did not arrive last: %v", got)
	}
}

func TestAWriteWaitsIfItsWeddingHasChangedElsewhere(t *testing.T) {
	t.Parallel()
	n := start(t, withoutCallTimeout)
	withheld := make(chan struct{}, 10)
	n.RewriteCommands(func(c keeper.Command) (keeper.Command, error) {
		if r, ok := c.(*keeper.Report); ok && r.Report.Step == messaging.StepRefused {
			withheld <- struct{}{}
		}
		return c, nil
	})
	s, release := hangOnFirstLane(t, n)
	now := n.now().UTC()
	unmapped := &event.Event{
		V: event.Version, ID: "moved", Channel: "couple:updates:c1", Type: "timeline.updated",
		Payload: json.RawMessage(`{"coupleId":"c1","venue":"Elm Barn"}`), OccurredAt: now, AcceptedAt: now, Source: "api",
	}
	if _, err := n.journal.Append(t.Context(), unmapped); err != nil {
		t.Fatal(err)
	}
	if err := n.journal.Routing.AwaitRouted(t.Context(), []string{unmapped.Channel}); err != nil {
		t.Fatal(err)
	}
	n.publish("studio", "b", 0, 1)
	testkit.EventuallyEqual(t, "the second write to be withheld", 1, func() int { return len(withheld) })
	release()
	if got := s.wait(t, 2); arrivalOf(got, "a/0") != 0 {
		t.Errorf("the write without the new venue did not arrive first: %v", got)
	}
}
