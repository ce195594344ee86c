package portal_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// change sends a request about the scene's wedding to the API.
func (s *scene) change(method, path, body string) {
	s.t.Helper()
	req, err := http.NewRequestWithContext(s.t.Context(), method, s.url+"/api/weddings/c1"+path, strings.NewReader(body))
	must(s.t, err)
	req.Header.Set("Authorization", "Bearer "+adminKey)
	req.Header.Set("Content-Type", "application/json")
	resp, err := s.browser(s.t).client.Do(req)
	must(s.t, err)
	must(s.t, resp.Body.Close())
	if resp.StatusCode >= http.StatusMultipleChoices {
		s.t.Fatalf("%s %s: %s", method, path, resp.Status)
	}
}

// edit changes items, and waits until the florist has them.
func (s *scene) edit(items string) {
	s.t.Helper()
	s.change(http.MethodPatch, "/schedule", `{"items":{`+items+`}}`)
	testkit.Eventually(s.t, "the florist to have her items", func() (*event.CallSheet, bool) {
		sheet := s.record(s.t, "c1").Book().Question("supplierId=flora", time.Now()).Sheet
		return sheet, sheet != nil && sheet.Listed
	})
}

func newSheetScene(t *testing.T) *scene {
	t.Helper()
	s := newScene(t)
	s.edit(`"arch":{"title":"Arch <b>","time":"11:00","duration":150,"place":"Chapel, Kirchweg 2","note":"Side gate","participants":["flora"]},
		"vases":{"title":"Vases","after":"ceremony","offset":60,"participants":["flora"]},
		"petals":{"title":"Petals","time":"14:00","participants":["flora"]},
		"sound":{"title":"Sound check","time":"13:45","note":"Fee is due in cash","participants":["dj"]},
		"last":{"title":"Last song","time":"01:30","day":1,"participants":["dj"]},
		"party":{"title":"Party","time":"21:00","duration":240}`)
	return s
}

func TestTheCallSheetMarksChangesUntilTheyAreConfirmed(t *testing.T) {
	t.Parallel()
	s := newSheetScene(t)
	b, link := s.browser(t), s.page("flora")
	first := b.get(link)
	first.shows(t, "Arch &lt;b&gt;", "query=Gut+Sonnenhausen", "query=Chapel%2C+Kirchweg+2", "Email me all my weddings", "<strong>Vases</strong>", "<span>Sound check</span>")
	first.hides(t, "<b>", "<mark>", "<h3", "Fee is due", "tel:", "Next for you")
	first.visible().shows(t, "Your call time 11:00 Arch", "Side gate", "01:30 Last song")
	if policy := first.header.Get("Content-Security-Policy"); !strings.HasPrefix(policy, "default-src 'none'") || strings.Contains(policy, "unsafe") {
		t.Errorf("the policy is %q", policy)
	}
	b.post(link, first.press(t, "confirm", "")).shows(t, "you have confirmed")

	s.edit(`"arch":{"title":"Arch","time":"09:00","participants":["flora"]},"petals":null,"collect":{"title":"Collect","time":"10:00","day":1,"participants":["flora"]}`)
	s.moveTo(16)
	page, sunday := b.get(link), s.day.AddDate(0, 0, 1).Format("Monday 2 January 2006")
	for _, shown := range []response{page.visible(), s.visitor(t, "flora", "").get(home).visible()} {
		shown.shows(t, "09:00 was 11:00 Arch", "16:00 Ceremony was 15:00", "17:00 Vases was 16:00", "14:00 Petals removed", "01:30 Last song "+sunday+" 10:00 Collect",
			"Your call time "+sunday+" 10:00 new Collect")
		shown.hides(t, "Updated", "15:00 Ceremony")
	}
	b.post(link, page.press(t, "confirm", "")).hides(t, "<mark>", "Petals")

	s.state(t, nil, "supplier:dashboard:flora", "wedding.cancelled", `{"coupleId":"c1"}`)
	b.get(link).hides(t, "call time", "Vases", "Sound check")
}

