package messaging_test

import (
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// attempt begins the attempt of a message to the florist's mailbox. Unless it times out, the message arrives.
func (s *fixture) attempt(c event.Content, timesOut bool) *messaging.MessageContent {
	to := []tracking.Address{{Integration: "email1"}}
	content := s.messenger().Report(&messaging.Report{Step: begin, To: to, Content: c, Turn: &messaging.PendingMessage{}}, s.Now).Letter
	if content.Skip == "" && !timesOut {
		s.messenger().Report(&messaging.Report{Step: delivered, To: to, Content: c, Said: &content.SentValues}, s.Now)
	}
	return content
}

// routePlace changes the place, and routes the event to the florist's mailbox.
func (s *fixture) routePlace(place string) event.Content {
	st := s.Set(facts.Place, place)
	return s.messenger().Route(s, []tracking.Address{{Integration: "email1"}}, s.Team[0].Owner, st, s.Now).Content
}

// The florist has confirmed the Mill. A message about the Barn is still pending when the place changes again.
func TestContentHasTheNetChange(t *testing.T) {
	t.Parallel()
	nothing := func(*fixture, event.Content) {}
	for name, c := range map[string]struct {
		between     func(s *fixture, barn event.Content)
		place, want string
		state       tracking.State
	}{
		"changed back":    {nothing, "Mill", "", tracking.StateConfirmed},
		"changed again":   {nothing, "Hall", "change: Mill>Hall", tracking.Delivered},
		"after a timeout": {func(s *fixture, c event.Content) { s.attempt(c, true) }, "Mill", "change: >Mill", tracking.StateConfirmed},
		"after a crash":   {func(s *fixture, _ event.Content) { s.recipients.Doubt() }, "Mill", "change: >Mill", tracking.StateConfirmed},
		"confirmed early": {func(s *fixture, _ event.Content) { s.answer(florist, false) }, "Mill", "change: Barn>Mill", tracking.Delivered},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := confirmedFixture(t, week, "email")
			s.HasPolicy = true
			s.attempt(s.routePlace("Mill"), false)
			s.answer(florist, false)
			barn := s.routePlace("Barn")
			c.between(s, barn)

			var got []string
			for _, pending := range []event.Content{barn, s.routePlace(c.place)} {
				if content := s.attempt(pending, false); content.Skip == "" {
					got = append(got, string(content.Kind)+":")
					for _, change := range content.Summary.Changes {
						got = append(got, change.Previous+">"+change.Value)
					}
				}
			}
			s.notices = nil
			s.messenger().BringUpToDate(s, s.Now.Add(time.Minute))
			if strings.Join(got, " ") != c.want || len(s.notices) > 0 {
				t.Errorf("the messages are %q, and then %+v; want only %q", got, s.notices, c.want)
			}
			s.wantState("florist", c.state)
		})
	}
}
