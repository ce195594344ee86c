package upgrade_test

import (
	"context"
	"encoding/json"
	"fmt"
	"html"
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// season is an agency's wedding on a release, with what its users keep across an upgrade.
type season struct {
	*fixture
	agency   *place       // calls the API with the agency's key
	person   string       // the ID of the agency's planner
	planner  *http.Client // has her session
	contacts map[string]string
	feed     string
}

// TestPlanningOutlivesTheUpgrade checks that the contacts, run sheets, agencies, people, held messages and calendar tokens of
// a release work in the current program.
func TestPlanningOutlivesTheUpgrade(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	s := &season{fixture: newFixture(ctx, t)}
	s.AddFlags("--clickhouse", "off", "--set", "portal.url=http://"+s.Addr, "--set", "portal.google.url="+s.sims.Google.URL(),
		"--set", "portal.google.clientId="+vendors.GoogleClientID, "--set", "portal.google.clientSecret="+vendors.GoogleClientSecret)
	s.start(ctx, released)
	s.storeAgency(ctx)
	s.storeWedding(ctx)
	s.connectCalendars(ctx)
	before := s.responses(ctx, "/api/contacts", "/api/agencies", "/api/settings", "/api/mappings", "/api/weddings/lago/schedule", "/api/weddings/lago/participants")

	// A change that is one of many is held for 30 seconds.
	s.agency.send(ctx, request{http.MethodPatch, "/api/weddings/lago?combine=true", `{"place":"Darsena"}`})
	s.row(ctx, "lago", "foto", func(r messaging.Row) bool { return r.State == tracking.StatePending })
	s.routed(ctx)
	s.stop(ctx)
	if s.mailsWith("foto", "Darsena") > 0 {
		t.Fatal("the release has not held the message")
	}

	s.start(ctx, current)
	for path, shown := range before {
		for _, difference := range missing(path, shown, s.responses(ctx, path)[path]) {
			reworded := path == "/api/mappings" && strings.Contains(difference, " title: ")
			if !reworded && !strings.Contains(difference, "schedule version") { // the new place has raised it
				t.Error(difference)
			}
		}
	}
	s.checkAgency(ctx)
	s.awaitMail("foto", "Darsena")
	s.checkChanges(ctx)
	s.stop(ctx)
}

// field sends a request, and returns a text from its response.
func (s *season) field(ctx context.Context, name, path, body string) string {
	s.t.Helper()
	var response map[string]any
	if err := json.Unmarshal([]byte(s.call(ctx, http.MethodPost, path, body)), &response); err != nil {
		s.t.Fatal(err)
	}
	return fmt.Sprint(response[name])
}

func (s *season) storeAgency(ctx context.Context) {
	s.t.Helper()
	in, secrets := s.sims.Email.Integration("post")
	if err := s.API.Connect(ctx, in, secrets); err != nil {
		s.t.Fatal(err)
	}
	s.call(ctx, http.MethodPatch, "/api/settings", `{"accounts":["post"]}`)
	s.call(ctx, http.MethodPatch, "/api/agencies/sposi", `{"name":"Sposi Felici","color":"#204060"}`)
	key := s.field(ctx, "key", "/api/keys", `{"name":"sposi","scopes":["weddings:read","weddings:write"],"owner":{"agencyId":"sposi"}}`)
	s.agency = &place{&rig.Node{API: nodeproc.NewClient(s.URL(), key)}, s.t}
	s.t.Cleanup(s.agency.API.Close)
	s.person = s.invitePlanner(ctx)
	jar, _ := cookiejar.New(nil) // never fails
	s.planner = &http.Client{Jar: jar}
	link := s.field(ctx, "url", "/api/people/"+s.person+"/sign-in-link", "")
	s.fetch(ctx, s.planner, http.MethodGet, strings.TrimPrefix(link, s.URL()), nil)
}

func (s *season) invitePlanner(ctx context.Context) (id string) {
	s.t.Helper()
	return s.field(ctx, "id", "/api/people", `{"email":"Gio@sposi.test","name":"Giò","role":"planner","owner":{"agencyId":"sposi"},"quiet":true}`)
}

func (s *season) storeWedding(ctx context.Context) {
	s.t.Helper()
	day := time.Now().AddDate(0, 3, 0).Format(time.DateOnly)
	s.call(ctx, http.MethodPatch, "/api/weddings/other", `{"couple":"Bea & Max"}`)
	s.call(ctx, http.MethodPatch, "/api/weddings/lago", `{"couple":"Chiara e Niccolò","place":"Villa","timeZone":"UTC","start":"`+day+`T15:00:00Z"}`)
	s.call(ctx, http.MethodPut, "/api/weddings/lago/agency", `{"agency":"sposi"}`)
	s.contacts = map[string]string{}
	for _, id := range []string{"foto", "torta"} {
		s.contacts[id] = s.field(ctx, "id", "/api/contacts", fmt.Sprintf(`{"owner":{"supplierId":%q},"name":%[1]q,"addresses":[{"address":"%[1]s@suppliers.test"}]}`, id))
		s.call(ctx, http.MethodPut, "/api/weddings/lago/participants/"+id+"?notify=true", `{}`)
		s.awaitMail(id, "Sposi Felici")
	}
	s.call(ctx, http.MethodPut, "/api/weddings/lago/schedule/ritratti", `{"title":"Ritratti","after":"ceremony","offset":70,"duration":30,"participants":["foto"]}`)
	s.awaitMail("foto", "Ritratti")
	s.row(ctx, "lago", "foto", func(r messaging.Row) bool { return r.State == tracking.Delivered })
}

// connectCalendars gives the photographer a feed and a Google calendar.
func (s *season) connectCalendars(ctx context.Context) {
	s.t.Helper()
	browser := s.enterPortal(ctx, `{"owner":{"supplierId":"foto"}}`)
	page := html.UnescapeString(s.fetch(ctx, browser, http.MethodGet, "/portal/calendar", nil))
	s.feed = feedPath.FindString(page)
	back := s.sims.Google.Allow(regexp.MustCompile(`http[^"]+/o/oauth2/[^"]+`).FindString(page), "foto")
	s.fetch(ctx, browser, http.MethodGet, strings.TrimPrefix(back, s.URL()), nil)
	s.awaitGoogleEntry("Ritratti")
}

// checkAgency uses the agency's key and its planner's session, and then removes the planner.
func (s *season) checkAgency(ctx context.Context) {
	s.t.Helper()
	s.agency.await(ctx, "/api/weddings/lago", "Darsena")
	if body, err := s.agency.API.Send(ctx, http.MethodGet, "/api/weddings/other", nil); err == nil {
		s.t.Errorf("the agency sees %s", body)
	}
	seesWedding := func() bool {
		return strings.Contains(s.fetch(ctx, s.planner, http.MethodGet, "/admin/wedding/lago", nil), "Niccolò")
	}
	if !seesWedding() {
		s.t.Error("the planner's session has ended")
	}
	if again := s.invitePlanner(ctx); again != s.person {
		s.t.Errorf("inviting %s again has added %s", s.person, again)
	}
	s.call(ctx, http.MethodDelete, "/api/people/"+s.person, "")
	if seesWedding() {
		s.t.Error("the planner's session has outlived her removal")
	}
}

// checkChanges changes the contacts and the run sheet, and checks what arrives.
func (s *season) checkChanges(ctx context.Context) {
	s.t.Helper()
	s.call(ctx, http.MethodPatch, "/api/contacts/"+s.contacts["torta"], `{"addresses":[{"address":"dolci@suppliers.test"}]}`)
	s.agency.send(ctx,
		request{http.MethodPatch, "/api/weddings/lago/schedule/ritratti", `{"title":"Tramonto","offset":200}`},
		request{http.MethodPatch, "/api/weddings/lago", `{"place":"Limonaia"}`})
	s.await(ctx, "/api/weddings/lago/schedule", "T18:20")
	s.awaitMail("foto", "Tramonto")
	s.awaitMail("dolci", "Limonaia")
	s.await(ctx, s.feed, "Limonaia")
	s.awaitGoogleEntry("Tramonto")
	if n := s.mailsWith("torta", "Limonaia") + s.mailsWith("dolci", "Tramonto"); n > 0 {
		s.t.Errorf("%d mails went to a replaced address, or had another supplier's item", n)
	}
}

func (s *fixture) mailsWith(mailbox, text string) (n int) {
	for _, r := range s.sims.Email.Received() {
		if r.Taken && slices.Contains(r.Header["Delivered-To"], mailbox+"@suppliers.test") && strings.Contains(softBreaks.Replace(string(r.Body)), text) {
			n++
		}
	}
	return n
}

func (s *fixture) awaitMail(mailbox, text string) {
	s.t.Helper()
	testkit.Eventually(s.t, "a mail to "+mailbox+" with "+text, func() (int, bool) {
		return s.mailsWith(mailbox, ""), s.mailsWith(mailbox, text) > 0
	})
}

func (s *season) awaitGoogleEntry(text string) {
	s.t.Helper()
	testkit.Eventually(s.t, "one entry in Google Calendar, with "+text, func() ([]vendors.GoogleEntry, bool) {
		all := s.sims.Google.Entries()
		return all, len(all) == 1 && strings.Contains(all[0].Description, text)
	})
}