func TestTheCallSheetFollowsTheDay(t *testing.T) {
	t.Parallel()
	s := newSheetScene(t)
	b, link := s.browser(t), s.page("flora")
	at := func(hour int) response {
		now, err := time.Parse(time.RFC3339, s.at(0))
		must(t, err)
		s.later.Store(int64(time.Until(now.Add(time.Duration(hour)*time.Hour + time.Minute))))
		return b.get(link).visible()
	}
	s.change(http.MethodPut, "/delay", `{"minutes":25}`)
	s.edit(`"buckets":{"title":"Buckets","time":"17:00","day":-2,"participants":["flora"]}`)
	at(-72).shows(t, "17:00 new Buckets Your call time")
	at(-3).hides(t, "Now ", "Next ")
	at(9).shows(t, "Your call time 11:00")
	at(12).shows(t, "Running 25 minutes late", "Now Arch <b> Next 13:45 Sound check Next for you 14:00 Petals", "16:25 Vases")
	at(14).shows(t, "Now Petals Next 15:25 Ceremony Next for you 16:25 Vases")
	at(23).shows(t, "Now Party Next 01:30 Last song")
	at(96).hides(t, "Running", "Now ")
}

func TestAListWithAnotherCeremonyTimeShowsOnlyTheStart(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.tell(`"schedule":[{"time":"14:30","title":"Ceremony"},"Photos by the lake",{"title":"Lanterns"}]`)
	flora := s.visitor(t, "flora", "")
	for _, path := range []string{s.page("flora"), home} {
		page := flora.get(path).visible()
		page.shows(t, "15:00 Ceremony", "Photos by the lake", "Lanterns")
		page.hides(t, "14:30", "The whole day", "Your call time")
	}
}

func TestHistoryDoesNotDescribeItems(t *testing.T) {
	t.Parallel()
	s := newSheetScene(t)
	s.connect(t, "crm", "flora")
	s.edit(`"sound":{"title":"Secret song","time":"13:15","participants":["dj"]}`)
	s.change(http.MethodPut, "/delay", `{"minutes":10}`)
	var rows []analytics.DeliveryRow
	for _, name := range []string{facts.ItemPrefix + "sound", facts.Delay} {
		told := analytics.DeliveryRow{
			ID: name, Outcome: event.Delivered, EventID: name, EventType: "timeline.updated", Integration: "crm", WeddingID: "c1",
			AcceptedAt: time.UnixMicro(s.record(t, "c1").Facts[name].Current().Stamp.Accepted),
		}
		skipped := told
		skipped.ID, skipped.Integration, skipped.Outcome, skipped.Reason = name+"-mail", "flora", event.Skipped, event.ReasonUnaffected
		rows = append(rows, told, skipped)
	}
	s.mu.Lock()
	s.rows = rows
	s.mu.Unlock()
	page := s.visitor(t, "flora", "").get(updates).visible()
	page.shows(t, "Schedule · Updated", "Ceremony 15:00 → 15:10")
	page.hides(t, "Secret song", "item:", "minutes", "unaffected", "Included in a summary")
}

func TestASupplierWhomNoItemNamesComesForTheCeremony(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.edit(`"ceremony":{"title":"Ceremony","participants":["dj"]},"dinner":{"title":"Dinner","after":"ceremony","offset":60}`)
	w := s.record(t, "c1")
	calls := w.Snapshot().CallTimes(w.Participants.ParticipantByID("flora"))
	b := w.Snapshot().Brief("supplierId=flora")
	entries := w.Book().WithDecline(b, b.Listing()).Calendar()
	if len(calls) != 1 || calls[0] != w.Facts.Start().Text || entries[0].Start != calls[0] {
		t.Errorf("her call times are %q, and her calendar has %+v", calls, entries)
	}
	s.browser(t).get(s.page("flora")).visible().shows(t, "Your call time 15:00 Ceremony")
}

func TestAcknowledgingACancelledBookingIsNoConfirmation(t *testing.T) {
	t.Parallel()
	s := newSheetScene(t)
	s.state(t, nil, "supplier:dashboard:flora", "booking.cancelled", `{"coupleId":"c1"}`)
	b, link := s.browser(t), s.page("flora")
	page := b.post(link, b.get(link).press(t, "confirm", ""))
	page.shows(t, "Your booking has been cancelled.", "Thank you for your answer.")
	page.hides(t, "you have confirmed", "call time")
}
