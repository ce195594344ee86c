package portal_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// editItems changes a wedding's run sheet as the planner.
func (n *node) editItems(t *testing.T, id string, items map[string]*runsheet.Item) {
	t.Helper()
	stored := n.engine.Weddings()
	w, err := stored.Get(t.Context(), id)
	must(t, err)
	changes, err := w.Schedule().EditItems(items, nil)
	must(t, err)
	draft, err := stored.Draft(w, weddings.Edit{ID: id, Changes: changes, Prepare: func(channel, kind string, payload json.RawMessage) (*event.Event, error) {
		now := time.Now()
		return &event.Event{V: event.Version, ID: fmt.Sprint("e", n.events.Add(1)), Channel: channel, Type: kind, Payload: payload, OccurredAt: now, AcceptedAt: now, Source: "api"}, nil
	}})
	must(t, err)
	_, err = stored.Publish(t.Context(), id, w.Version, draft)
	must(t, err)
}

// hours waits until a feed has entries with exactly the given times, places and statuses, and returns them.
func (b *browser) hours(feed string, want ...string) (entries []*ics.VEvent) {
	b.t.Helper()
	testkit.Eventually(b.t, fmt.Sprintf("the calendar to have %q", want), func() (got []string, ok bool) {
		cal, err := ics.ParseCalendar(strings.NewReader(b.get(feed).body))
		must(b.t, err)
		entries = cal.Events()
		for _, e := range entries {
			var values []string
			for _, name := range []ics.ComponentProperty{"DTSTART", "DTEND", "LOCATION", "STATUS"} {
				if p := e.GetProperty(name); p != nil {
					values = append(values, p.Value)
				}
			}
			got = append(got, strings.Join(values, " "))
		}
		return got, slices.Equal(got, want)
	})
	return entries
}

func TestFeedCoversHerOwnHours(t *testing.T) {
	t.Parallel()
	n := start(t)
	const hers = "supplier:dashboard:51"
	for _, channel := range []string{hers, "supplier:dashboard:52"} {
		n.state(t, nil, channel, "timeline.updated", testkit.NextYear(`{"coupleId":"k5","coupleName":"Uma & Teo","venue":"Mill","ceremonyTime":"YYYY-05-08T16:30:00+02:00",
			"schedule":[{"time":"15:30","title":"Ceremony"}]}`))
	}
	whole := testkit.NextYear("YYYY0508T143000Z YYYY0508T153000Z Mill")
	day, eve := testkit.NextYear("YYYY0508T070000Z YYYY0508T153000Z Mill"), testkit.NextYear("YYYY0507T080000Z YYYY0507T090000Z Town hall (Mill)")
	eveDate, err := time.Parse("20060102", eve[:8])
	must(t, err)
	florist, band := n.visitor(t, "51", ""), n.visitor(t, "52", "")
	feed := florist.feed()
	before := florist.hours(feed, whole)[0]

	n.editItems(t, "k5", map[string]*runsheet.Item{
		"set-up":   {Title: "Set-up", Time: "09:00", Duration: 120, Note: "North\r\ngate", Participants: []string{"51"}},
		"registry": {Title: "Bouquet", Time: "10:00", Day: -1, Place: "Town hall", Participants: []string{"51"}},
	})
	entries := florist.hours(feed, day, eve)
	if entries[0].Id() != before.Id() || entries[1].Id() == before.Id() || entries[0].GetProperty("SEQUENCE").Value <= before.GetProperty("SEQUENCE").Value {
		t.Errorf("the entry %v became %v and %v", before, entries[0], entries[1])
	}
	if got, want := entries[0].GetProperty("DESCRIPTION").Value, eveDate.Weekday().String()+" 7 May, 10:00 Bouquet, Town hall\n09:00–11:00 Set-up – North gate\n16:30 Ceremony"; got != want {
		t.Errorf("the description is %q, want %q", got, want)
	}
	if other := band.hours(band.feed(), whole)[0]; other.GetProperty("DESCRIPTION") != nil {
		t.Errorf("a supplier without items has %v", other)
	}

	n.editItems(t, "k5", map[string]*runsheet.Item{"set-up": nil})
	florist.hours(feed, whole, eve) // the ceremony is still for everybody
	n.editItems(t, "k5", map[string]*runsheet.Item{facts.Ceremony: {Title: "Ceremony", Participants: []string{"52"}}})
	if only := florist.hours(feed, eve)[0]; only.Id() != before.Id() {
		t.Errorf("her only entry has the UID %s, want %s", only.Id(), before.Id())
	}
	n.editItems(t, "k5", map[string]*runsheet.Item{"set-up": {Title: "Set-up", Time: "09:00", Duration: 120, Participants: []string{"51"}}})
	n.state(t, nil, hers, "wedding.cancelled", `{"coupleId":"k5"}`)
	florist.hours(feed, testkit.NextYear("YYYY0508T070000Z YYYY0508T090000Z Mill CANCELLED"), eve+" CANCELLED")
}

func TestADamagedWeddingFailsOnlyItsSuppliersFeed(t *testing.T) {
	t.Parallel()
	n := start(t)
	for _, supplier := range []string{"51", "52"} {
		n.state(t, nil, "supplier:dashboard:"+supplier, "timeline.updated", testkit.NextYear(`{"coupleId":"k5","coupleName":"Uma & Teo","ceremonyTime":"YYYY-05-08T16:30:00Z"}`))
	}
	_, err := n.journal.Weddings().Save(t.Context(), "k6", []byte("{"), 0)
	must(t, err)
	must(t, n.journal.Weddings().SaveEntry(t.Context(), "k6", []byte(testkit.NextYear(`{"start":"YYYY-05-09","owners":["supplierId=51"]}`))))

	florist, band := n.visitor(t, "51", ""), n.visitor(t, "52", "")
	florist.get("/portal/calendar").shows(t, "Uma")
	if got := florist.get(florist.feed()); got.status < http.StatusInternalServerError {
		t.Errorf("the feed is %d %s", got.status, got.body)
	}
	band.get(band.feed()).shows(t, "Uma")
}

func TestFeedCoversAllDaysOfAWedding(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.state(t, nil, "supplier:dashboard:51", "timeline.updated", testkit.NextYear(`{"coupleId":"k5","coupleName":"Uma & Teo","ceremonyTime":"YYYY-06-12","endTime":"YYYY-06-14"}`))
	florist := n.visitor(t, "51", "")
	florist.hours(florist.feed(), testkit.NextYear("YYYY0612 YYYY0615"))
}
