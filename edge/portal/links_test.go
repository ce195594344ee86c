package portal_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestAQuestionIsNoAnswer(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	b, link := s.browser(t), s.page("flora")
	for _, refused := range []string{" ", strings.Repeat("x", 1001)} {
		if got := b.post(link, url.Values{"answer": {"ask"}, "question": {refused}}); got.status != http.StatusUnprocessableEntity {
			t.Errorf("a question of %d characters: %d", len(refused), got.status)
		}
	}
	for range 2 { // as after a double click
		b.post(link, url.Values{"answer": {"ask"}, "question": {"Which <gate>?"}})
	}
	b.get(link).shows(t, "Please confirm", "The planner has your question", "Which &lt;gate&gt;?")
	s.browser(t).get(s.page("dj")).hides(t, "gate")
	if remarks := s.record(t, "c1").Remarks; len(remarks) != 1 {
		t.Errorf("the wedding has the remarks %+v", remarks)
	}
}

func TestTheLinksToHerWeddingsGoToHerMailbox(t *testing.T) {
	t.Parallel()
	s := newSheetScene(t)
	b, link := s.browser(t), s.page("flora")
	sent := b.post(link+"/weddings", nil)
	sent.shows(t, "f•••@example.com")
	sent.hides(t, "flora@")
	var found int
	for _, r := range s.mail.Received() {
		if body := string(r.Body); strings.Contains(body, "Subject: All your weddings") && strings.Contains(body, "flora@example.com") {
			found++
		}
	}
	if found != 1 {
		t.Errorf("she has %d mails with links", found)
	}
	b.post(link+"/weddings", nil)
	b.post(link+"/weddings", nil)
	if got := b.post(link+"/weddings", nil); got.status != http.StatusTooManyRequests {
		t.Errorf("the fourth request in an hour: %d %s", got.status, got.body)
	}
}

func TestWithoutAZoneThePageHasTheHoursOfHerMails(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.mailTo("flora", `,"time_zone":"Asia/Tokyo"`)
	s.change(http.MethodPatch, "", `{"start":"`+s.at(0)[:11]+`05:00:00Z"}`)
	s.browser(t).get(s.page("flora")).shows(t, "14:00")
	s.browser(t).get(s.page("dj")).shows(t, "05:00", "UTC")
}
