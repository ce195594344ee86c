package portal_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/actors/event"
)

// calendarAddress extracts the feed's path from the calendar page.
var calendarAddress = regexp.MustCompile(`value="http://[^/]+(/portal/calendars/[^"]+\.ics)"`)

// followed fetches and parses a feed, as a calendar app does. It returns the events by summary.
func (b *browser) followed(path string) map[string]*ics.VEvent {
	b.t.Helper()
	a := b.get(path)
	if a.status != http.StatusOK || !strings.HasPrefix(a.header.Get("Content-Type"), "text/calendar") {
		b.t.Fatalf("the calendar: %d %s", a.status, a.body)
	}
	for line := range strings.SplitSeq(strings.TrimSuffix(a.body, "\r\n"), "\r\n") {
		if len(line) > 75 || strings.Contains(line, "\n") {
			b.t.Errorf("a line of %d bytes, of which RFC 5545 allows 75: %q", len(line), line)
		}
	}
	cal, err := ics.ParseCalendar(strings.NewReader(a.body))
	must(b.t, err)
	all := map[string]*ics.VEvent{}
	for _, e := range cal.Events() {
		all[e.GetProperty(ics.ComponentPropertySummary).Value] = e
	}
	return all
}

func TestCalendarFeedTracksWeddingChanges(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.publish(t, "42", "booking.confirmed", `{"coupleId":"c1","coupleName":"Amélie & Jonas; \"the ones\", née Dupont-Müller von Hohenstein","venue":"Château de Vaux, Orangerie","ceremonyTime":"2027-06-12T16:00:00+02:00"}`)
	n.publish(t, "42", "timeline.updated", `{"coupleId":7,"coupleName":"Ada & Bo","weddingDate":"2027-07-03"}`)
	n.publish(t, "77", "timeline.updated", `{"coupleId":"c9","coupleName":"Others","ceremonyTime":"2027-06-12T16:00:00+02:00"}`)
	alice, program := n.visitor(t, "42", `,"name":"Planner"`), n.browser(t)
	page := alice.get("/portal/calendar")
	page.shows(t, "Ada &amp; Bo", "Château de Vaux, Orangerie", "webcal://")
	address := calendarAddress.FindStringSubmatch(page.body)[1]
	const long = `Amélie & Jonas; "the ones", née Dupont-Müller von Hohenstein`
	all := program.followed(address)
	if len(all) != 2 || all[long] == nil || all["Ada & Bo"] == nil {
		t.Fatalf("it has %v", all)
	}
	if at := all[long].GetProperty(ics.ComponentPropertyDtStart).Value; at != "20270612T140000Z" {
		t.Errorf("it begins %s", at)
	}
	if at := all["Ada & Bo"].GetProperty(ics.ComponentPropertyDtStart).Value; at != "20270703" {
		t.Errorf("the day is %s", at)
	}
	id, sequence := all[long].Id(), all[long].GetProperty(ics.ComponentPropertySequence).Value

	n.publish(t, "42", "wedding.date_changed", `{"coupleId":"c1","ceremonyTime":"2027-09-04T15:30:00+02:00","endTime":"2027-09-04T23:00:00+02:00"}`)
	n.publish(t, "42", "wedding.cancelled", `{"coupleId":7}`)
	all = program.followed(address)
	moved := all[long]
	if moved.Id() != id || moved.GetProperty(ics.ComponentPropertySequence).Value <= sequence || moved.GetProperty(ics.ComponentPropertyDtEnd).Value != "20270904T210000Z" {
		t.Errorf("moved: %+v", moved)
	}
	if gone := all["Cancelled: Ada & Bo"]; gone == nil || gone.GetProperty(ics.ComponentPropertyStatus).Value != "CANCELLED" {
		t.Errorf("cancelled: %v", all)
	}

	alice.post("/portal/calendar/renew", nil).shows(t, "your new calendar link")
	for _, path := range []string{address, "/portal/calendars/x.ics", "/portal/calendars/.ics", "/portal/calendars/" + strings.Repeat("0", 24) + "..ics"} {
		if a := program.get(path); a.status != http.StatusNotFound {
			t.Errorf("%s: %d", path, a.status)
		}
	}
}

func TestErasureRemovesWeddingFromCalendars(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.publish(t, "42", "timeline.updated", `{"coupleId":"cpl_1","coupleName":"Amélie & Jonas","ceremonyTime":"2027-06-12T16:00:00+02:00"}`)
	alice := n.visitor(t, "42", "")
	alice.get("/portal/calendar").shows(t, "Amélie")
	n.publish(t, "42", "timeline.updated", `{"coupleId":"cpl_2","coupleName":"Ada & Bo","ceremonyTime":"2027-06-12T16:00:00+02:00"}`)
	must(t, n.calendars.ReadAll(t.Context())) // as it does every hour
	who, err := event.Couple("cpl_2")
	must(t, err)
	var told string
	if count, err := n.calendars.Find(t.Context(), who, false, func(data []byte) { told += string(data) }); err != nil || count != 1 || !strings.Contains(told, "Ada") {
		t.Errorf("found %d, %s, %v", count, told, err)
	}
	if count, err := n.calendars.Find(t.Context(), who, true, nil); err != nil || count != 1 {
		t.Errorf("erased %d, %v", count, err)
	}
	page := alice.get("/portal/calendar")
	page.shows(t, "Amélie")
	page.hides(t, "Ada")
	must(t, n.calendars.End(t.Context(), map[string]string{"supplierId": "42"}))
	if a := alice.get(calendarAddress.FindStringSubmatch(page.body)[1]); a.status != http.StatusNotFound {
		t.Errorf("a deleted calendar: %d", a.status)
	}
}
