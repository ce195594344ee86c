package admin_test

import (
	"encoding/json"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
)

// supplierAuthor is the author of a supplier's events.
type supplierAuthor string

func (s supplierAuthor) Author(string, []string) map[string]string {
	return map[string]string{"supplierId": string(s)}
}

// asRosa publishes an event about w-anna from the florist's own system.
func (s *season) asRosa(eventType, fields string) {
	s.t.Helper()
	_, err := s.ingest.Publish(s.t.Context(), ingest.Draft{
		Channel: "supplier:dashboard:s-17", Type: eventType, Source: "webhook:shop-7", Author: supplierAuthor("s-17"),
		Payload: json.RawMessage(`{` + fields + `"coupleId":"w-anna"}`),
	})
	must(s.t, err)
}

// suppliersDecide has the owners of facts with which a supplier moves or cancels a wedding. It is read-only.
var suppliersDecide = map[string]string{"start": "anyone", "status": "anyone", "place": "anyone"}

var hiddenField = regexp.MustCompile(`<input type="hidden" name="(\w+)" value="([^"]*)"`)

// button returns the fields of the first form on Anna's page that posts an action.
func (s *season) button(action string) url.Values {
	s.t.Helper()
	page := s.planner.get(annas).body
	_, form, found := strings.Cut(page, `hx-post="`+annas+"/"+action+`"`)
	if !found {
		s.t.Fatalf("there is no button to %s:\n%s", action, page)
	}
	form, _, _ = strings.Cut(form, "</form>")
	fields := url.Values{}
	for _, m := range hiddenField.FindAllStringSubmatch(form, -1) {
		fields.Add(m[1], html.UnescapeString(m[2]))
	}
	return fields
}

func (s *season) press(action string) response {
	s.t.Helper()
	return s.planner.post(annas+"/"+action, s.button(action), htmx()...)
}

func TestUndoASuppliersCancellation(t *testing.T) {
	t.Parallel()
	s := startSeasonWith(t, setup{factOwners: suppliersDecide})
	s.book()
	s.asRosa("wedding.cancelled", "")
	s.planner.await(annas, "Rosa Müller has cancelled the wedding.", "Undo tells everyone that the wedding takes place.")
	s.planner.await(stored, "Rosa Müller has cancelled the wedding.")
	s.planner.get(annas).text().hides(t, "shop-7", "webhook", "s-17")

	form := s.button("undo")
	reader := s.signedIn(t, s.key(t, access.Key{Name: "reader", Scopes: []access.Scope{access.WeddingsRead}}))
	reader.get(annas).hides(t, "Undo", "/dismiss")
	if got := reader.post(annas+"/undo", form, htmx()...); got.status != http.StatusForbidden {
		t.Errorf("undoing without the scope: %d", got.status)
	}
	s.press("undo").shows(t, "Change undone")
	s.planner.get(annas).hides(t, "has cancelled", ">Cancelled<", "/undo")
	if got := s.planner.post(annas+"/undo", form, htmx()...); got.status != http.StatusNotFound {
		t.Errorf("undoing twice: %d %s", got.status, got.body)
	}
}

func TestHistoryNamesTheOwnerOfAKey(t *testing.T) {
	t.Parallel()
	s := startSeasonWith(t, setup{factOwners: suppliersDecide})
	s.book()
	_, err := s.ingest.Publish(t.Context(), ingest.Draft{
		Channel: "supplier:dashboard:s-17", Type: "timeline.updated", Source: "api", Author: supplierAuthor("s-17"),
		Payload: json.RawMessage(`{"coupleId":"w-anna","venue":"Boathouse"}`),
	})
	must(t, err)
	s.planner.await(annas, "By Rosa Müller, ", "It is Boathouse according to Rosa Müller, but Old Mill according to your team.")
}

func TestWrongYearStaysUnderTheOldDateUntilUndone(t *testing.T) {
	t.Parallel()
	s := startSeasonWith(t, setup{factOwners: suppliersDecide})
	s.book()
	wrong := s.day.AddDate(0, 0, -365)
	s.asRosa("wedding.date_changed", s.ceremony(-365, "11:30")+",")
	s.planner.await(annas, "Rosa Müller has moved the wedding from "+s.day.Format("Mon 2 Jan"), wrong.Format("Monday 2 January 2006")+" was already in the past")
	page := s.planner.get(annas)
	page.hides(t, "Has taken place", `value="problem"`) // dismissing the problem would hide the conflict
	s.planner.await(stored, `id="day-`+s.day.Format(time.DateOnly), ">Moved<", "to "+wrong.Format("Monday 2 January 2006")+", 11:30", "may still expect", "looks like a mistake")

	s.press("undo").shows(t, "Change undone")
	s.planner.get(annas).hides(t, "has moved", "in the past", "/undo")
	s.planner.await(stored, "15:00 · Old Mill")
	s.planner.get(stored).hides(t, ">Moved<")
}

