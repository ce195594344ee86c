package actors_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// publishNotes publishes events in one lane of the studio. The first letter of each note names its wedding.
func (n *node) publishNotes(notes ...string) {
	n.t.Helper()
	for _, note := range notes {
		n.append("studio", "all", note, fmt.Sprintf(testkit.NextYear(`{"coupleId":%q,"ceremonyTime":"YYYY-06-12T16:00:00+02:00","notes":%q}`), note[:1], note))
	}
}

func (s *sink) wantNotes(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for _, r := range s.wait(t, len(want)) {
		got = append(got, r.note)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the vendor accepted %v, want %v", got, want)
	}
}

func (s *sink) callsFor(note string) int {
	return len(slices.DeleteFunc(s.receipts(), func(r receipt) bool { return r.note != note }))
}

func (s *sink) awaitCallsFor(t *testing.T, note string, calls int) {
	t.Helper()
	testkit.Eventually(t, fmt.Sprint(calls, " calls for ", note), func() (int, bool) {
		got := s.callsFor(note)
		return got, got >= calls
	})
}

func failBadNotes(status int) func(receipt) int {
	return func(r receipt) int {
		if strings.HasSuffix(r.note, "bad") {
			return status
		}
		return http.StatusOK
	}
}

func TestOneBadEventDoesNotStopOtherWeddings(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	s.answers(failBadNotes(http.StatusInternalServerError))
	n.publishNotes("a-bad", "a2")
	s.awaitCallsFor(t, "a-bad", 7)
	if calls := s.callsFor("a2"); calls > 0 {
		t.Errorf("a later event of the same wedding got %d calls", calls)
	}
	n.publishNotes("b1", "b2", "c-bad", "a3")
	s.wantNotes(t, "b1", "a2", "b2", "a3")
	var dead []string
	for _, l := range n.letters(2) {
		dead = append(dead, l.Letter.Delivery.EventID+" "+l.Letter.Reason)
	}
	if want := []string{"a-bad attempts_exhausted", "c-bad attempts_exhausted"}; !slices.Equal(dead, want) {
		t.Errorf("the dead letters are %q, want %q", dead, want)
	}
}

func TestBadEventIsFoundAfterAnotherKindOfFailure(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	s.answers(func(r receipt) int {
		if s.callsFor("a-bad") == 2 {
			return http.StatusBadGateway
		}
		return failBadNotes(http.StatusInternalServerError)(r)
	})
	n.publishNotes("a-bad", "b1")
	s.wantNotes(t, "b1")
}

func TestOutageWithServerErrorsCostsNoDelivery(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		status int
		over   func(s *sink, r receipt) bool
		want   []string
	}{
		"500": {500, func(s *sink, _ receipt) bool { return s.callsFor("b1") > 0 && s.callsFor("a1") >= 8 }, []string{"a1", "a2", "b1", "b2"}},
		"503": {503, func(s *sink, r receipt) bool { return r.note != "a1" || s.callsFor("a1") >= 8 }, []string{"a1", "a2", "b1", "b2"}},

		"it ends just before the probe": {500, func(_ *sink, r receipt) bool { return r.note == "b1" }, []string{"b1", "a1", "a2", "b2"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, s := start(t), newSink(t)
			n.connect("studio", s)
			var up atomic.Bool
			s.answers(func(r receipt) int {
				if up.Load() || c.over(s, r) {
					up.Store(true)
					return http.StatusOK
				}
				return c.status
			})
			n.publishNotes("a1", "a2", "b1", "b2")
			s.wantNotes(t, c.want...)
			if letters := mustLetters(t, n); len(letters) > 0 {
				t.Errorf("%s was dead-lettered", letters[0].Letter.Delivery.EventID)
			}
		})
	}
}

func TestVendorThatFailsAtRandomKeepsItsOrder(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	failures := map[string]int{"a1": 1, "a2": 10}
	s.answers(func(r receipt) int {
		if s.callsFor(r.note) < failures[r.note] {
			return http.StatusInternalServerError
		}
		return http.StatusOK
	})
	n.publishNotes("a1", "a2", "b1")
	s.wantNotes(t, "a1", "a2", "b1")
}

func TestGivenUpDeliveryCanBeReplayed(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	s.answers(failBadNotes(http.StatusBadGateway))
	n.publishNotes("a-bad", "b1", "c-bad", "d1")
	n.health("studio", func(h event.Health) bool { return h.State == event.Open })
	giveUp := func(note string) error {
		return n.GiveUp(t.Context(), "studio", event.DeliveryID("supplier:dashboard:studio:all", note, "studio"))
	}
	for _, note := range []string{"c-bad", "a-bad"} {
		testkit.Eventually(t, note+" to be given up", func() (string, bool) {
			err := giveUp(note)
			return fmt.Sprint(err), err == nil
		})
	}
	s.wantNotes(t, "b1", "d1")
	for _, note := range []string{"a-bad", "b1", "unknown"} {
		if err := giveUp(note); !errors.Is(err, delivery.ErrCannotGiveUp) {
			t.Errorf("giving up %s: got %v, want delivery.ErrCannotGiveUp", note, err)
		}
	}

	s.answers(always(http.StatusOK))
	letters := n.letters(2)
	i := 0
	if letters[0].Letter.Delivery.EventID != "c-bad" {
		i = 1
	}
	if l := letters[i].Letter; l.Reason != event.ReasonGivenUp || len(letters) != 2 {
		t.Errorf("got %d dead letters and the reason %s, want 2 and given_up", len(letters), l.Reason)
	}
	if _, err := n.Replay(t.Context(), letters[i].Seq); err != nil {
		t.Fatal(err)
	}
	s.wantNotes(t, "b1", "d1", "c-bad")
}
