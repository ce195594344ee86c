package portal_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestThePortalOpensOnTheNextWeddings(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	for id, days := range map[string]int{"Past": -3, "Soon": 5} {
		s.state(t, nil, "supplier:dashboard:flora", "timeline.updated",
			`{"coupleId":"`+id+`","coupleName":"`+id+` & Co","ceremonyTime":"`+time.Now().AddDate(0, 0, days).Format(time.RFC3339)+`"}`)
	}
	flora, dj, path := s.visitor(t, "flora", ""), s.visitor(t, "dj", ""), "/portal/weddings/c1/answer"
	old := dj.get(home).press(t, "confirm", "")
	s.moveTo(16)
	page := flora.get(home)
	page.shows(t, "Your next weddings", "2 weddings are waiting", "Gut Sonnenhausen", "<s>15:00</s>")
	page.hides(t, "Past &amp; Co")
	if soon := strings.Index(page.body, "Soon &amp; Co"); soon < 0 || soon > strings.Index(page.body, "Anna &amp; Jonas") {
		t.Errorf("the next wedding is not first: %s", page.body)
	}

	again := dj.post(path, old)
	again.refused(t, http.StatusConflict, "Something changed", "16:00")
	dj.post(path, again.press(t, "decline", "Double booked")).shows(t, "you can’t make it", "Double booked")
	if row := s.row("dj"); row.State != tracking.Declined || row.Answer.Via != "portal" {
		t.Errorf("after declining: %+v", row)
	}
	for _, other := range []*browser{flora, s.coupleVisitor(t, "c1")} {
		page := other.get(home)
		page.shows(t, "Anna &amp; Jonas")
		page.hides(t, "Double booked", "you can’t make it")
	}
	s.coupleVisitor(t, "c1").get(home).hides(t, "My systems", "Got it")
	flora.get(home+"?after=").shows(t, "<h1>Updates</h1>")
}

var tags = regexp.MustCompile(`<span class="hidden">.*?</span>|<[^>]*>`)

// visible returns the page with only the text that a sighted reader sees.
func (a response) visible() response {
	a.body = strings.Join(strings.Fields(html.UnescapeString(tags.ReplaceAllString(a.body, " "))), " ")
	return a
}

func TestHistorySaysWhatChanged(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	dj := s.visitor(t, "dj", viaPlanner)
	dj.post("/portal/notify/dj", url.Values{"type": {"timeline.updated"}, "window": {"24h"}}).shows(t, "Saved")
	s.moveTo(16) // the DJ's event repeats the florist's
	s.tell(`"guestCount":90`)
	s.tell(`"notes":"Parking is behind the barn."`)
	s.awaitHeld("dj", 3)
	s.state(t, nil, "supplier:dashboard:dj", "wedding.cancelled", `{"coupleId":"c1"}`)
	s.connect(t, "crm", "dj")
	known := s.record(t, "c1").Facts
	skipped := analytics.DeliveryRow{
		ID: "d1", Outcome: event.Skipped, Reason: event.ReasonUnsupported, EventID: "x", EventType: "wedding.cancelled", Integration: "crm", WeddingID: "c1",
		AcceptedAt: time.UnixMicro(known[facts.Status].Current().Stamp.Accepted),
	}
	mailed, unimportant := skipped, skipped
	mailed.ID, mailed.Integration, mailed.Outcome, mailed.Reason = "d2", "dj", event.Delivered, ""
	unimportant.ID, unimportant.EventID, unimportant.EventType = "d3", "y", "client.message"
	s.mu.Lock()
	s.rows = []analytics.DeliveryRow{skipped, mailed, unimportant}
	s.mu.Unlock()
	var page response
	testkit.Eventually(t, "the held updates to be listed", func() (string, bool) {
		page = dj.get(updates).visible()
		return page.body, strings.Count(page.body, "Email dj@example.com: Will be sent on") == 3
	})
	page.shows(t, "Email dj@example.com: Delivered")
	for _, once := range []string{"Ceremony 15:00 → 16:00", "Guests 120 → 90", "Schedule changed", "Wedding · Called off", "Cannot receive cancellations"} {
		if strings.Count(page.body, once) != 1 {
			t.Errorf("%q is not on the page exactly once: %s", once, page.body)
		}
	}
}

// lastCode returns the code in the newest mail.
func (s *scene) lastCode() url.Values {
	all := s.mail.Received()
	return url.Values{"code": {regexp.MustCompile(`Code: (\d{6})`).FindStringSubmatch(string(all[len(all)-1].Body))[1]}}
}

func TestVerifyingInOtherCapitalsKeepsTheAddress(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	flora, link := s.visitor(t, "flora", viaPlanner), s.page("flora")
	flora.post(link, flora.get(link).press(t, "confirm", "")).shows(t, "you have confirmed")
	form := url.Values{"account": {"planner"}, "address": {"Flora@Example.com"}, "type": {"timeline.updated"}}
	flora.post("/portal/notify", form).shows(t, "Enter the code")
	flora.post("/portal/notify/confirm", s.lastCode()).shows(t, "Confirmed.")
	if methods := s.row("flora").Methods; len(methods) != 1 || methods[0].Contact != "flora@example.com" {
		t.Errorf("her addresses are %+v", methods)
	}
	flora.get(link).shows(t, "Change your answer")
}

func TestVerifyingAgainClearsTheMark(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	flora := s.visitor(t, "flora", viaPlanner)
	for reason, text := range map[string]string{event.ReasonBounced: "could not be delivered", event.ReasonUnsubscribed: "You have unsubscribed"} {
		must(t, s.engine.Weddings().Suppressions().Add(t.Context(), suppression.Address{Kind: "email", To: "flora@example.com"}, reason))
		flora.get(home).shows(t, "We cannot reach you at flora@example.com", text)
		flora.get("/portal/notify").shows(t, text, "Verify again")
		flora.post("/portal/notify/flora/verify", nil).shows(t, "We have sent a code to flora@example.com", text)
		flora.post("/portal/notify/resend", nil).shows(t, "We have sent a code")
		page := flora.post("/portal/notify/confirm", s.lastCode())
		page.shows(t, "Confirmed.")
		page.hides(t, text)
		if methods := s.row("flora").Methods; len(methods) != 1 || methods[0].Unreachable != "" {
			t.Errorf("after %s: %+v", reason, methods)
		}
	}
}

func TestACodeThatWasNotSentIsNotClaimed(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.visitor(t, "42", "").get("/portal/notify").shows(t, "cannot be set up here yet")
	must(t, n.planner(t).Close())
	alice := n.visitor(t, "42", viaPlanner)
	page := alice.post("/portal/notify", wished("alice@example.com"))
	page.refused(t, http.StatusUnprocessableEntity, "We could not send the code", `value="alice@example.com"`)
	page.hides(t, "We have sent a code")
	alice.get("/portal/notify").hides(t, "We have sent a code")
}
