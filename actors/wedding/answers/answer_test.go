package answers_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

func TestAnswersCanChange(t *testing.T) {
	t.Parallel()
	s := newFixture(t)
	for _, declined := range []bool{false, false, true, true, false} {
		s.answer(declined)
	}
	got := collect.Map(s.announced, func(a *answers.Answer) bool { return a.Declined })
	if !slices.Equal(got, []bool{false, true, false}) {
		t.Errorf("the announced answers decline: %v; want one for each change of mind", got)
	}
	if err := s.book().Answer(florist, s.Version, answers.Answer{At: s.Facts.Start().Add(24 * time.Hour)}); !errors.Is(err, facts.ErrOver) {
		t.Errorf("after the wedding: %v", err)
	}
}

func TestAYesToAnEarlierVersionNeedsTheSameValues(t *testing.T) {
	t.Parallel()
	s := newFixture(t)
	version := s.Version
	move := func(hour int) { s.Set(facts.Start, fmt.Sprintf("2027-06-12T%d:00:00+02:00", hour)) }
	confirm := func() error { return s.book().Answer(florist, version, answers.Answer{At: s.Now}) }
	move(16)
	if err := confirm(); !errors.Is(err, facts.ErrChanged) {
		t.Errorf("a link for 15:00 at 16:00: %v", err)
	}
	move(15)
	if err := confirm(); err != nil {
		t.Errorf("a link for 15:00 at 15:00 again: %v", err)
	}
	for i := range 30 {
		move(16 + i%2)
	}
	if err := confirm(); !errors.Is(err, facts.ErrChanged) {
		t.Errorf("a link that is older than the history: %v", err)
	}
}

func TestOvertakenYes(t *testing.T) {
	t.Parallel()
	s := newFixture(t)
	s.answer(false)
	pressed := s.Now.Add(time.Minute)
	s.Now = pressed.Add(time.Minute)
	if err := s.book().AddRemark(answers.Remark{Person: florist, Kind: answers.RemarkMaybe, At: s.Now}); err != nil {
		t.Fatal(err)
	}
	err := s.book().Answer(florist, s.Version, answers.Answer{Via: "whatsapp", At: pressed})
	if !errors.Is(err, facts.ErrChanged) || s.confirmed() {
		t.Errorf(`a yes from before the "maybe" returns %v, and confirms: %t`, err, s.confirmed())
	}
	s.answer(false)
	if !s.confirmed() {
		t.Error("a later yes does not count")
	}
}
