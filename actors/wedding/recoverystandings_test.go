package wedding_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestARestoredWeddingReportsOnlyNewAnswers(t *testing.T) {
	t.Parallel()
	s := newStage(t, 3*week, "email")
	wantReport := func(when string, want tracking.State) {
		t.Helper()
		s.Notices = nil
		s.ReportStates(s, s.now)
		var got tracking.State
		for _, n := range s.Notices {
			got += n.Standing.State
		}
		if got != want {
			t.Errorf("%s, it reports %q, want %q", when, got, want)
		}
	}
	s.deliver(s.move(ceremony), "email1")
	s.answer(florist, false)
	wantReport("before the backup", tracking.StateConfirmed)
	restore := s.backUp()

	restore()
	wantReport("after the restore", "")
	s.Recovery.Review()
	wantReport("after the review", "")

	restore()
	s.now = s.now.Add(time.Minute)
	s.answer(florist, true)
	wantReport("after a new answer", tracking.Declined)
}
