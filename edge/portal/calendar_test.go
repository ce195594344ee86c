package portal_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/portal"
	"github.com/wedsync/wedsync/loadtest/testkit"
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

func TestEmptyCalendarIsValidAndHasThePublicURL(t *testing.T) {
	t.Parallel()
	n := start(t, func(cfg *portal.Config) { cfg.URL = "http://sync.example/" })
	alice := n.visitor(t, "42", "")
	page := alice.get("/portal/calendar")
	page.shows(t, "http://sync.example/portal/calendars/")
	address := calendarAddress.FindStringSubmatch(page.body)[1]
	if all, feed := alice.followed(address), alice.get(address).body; len(all) > 0 || !strings.Contains(feed, "BEGIN:VTIMEZONE") ||
		!strings.Contains(feed, "\nREFRESH-INTERVAL;VALUE=DURATION:PT1H\r") {
		t.Errorf("the empty calendar: %s", feed)
	}
}

func TestCalendarFeedTracksWeddingChanges(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.state(t, nil, "supplier:dashboard:42", "booking.confirmed", testkit.NextYear(`{"coupleId":"c1","coupleName":"Amélie & Jonas; \"the ones\", née Dupont-Müller von Hohenstein","venue":"Château de Vaux, Orangerie","ceremonyTime":"YYYY-06-12T16:00:00+02:00"}`))
	n.state(t, nil, "supplier:dashboard:42", "timeline.updated", testkit.NextYear(`{"coupleId":7,"coupleName":"Ada & Bo","weddingDate":"YYYY-07-03"}`))
	n.state(t, nil, "supplier:dashboard:77", "timeline.updated", testkit.NextYear(`{"coupleId":"c9","coupleName":"Others","ceremonyTime":"YYYY-06-12T16:00:00+02:00"}`))
	alice, program := n.visitor(t, "42", `,"name":"Planner"`), n.browser(t)
	page := alice.get("/portal/calendar")
	page.shows(t, "Ada &amp; Bo", "Château de Vaux, Orangerie", "webcal://")
	address := calendarAddress.FindStringSubmatch(page.body)[1]
	const long = `Amélie & Jonas; "the ones", née Dupont-Müller von Hohenstein`
	all := program.followed(address)
	if len(all) != 2 || all[long] == nil || all["Ada & Bo"] == nil {
		t.Fatalf("it has %v", all)
	}
	if at := all[long].GetProperty(ics.ComponentPropertyDtStart).Value; at != testkit.NextYear("YYYY0612T140000Z") {
		t.Errorf("it begins %s", at)
	}
	if at := all["Ada & Bo"].GetProperty(ics.ComponentPropertyDtStart).Value; at != testkit.NextYear("YYYY0703") {
		t.Errorf("the day is %s", at)
	}
	id, sequence := all[long].Id(), all[long].GetProperty(ics.ComponentPropertySequence).Value

	n.state(t, nil, "supplier:dashboard:42", "wedding.date_changed", testkit.NextYear(`{"coupleId":"c1","ceremonyTime":"YYYY-09-04T15:30:00+02:00","endTime":"YYYY-09-04T23:00:00+02:00"}`))
	n.state(t, nil, "supplier:dashboard:42", "wedding.cancelled", `{"coupleId":7}`)
	all = program.followed(address)
	moved := all[long]
	if moved.Id() != id || moved.GetProperty(ics.ComponentPropertySequence).Value <= sequence || moved.GetProperty(ics.ComponentPropertyDtEnd).Value != testkit.NextYear("YYYY0904T210000Z") {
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

// state publishes an event as an owner, or as the product if author is nil. It waits until the event has been routed.
func (n *node) state(t *testing.T, author facts.Owner, channel, kind, payload string) {
	t.Helper()
	n.stateAt(t, time.Now(), author, channel, kind, payload)
}

func (n *node) stateAt(t *testing.T, at time.Time, author facts.Owner, channel, kind, payload string) {
	t.Helper()
	publish := func(channel, kind, payload string, author facts.Owner) {
		_, err := n.journal.Append(t.Context(), &event.Event{
			V: event.Version, ID: fmt.Sprint("e", n.events.Add(1)), Type: kind, Channel: channel, Payload: json.RawMessage(payload),
			Source: "api", Author: author, OccurredAt: at, AcceptedAt: time.Now(),
		})
		must(t, err)
	}
	publish(channel, kind, payload, author)
	// A channel's events are routed in order. Only the marker's own author can see it.
	marker, owner := fmt.Sprint("marker", n.events.Add(1)), facts.Owner{"markerId": "1"}
	publish(channel, cmp.Or(n.marker, "timeline.updated"), `{"weddingId":"`+marker+`","guestCount":1}`, owner)
	testkit.Eventually(t, "the event to be routed", func() (error, bool) {
		_, err := n.engine.Weddings().Get(t.Context(), facts.PrivateID(marker, owner))
		return err, err == nil
	})
}

// entry returns the given properties of a feed's entry, separated by spaces.
func (b *browser) entry(feed, summary string, names ...ics.ComponentProperty) string {
	b.t.Helper()
	all := b.followed(feed)
	if all[summary] == nil {
		b.t.Fatalf("%q is not in the calendar: %s", summary, b.get(feed).body)
	}
	var values []string
	for _, name := range names {
		if p := all[summary].GetProperty(name); p != nil {
			values = append(values, p.Value)
		}
	}
	return strings.Join(values, " ")
}

func (n *node) coupleVisitor(t *testing.T, id string) *browser {
	t.Helper()
	b := n.browser(t)
	b.enter(n.link(t, `{"owner":{"coupleId":"`+id+`"}}`))
	return b
}

func TestCalendarIgnoresLateEventsAndOtherBookings(t *testing.T) {
	t.Parallel()
	n := start(t)
	const band, florist, own = "supplier:dashboard:31", "supplier:dashboard:32", "couple:updates:k7"
	for _, channel := range []string{own, band, florist} {
		n.state(t, nil, channel, "booking.confirmed", testkit.NextYear(`{"coupleId":"k7","coupleName":"Uma & Teo","ceremonyTime":"YYYY-05-08T14:00:00Z"}`))
	}
	couple, musician, seller := n.coupleVisitor(t, "k7"), n.visitor(t, "31", ""), n.visitor(t, "32", "")
	earlier := time.Now().Add(-time.Hour)
	n.stateAt(t, earlier, nil, band, "timeline.updated", testkit.NextYear(`{"coupleId":"k7","ceremonyTime":"YYYY-05-08T09:00:00Z"}`))
	if got := musician.entry(musician.feed(), "Uma & Teo", ics.ComponentPropertyDtStart); got != testkit.NextYear("YYYY0508T140000Z") {
		t.Errorf("after a late event, it begins %s", got)
	}

	n.state(t, nil, own, "booking.cancelled", `{"coupleId":"k7","supplierId":"31"}`)
	musician.lists(musician.feed(), "Cancelled: Uma & Teo")
	couple.lists(couple.feed(), "Uma & Teo")
	seller.lists(seller.feed(), "Uma & Teo")

	n.state(t, nil, own, "wedding.cancelled", `{"coupleId":"k7"}`)
	n.stateAt(t, earlier, nil, florist, "wedding.date_changed", testkit.NextYear(`{"coupleId":"k7","ceremonyTime":"YYYY-05-09T09:00:00Z"}`))
	couple.lists(couple.feed(), "Cancelled: Uma & Teo")
	seller.lists(seller.feed(), "Cancelled: Uma & Teo")
}

func TestCalendarShowsStrangerOnlyWhatSheStated(t *testing.T) {
	t.Parallel()
	n := start(t)
	const hers = "supplier:dashboard:33"
	owner := facts.Owner{"supplierId": "33"}
	n.state(t, nil, "couple:updates:k8", "timeline.updated", testkit.NextYear(`{"coupleId":"k8","coupleName":"Secret","venue":"Hidden","ceremonyTime":"YYYY-05-08T14:00:00Z"}`))
	n.state(t, nil, "supplier:dashboard:34", "timeline.updated", `{"coupleId":"k8"}`)
	n.state(t, owner, hers, "timeline.updated", testkit.NextYear(`{"coupleId":"k8","coupleName":"Guess","weddingDate":"YYYY-04-09"}`))
	stranger := n.visitor(t, "33", channels("supplier:dashboard:34"))
	feed := stranger.feed()
	stranger.lists(feed, "Guess")
	stranger.get("/portal/calendar").hides(t, "Secret", "Hidden")
	first := stranger.entry(feed, "Guess", ics.ComponentPropertyUniqueId, ics.ComponentPropertySequence)

	// The wedding's own record is older than hers, and so is hers once she has been removed.
	n.state(t, nil, hers, "booking.confirmed", `{"coupleId":"k8"}`)
	if got := stranger.entry(feed, "Secret", ics.ComponentPropertyUniqueId, ics.ComponentPropertySequence); got < first || got[:24] != first[:24] {
		t.Errorf("the entry went from %s to %s", first, got)
	}
	n.state(t, nil, hers, "timeline.updated", `{"coupleId":"k8","venue":"Elsewhere"}`)
	second := stranger.entry(feed, "Secret", ics.ComponentPropertyUniqueId, ics.ComponentPropertySequence)
	must(t, n.engine.Weddings().Dismiss(t.Context(), "k8", "33", nil))
	if got := stranger.entry(feed, "Guess", ics.ComponentPropertyUniqueId, ics.ComponentPropertySequence); got != second {
		t.Errorf("the entry went from %s to %s", second, got)
	}
}

func TestPagesNameOnlyOwnWeddings(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.state(t, nil, "supplier:dashboard:35", "timeline.updated", `{"weddingId":"a1","coupleId":"c-35","coupleName":"Known"}`)
	n.state(t, nil, "couple:updates:c-36", "timeline.updated", `{"coupleName":"Secret"}`)
	for _, supplier := range []string{"35", "36"} {
		n.connect(t, "crm"+supplier, supplier)
		n.addDeadLetter(t, "crm"+supplier, supplier, "e"+supplier, "timeline.updated")
	}
	n.visitor(t, "35", "").get(updates).shows(t, "Known")
	page := n.visitor(t, "36", "").get(updates)
	page.shows(t, "c-36")
	page.hides(t, "Secret", "Known")
}
