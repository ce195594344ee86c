package answers_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief/brieftest"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

const florist = brieftest.Florist

// fixture has a wedding's answers, and collects what its planner is notified of.
type fixture struct {
	*brieftest.Wedding
	t          *testing.T
	people     answers.People
	remarks    []*answers.Remark
	lastRemark uint64
	announced  []*answers.Answer
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	return &fixture{Wedding: brieftest.NewPlanned(nil), t: t}
}

func (s *fixture) book() *answers.Book {
	sn := s.Snapshot()
	return &answers.Book{
		People: &s.people, Remarks: answers.Remarks{List: &s.remarks, Last: &s.lastRemark}, Notifier: s,
		Snapshot: sn, Facts: sn.Facts, Team: sn.Team,
		Tracker: &tracking.Tracker{Recipients: &tracking.Recipients{}, Answers: &s.people, Snapshot: sn, Facts: sn.Facts, Team: sn.Team},
		Filter:  &reach.Filter{Snapshot: sn, Facts: sn.Facts, Team: sn.Team},
	}
}

func (s *fixture) NotifyAnswer(_ string, a *answers.Answer) { s.announced = append(s.announced, a) }

func (*fixture) NotifyAsked(string, tracking.Address, time.Time) {}

func (*fixture) NotifyRemark(answers.Remark) {}

// answer gives the florist's answer to the current version.
func (s *fixture) answer(declined bool) {
	s.t.Helper()
	s.Now = s.Now.Add(time.Second)
	if err := s.book().Answer(florist, s.Version, answers.Answer{Declined: declined, Via: "link", At: s.Now}); err != nil {
		s.t.Fatal(err)
	}
}

func (s *fixture) confirmed() bool { return s.book().Confirms(florist, s.book().AskedOf(florist)) }