func TestProposalsAreSettledTogetherAndAsShown(t *testing.T) {
	t.Parallel()
	s := startSeasonWith(t, setup{factOwners: map[string]string{"place": "api", "guestCount": "api", "schedule": "api"}})
	s.book()
	s.asRosa("timeline.updated", `"venue":"Tom's \"Barn\" & Bar","guestCount":64,`)
	s.planner.await(annas, "Rosa Müller proposes Tom", "instead of Old Mill.", "Rosa Müller proposes 64.")
	s.planner.await(stored, "instead of Old Mill.")
	if n := strings.Count(s.planner.get(annas).body, `/accept"`); n != 1 {
		t.Errorf("one proposal has %d buttons to accept it", n)
	}
	s.press("dismiss").shows(t, "Proposal dismissed")
	s.planner.get(annas).hides(t, "proposes", "Barn")

	s.asRosa("timeline.updated", `"venue":"Boathouse",`)
	s.planner.await(annas, "proposes Boathouse")
	shown := s.button("accept")
	s.asRosa("timeline.updated", `"venue":"Müller's Orangery","guestCount":71,`)
	s.planner.await(annas, "Orangery")
	if got := s.planner.post(annas+"/accept", shown, htmx()...); got.status != http.StatusPreconditionFailed || !strings.Contains(got.body, "changed in the meantime") {
		t.Errorf("accepting an outdated proposal: %d %s", got.status, got.body)
	}
	s.press("accept").shows(t, "Proposal accepted")
	page := s.planner.get(annas)
	page.shows(t, "Venue Old Mill → Müller", "Guests set to 71")
	page.hides(t, "proposes")

	s.asRosa("timeline.updated", `"schedule":[`+strings.Repeat(`{"time":"18:00","title":"A toast"},`, 40)+`{"title":"Fireworks"}],`)
	s.planner.await(annas, "proposes a new schedule", "Fireworks")
	s.press("accept").shows(t, "Proposal accepted")
	s.planner.get(annas).shows(t, "Schedule</h2>", "Fireworks")
}

func TestACancelledBookingNeverLooksConfirmed(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.asRosa("booking.confirmed", `"bookingId":"arch",`)
	s.asRosa("booking.confirmed", `"bookingId":"bouquet",`)
	s.asRosa("booking.cancelled", `"bookingId":"arch",`)
	s.planner.await(annas, "Rosa Müller may not be coming")
	s.rosaAnswers("confirmed")
	s.planner.await(stored, "Needs you", "1 of 1 confirmed")
	for _, path := range []string{stored, annas} {
		s.planner.get(path).hides(t, "Everyone confirmed")
	}

	s.asRosa("booking.cancelled", `"bookingId":"bouquet",`)
	s.planner.await(annas, "Booking cancelled by")
	s.planner.get(annas).hides(t, "Knows of the cancellation", "By phone")
	s.rosaAnswers("confirmed")
	s.planner.await(annas, "Not coming", "Knows of the cancellation: By phone")
	s.planner.get(annas).hides(t, "Everyone confirmed", "Last answer", "tone good")
}

func TestProblemsAreInPlainWordsAndCanBeDismissed(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	dismiss := func(words string) {
		t.Helper()
		s.planner.await(annas, words)
		s.planner.get(annas).text().hides(t, "webhook", "b-100", "unlikely_date")
		s.press("dismiss").shows(t, "Problem dismissed")
		s.planner.get(annas).hides(t, words)
	}
	s.state("w-anna", "webhook:venue-7", `"guestCount":"plenty"`)
	dismiss("A new value from a supplier’s system could not be read")

	for i := range 101 {
		s.asRosa("booking.confirmed", fmt.Sprintf(`"bookingId":"b-%d",`, i))
	}
	s.planner.await(stored, "Limit reached", "too many bookings")
	dismiss("There are too many bookings")

	s.state("w-anna", "api", s.ceremony(3650, "15:00"))
	dismiss("is many years ahead")
}
