package upgrade_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// booking is a wedding of a product that numbers its weddings and its couples separately.
type booking struct {
	wedding, couple int
	name            string
	suppliersOnly   bool // its events are not published on the couple's channel
}

func (b booking) path() string     { return fmt.Sprint("/api/weddings/", b.wedding) }
func (b booking) supplier() string { return fmt.Sprint("florist-", b.wedding) }
func (b booking) place() string    { return fmt.Sprint("Hall ", b.wedding) }

// nextYear is read once, so that a test can span New Year's Eve.
var nextYear = time.Now().Year() + 1

func (b booking) start() string {
	return time.Date(nextYear, time.May, b.wedding, 14, 0, 0, 0, time.UTC).Format(time.RFC3339)
}

// book publishes the facts of each wedding, and waits until a record has them.
func (s *fixture) book(ctx context.Context, all ...booking) {
	s.t.Helper()
	for _, b := range all {
		channels := fmt.Sprintf(`"supplier:dashboard:%s"`, b.supplier())
		if !b.suppliersOnly {
			channels += fmt.Sprintf(`,"couple:updates:%d"`, b.couple)
		}
		s.call(ctx, http.MethodPost, "/api/events", fmt.Sprintf(`{"channels":[%s],"type":"timeline.updated",
			"payload":{"weddingId":%d,"coupleId":"%d","coupleName":%q,"ceremonyTime":%q,"venue":%q}}`, channels, b.wedding, b.couple, b.name, b.start(), b.place()))
		s.await(ctx, b.path(), b.name)
		s.routed(ctx)
	}
}

// tellCouple publishes facts in an event that has only a couple's ID.
func (s *fixture) tellCouple(ctx context.Context, couple int, facts string) {
	s.t.Helper()
	s.call(ctx, http.MethodPost, fmt.Sprintf("/api/channels/couple:updates:%d/publish", couple), `{"type":"timeline.updated","payload":{`+facts+`}}`)
	s.routed(ctx)
}

// awaitWedding waits until both IDs of a booking lead to a wedding with only its own facts and its own supplier.
func (s *fixture) awaitWedding(ctx context.Context, b booking, room string, flagged bool) {
	s.t.Helper()
	want := fmt.Sprintf("%s, %s, %s, room %q, [{%s}], flagged %t", b.name, b.start(), b.place(), room, b.supplier(), flagged)
	for _, path := range []string{b.path(), fmt.Sprint("/api/weddings/couple:", b.couple)} {
		testkit.Eventually(s.t, path+" to be "+want, func() (string, bool) {
			var v wedding.View
			var participants struct{ Items []struct{ ID string } }
			err := s.api.Call(ctx, http.MethodGet, path, nil, &v)
			if err == nil {
				err = s.api.Call(ctx, http.MethodGet, path+"/participants", nil, &participants)
			}
			mixed := slices.ContainsFunc(v.Problems, func(p wedding.Problem) bool { return p.Kind == wedding.ProblemMixed })
			got := fmt.Sprintf("%s, %s, %s, room %q, %v, flagged %t", v.Couple, v.Start, v.Place, v.Room, participants.Items, mixed)
			return fmt.Sprint(got, ", ", err), got == want
		})
	}
}

// listed returns the number of weddings.
func (s *fixture) listed(ctx context.Context) int {
	s.t.Helper()
	var page struct{ Items []struct{ ID string } }
	if err := s.api.Call(ctx, http.MethodGet, "/api/weddings", nil, &page); err != nil {
		s.t.Fatal(err)
	}
	return len(page.Items)
}

