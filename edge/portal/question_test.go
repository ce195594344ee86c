package portal_test

import (
	"net/http"
	"strconv"
	"testing"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/guests"
)

func TestADeclineStaysOnThePageUntilItIsWithdrawn(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	b, link := s.browser(t), s.page("flora")
	b.post(link, b.get(link).press(t, "decline", "In hospital")).shows(t, "I can make it after all")
	s.tell(`"guestCount":97`)
	page := b.get(link)
	page.shows(t, "you can’t make it", "<blockquote>In hospital", "<s>120</s>", `value="withdraw"`)
	page.hides(t, "Got it", "Please confirm", "In hospital</textarea>")
	b.post(link, page.press(t, "confirm", "")).shows(t, "you can’t make it")
	if row := s.row("flora"); row.State != tracking.Declined {
		t.Fatalf("a plain yes has withdrawn the decline: %+v", row)
	}
	b.post(link, page.press(t, "withdraw", "")).shows(t, "you have confirmed")
	if row := s.row("flora"); row.State != tracking.StateConfirmed {
		t.Errorf("after withdrawing: %+v", row)
	}
}

func TestAPersonWhoDeclinedIsAskedAboutANewDate(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	b, link := s.browser(t), s.page("flora")
	b.post(link, b.get(link).press(t, "decline", "")).shows(t)
	s.moveTo(17)
	b.get(link).hides(t, "new date")
	s.day = s.day.AddDate(0, 0, 14)
	s.moveTo(17)
	s.visitor(t, "flora", "").get(home).shows(t, "Can you make the new date?")
	page := b.get(link)
	page.shows(t, "Can you make the new date?", ">I can make it<")
	page.hides(t, "Got it")
	again := b.post(link, page.press(t, "decline", ""))
	again.shows(t, "I can make it after all")
	again.hides(t, "new date")
}

func TestPagesAndFeedShowAPostponement(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	flora, link, former := s.visitor(t, "flora", ""), s.page("flora"), s.day.Format("Monday 2 January 2006")
	feed := flora.feed()
	entry := func(summary string) (identity string, sequence int) {
		t.Helper()
		sequence, err := strconv.Atoi(flora.entry(feed, summary, ics.ComponentPropertySequence))
		must(t, err)
		return flora.entry(feed, summary, ics.ComponentPropertyUniqueId, ics.ComponentPropertyDtStart, ics.ComponentPropertyStatus), sequence
	}
	planned, first := entry("Anna & Jonas")

	s.state(t, nil, "supplier:dashboard:flora", "wedding.date_changed", `{"coupleId":"c1","cleared":["ceremonyTime"]}`)
	for _, path := range []string{link, home} {
		page := flora.get(path).visible()
		page.shows(t, "was planned for "+former+", and has been postponed", "15:00 → to be announced", "Got it")
		page.hides(t, "cancelled")
	}
	flora.get("/portal/calendar").shows(t, "Postponed")
	postponed, second := entry("Postponed: Anna & Jonas")
	if postponed != planned+" CANCELLED" || second <= first {
		t.Errorf("the entry %q (%d) has become %q (%d)", planned, first, postponed, second)
	}

	s.moveTo(15)
	flora.get(link).hides(t, "postponed")
	if restored, third := entry("Anna & Jonas"); restored != planned || third <= second {
		t.Errorf("the entry %q (%d) has become %q (%d)", postponed, second, restored, third)
	}
}

func TestThePageShowsClearedFactsAndANewZone(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	b, link := s.browser(t), s.page("flora")
	s.tell(`"timeZone":"Africa/Johannesburg","room":"Cellar","setupTime":"` + s.at(9) + `"`)
	page := b.get(link)
	page.visible().shows(t, "Set-up 09:00")
	b.post(link, page.press(t, "confirm", "")).shows(t, "you have confirmed")
	s.tell(`"timeZone":"Asia/Dubai","venue":"To be announced","cleared":["venue"]`)
	page = b.get(link).visible()
	page.shows(t, "Venue Gut Sonnenhausen → to be announced", "Venue to be announced", "Ceremony 15:00 → 17:00", "Africa/Johannesburg → Asia/Dubai")
	page.hides(t, "Cellar")
}

func TestARemovedSuppliersLinkExplainsAndShowsNothing(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	dj, link := s.visitor(t, "dj", ""), s.page("dj")
	feed, form := dj.feed(), dj.get(link).press(t, "confirm", "")
	dj.lists(feed, "Anna & Jonas")
	must(t, s.engine.Weddings().Dismiss(t.Context(), "c1", s.row("dj").ID, nil))
	s.state(t, nil, "supplier:dashboard:flora", "timeline.updated", `{"coupleId":"c1","venue":"Seehaus"}`)
	for _, page := range []response{dj.get(link), dj.post(link, form)} {
		page.refused(t, http.StatusGone, "nicht mehr eingeplant", "Lindenhof Weddings")
		page.status = http.StatusOK
		page.hides(t, "Seehaus", "Sonnenhausen", "Anna", "<form")
	}
	dj.lists(feed)
	dj.get(home).hides(t, "Seehaus", "Anna")
}

func TestAnAdminWhoViewsThePortalCannotAnswer(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	link, err := s.api.Guests.CreateLink(op.WithCaller(t.Context(), op.Caller{Caller: s.caller}), guests.ViewOnlyLink(map[string]string{"supplierId": "flora"}, s.url))
	must(t, err)
	admin, flora, path := s.browser(t), s.visitor(t, "flora", ""), "/portal/weddings/c1/answer"
	admin.enter(link.URL)
	admin.get(home).shows(t, "Anna &amp; Jonas", "you cannot answer here")
	for _, page := range []string{home, updates, "/portal/notify", "/portal/calendar"} {
		admin.get(page).hides(t, `name="answer"`, "/c/")
	}
	page := flora.get(home)
	for _, button := range []string{"confirm", "decline", "withdraw"} {
		admin.post(path, page.press(t, button, "")).refused(t, http.StatusForbidden, "you cannot answer here")
	}
	if row := s.row("flora"); row.Answer != nil {
		t.Fatalf("the admin has answered: %+v", row.Answer)
	}
	flora.post(path, page.press(t, "confirm", "")).shows(t, "you have confirmed")
}
