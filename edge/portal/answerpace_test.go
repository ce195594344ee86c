package portal_test

import (
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

func TestThePageSaysThatThePlannerIsNotifiedLater(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	b, link := s.browser(t), s.page("dj")
	page := b.get(link)
	for i := range answers.PaceBurst {
		b.post(link, page.press(t, "confirm", fmt.Sprint("Nummer ", i))).hides(t, "später")
	}
	b.post(link, page.press(t, "decline", "doch nicht")).shows(t, "Ihre Antwort ist gespeichert", "später benachrichtigt", "doch nicht")
	if row := s.row("dj"); row.State != tracking.Declined {
		t.Errorf("the row is %s", row.State)
	}
	b.get(s.page("flora")).hides(t, "notified later")
}