// TestMergedWeddingsAreSeparated checks the weddings that the latest release merged because one's ID was the ID of
// another's couple. Weddings that it kept apart must stay as they are.
func TestMergedWeddingsAreSeparated(t *testing.T) {
	needOlderReleases(t)
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	s := newFixture(ctx, t)
	s.begin(thirdRelease.program, "--clickhouse", "off")
	s.ready(ctx)
	setRoom := func(id int, room string) {
		s.call(ctx, http.MethodPatch, fmt.Sprint("/api/weddings/", id), fmt.Sprintf(`{"room":%q}`, room))
		s.routed(ctx)
	}

	chain := []booking{{3, 5, "Aino and Väinö", false}, {5, 7, "Bea and Yusuf", false}, {7, 9, "Chidi and Xin", false}}
	first, second := chain[0].supplier(), chain[1].supplier()
	s.connectMailbox(ctx, first)
	s.connectMailbox(ctx, second)
	s.book(ctx, chain[0])
	setRoom(3, "Attic")
	s.book(ctx, chain[1:]...)
	s.tellCouple(ctx, 9, `"guestCount":77`)
	setRoom(5, "Cellar")                         // the event does not show which of the three weddings was meant
	for _, id := range []string{first, second} { // both confirm another couple's date
		s.row(ctx, "3", id, func(r wedding.Row) bool { return r.Holds["room"] == "Cellar" })
		s.call(ctx, http.MethodPost, "/api/weddings/3/recipients/"+id+"/confirm", `{}`)
	}

	backwards := []booking{{22, 23, "Dara and Wim", false}, {21, 22, "Emre and Vera", false}, {32, 33, "Femi and Uta", false}, {31, 32, "Gil and Tove", false}}
	s.book(ctx, backwards...)
	s.tellCouple(ctx, 22, `"room":"Orangery"`)

	s.tellCouple(ctx, 40, `"guestCount":12`) // the record is then stored under the couple's ID
	coupleFirst := []booking{{45, 40, "Hugo and Sana", false}, {40, 47, "Ivo and Rut", false}}
	s.book(ctx, coupleFirst...)

	s.tellCouple(ctx, 70, `"guestCount":30`)
	sound := []booking{{50, 150, "Jun and Quique", false}, {60, 160, "Kofi and Pia", true}, {170, 70, "Lale and Olaf", false}}
	s.book(ctx, sound...)
	for _, b := range sound {
		setRoom(b.wedding, "Garden")
	}
	if n := s.listed(ctx); n != 9 {
		t.Fatalf("the release has %d weddings, want 9 of the 12", n)
	}
	s.stop(ctx)

	s.begin(current, "--clickhouse", "off")
	s.ready(ctx)
	check := func(room31 string) {
		t.Helper()
		s.awaitWedding(ctx, chain[0], "Attic", true)
		for _, b := range slices.Concat(chain[1:], backwards[:1], coupleFirst) {
			s.awaitWedding(ctx, b, "", true)
		}
		s.awaitWedding(ctx, backwards[1], "Orangery", true)
		s.awaitWedding(ctx, backwards[2], "", false)
		s.awaitWedding(ctx, backwards[3], room31, false)
		for _, b := range sound {
			s.awaitWedding(ctx, b, "Garden", false)
		}
		s.await(ctx, "/api/weddings/7", `"guestCount":77`)
		s.await(ctx, "/api/weddings/45", `"guestCount":12`)
		for _, id := range []string{"3", "5", "40"} {
			if body := s.call(ctx, http.MethodGet, "/api/weddings/"+id, ""); strings.Contains(body, "guestCount") {
				t.Errorf("wedding %s has another's guests: %s", id, body)
			}
		}
		if n := s.listed(ctx); n != 12 {
			t.Errorf("there are %d weddings, want 12", n)
		}
	}
	check("")
	if _, err := s.api.Send(ctx, http.MethodGet, s.awaitLink(second, 1), nil); err == nil {
		t.Error("a supplier's link still shows another couple's wedding")
	}
	for _, b := range chain[:2] {
		s.row(ctx, fmt.Sprint(b.wedding), b.supplier(), func(r wedding.Row) bool { return r.State != wedding.StateConfirmed })
		mailed := len(s.linksTo(b.supplier()))
		s.call(ctx, http.MethodPost, b.path()+"/recipients/"+b.supplier()+"/ask", `{}`)
		link := s.awaitLink(b.supplier(), mailed+1)
		if page := s.fetch(ctx, http.DefaultClient, http.MethodGet, link, nil); !strings.Contains(page, b.place()) {
			t.Errorf("the new link of %s shows %s", b.supplier(), page)
		}
		s.answer(ctx, link, "confirm", "")
		s.row(ctx, fmt.Sprint(b.wedding), b.supplier(), func(r wedding.Row) bool { return r.State == wedding.StateConfirmed })
	}
	s.tellCouple(ctx, 32, `"room":"Loft"`)
	s.stop(ctx)

	s.wantRefusal(ctx, thirdRelease.program, "format 2")
	s.begin(current, "--clickhouse", "off")
	s.ready(ctx)
	check("Loft")
	s.stop(ctx)
}

// TestMergedWeddingsWithoutEventsAreFlagged checks a merged wedding whose events have expired.
func TestMergedWeddingsWithoutEventsAreFlagged(t *testing.T) {
	needOlderReleases(t)
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	log := natstest.Serve(t)
	s := &fixture{place: newPlace(t, "--clickhouse", "off", "--set", "log.url="+log.URL())}
	s.begin(thirdRelease.program)
	s.ready(ctx)
	all := []booking{{11, 12, "Mats and Noemi", false}, {12, 13, "Oda and Piet", false}, {80, 90, "Rui and Saga", false}}
	s.book(ctx, all...)
	s.stop(ctx)
	if _, err := log.Connect(t).RequestWithContext(ctx, "$JS.API.STREAM.PURGE.EV", nil); err != nil { // the events expire
		t.Fatal(err)
	}

	s.begin(current)
	s.ready(ctx)
	s.await(ctx, "/api/weddings/11", `"kind":"mixed"`)
	s.awaitWedding(ctx, all[2], "", false)
	s.book(ctx, all[1], all[0]) // the product publishes both again
	s.call(ctx, http.MethodDelete, "/api/weddings/11/participants/"+all[1].supplier(), "")
	s.call(ctx, http.MethodDelete, "/api/weddings/11/conflicts/identity", "")
	for _, b := range all {
		s.awaitWedding(ctx, b, "", false)
	}
	s.stop(ctx)
}
