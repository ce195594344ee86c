package admin_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// season is a node with a mail account, a planner, and a date three days from now.
type season struct {
	*node
	t       *testing.T
	day     time.Time
	planner *browser
}

func startSeason(t *testing.T) *season {
	t.Helper()
	return startSeasonWith(t, setup{})
}

func startSeasonWith(t *testing.T, with setup) *season {
	t.Helper()
	s := &season{node: startWith(t, with, func(c *api.Config) { c.Portal.Accounts = []string{"post"} }), t: t, day: with.clock.Now().UTC().AddDate(0, 0, 3)}
	mail, err := vendors.StartEmail(t.Context(), vendors.Config{})
	must(t, err)
	t.Cleanup(func() { must(t, mail.Close()) })
	in, secrets := mail.Integration("post")
	in.V = event.Version
	_, err = s.registry.Put(t.Context(), in)
	must(t, err)
	must(t, s.registry.SetSecrets(t.Context(), in.ID, map[string]event.Secret{"password": secrets.Current("password")}))
	s.planner = s.signedIn(t, s.key(t, access.Key{Name: "mia", Scopes: []access.Scope{access.WeddingsRead, access.WeddingsWrite}}))
	return s
}

// state publishes facts about a wedding, on the couple's channel.
func (s *season) state(id, source, fields string) {
	s.t.Helper()
	_, err := s.ingest.Publish(s.t.Context(), ingest.Draft{
		Channel: "couple:updates:" + id, Type: "timeline.updated", Source: source, Payload: json.RawMessage(`{"coupleId":"` + id + `",` + fields + `}`),
	})
	must(s.t, err)
	testkit.EventuallyEqual(s.t, "the wedding to exist", nil, func() error {
		_, err := s.stored.Get(s.t.Context(), id)
		return err
	})
}

// ceremony returns the field for a ceremony some days after the season's date.
func (s *season) ceremony(days int, clock string) string {
	return `"ceremonyTime":"` + s.day.AddDate(0, 0, days).Format(time.DateOnly) + "T" + clock + `:00Z"`
}

func (s *season) put(path, body string) {
	s.t.Helper()
	s.send(http.MethodPut, path, body)
}

func (s *season) send(method, path, body string) {
	s.t.Helper()
	req, err := http.NewRequestWithContext(s.t.Context(), method, s.url+path, strings.NewReader(body))
	must(s.t, err)
	req.Header.Set("Authorization", "Bearer "+adminKey)
	req.Header.Set("Content-Type", "application/json")
	resp, err := s.planner.client.Do(req)
	must(s.t, err)
	must(s.t, resp.Body.Close())
	if resp.StatusCode >= 300 {
		s.t.Fatalf("%s %s: %s", method, path, resp.Status)
	}
}

// book creates the wedding w-anna with a florist, who has no address.
func (s *season) book() {
	s.t.Helper()
	s.state("w-anna", "api", `"coupleName":"Anna & Jonas","venue":"Old Mill",`+s.ceremony(0, "15:00"))
	s.put("/api/weddings/w-anna/participants/s-17", `{"name":"Rosa Müller","role":"florist","phone":"+49 (0)171 234-5678"}`)
	s.planner.await(annas, "Old Mill", "Rosa Müller")
}

const (
	stored = "/admin/weddings"
	annas  = "/admin/wedding/w-anna"
	rosa   = annas + "/people/s-17"
)

var (
	formVersion = regexp.MustCompile(`name="version" value="(\d+)"`)
	markup      = regexp.MustCompile(`<[^>]*>`)
)

// text removes a page's markup.
func (a response) text() response {
	a.body = markup.ReplaceAllString(a.body, "")
	return a
}

func TestPlannerSeesOnlyWeddings(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	if got := s.planner.get(home); got.header.Get("Location") != stored {
		t.Errorf("the planner is sent to %q", got.header.Get("Location"))
	}
	s.planner.get(stored).shows(t, "No weddings yet")
	s.book()
	list := s.planner.get(stored)
	list.shows(t, s.day.Format("Monday")+": 1 wedding, 0 of 1 person confirmed", "Rosa Müller", `href="tel:+491712345678"`, "Correct address", "Confirmed by phone")
	for _, page := range []response{list, s.planner.get(annas)} {
		page.hides(t, "/admin/suppliers", "/admin/deliveries", "key:mia")
		page.text().hides(t, "w-anna", "s-17", "no_mapping", "mapping", "couple:updates", "1.2.3")
	}
	s.signedIn(t, adminKey).get(annas).shows(t, "/admin/suppliers", "/admin/deliveries?wedding=w-anna")
	reader := s.signedIn(t, s.key(t, access.Key{Name: "reader", Scopes: []access.Scope{access.WeddingsRead}}))
	reader.get(annas).hides(t, "Confirmed by phone", "Correct address")
	if got := reader.post(rosa+"/confirm", formOf("version", "1"), htmx()...); got.status != http.StatusForbidden {
		t.Errorf("confirming without the scope: %d", got.status)
	}
	if got := s.planner.get("/admin/wedding/nobody"); got.status != http.StatusNotFound {
		t.Errorf("an unknown wedding: %d", got.status)
	}
}

func TestConfirmByPhoneIsAboutTheFactsShown(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	form := formOf("version", formVersion.FindStringSubmatch(s.planner.get(rosa+"/confirm", htmx()...).body)[1], "comment", "1 < 2 & =SUM(A1)")
	s.state("w-anna", "api", s.ceremony(0, "16:00"))
	s.planner.await(annas, "Ceremony 15:00 → 16:00", "By your team")
	stale := s.planner.post(rosa+"/confirm", form, htmx()...)
	stale.shows(t, "changed during your call", "16:00", "1 &lt; 2 &amp; =SUM(A1)")
	s.planner.get(stored).shows(t, "0 of 1 person confirmed")

	form.Set("version", formVersion.FindStringSubmatch(stale.body)[1])
	s.planner.post(rosa+"/confirm", form, htmx()...).shows(t, "Rosa Müller has confirmed")
	s.planner.get(annas).shows(t, "By phone, noted by mia,", "1 &lt; 2 &amp; =SUM(A1)")
	list := s.planner.get(stored)
	list.shows(t, "1 of 1 person confirmed", "Everyone confirmed")
	list.hides(t, "Rosa")

	form.Set("answer", "declined")
	s.planner.post(rosa+"/confirm", form, htmx()...).shows(t, "Rosa Müller cannot make it")
	s.planner.get(stored).shows(t, "0 of 1 person confirmed", "Cannot make it")
}

func TestCorrectAddressAndAskAgain(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	if got := s.planner.post(rosa+"/ask", url.Values{}, htmx()...); got.status < 400 || !strings.Contains(got.body, "There is no working address") {
		t.Errorf("asking without an address: %d %s", got.status, got.body)
	}
	s.planner.get(rosa+"/address", htmx()...).shows(t, "Add: Email")
	if got := s.planner.post(rosa+"/address", formOf("method", "email", "address", "rosa"), htmx()...); !strings.Contains(got.body, "enter one email address") {
		t.Errorf("an invalid address: %d %s", got.status, got.body)
	}
	s.planner.post(rosa+"/address", formOf("method", "email", "address", "rosa@example.com"), htmx()...).shows(t, "Address saved")
	s.planner.post(rosa+"/address", formOf("method", "email rosa@example.com", "address", "rosa@example.org"), htmx()...).shows(t, "Address saved")
	page := s.planner.get(annas)
	page.shows(t, "rosa@example.org")
	page.hides(t, "rosa@example.com", "Cannot be reached")
	s.planner.post(rosa+"/ask", url.Values{}, htmx()...).shows(t, "Asking Rosa Müller again")

	admin := s.signedIn(t, adminKey)
	admin.await("/admin/suppliers?q=muller", "Rosa Müller", "rosa@example.org", `href="`+annas+`"`)
	admin.get("/admin/suppliers?q=nobody").hides(t, "Rosa")
	link := `href="/admin/mapping/` + s.registry.Mappings()[0].ID
	admin.await("/admin/supplier?owner=s-17", link, "Anna &amp; Jonas")
	admin.await("/admin/mappings", "1 mapping belongs to a supplier")
	admin.get("/admin/mappings").hides(t, link)
	admin.get("/admin/mappings?suppliers=1").shows(t, link)
	admin.get("/admin/mappings?q=s-17").shows(t, link)
}

func TestConflictsAndUnreadableFacts(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.state("w-anna", "webhook:secret-id", `"venue":"Town Hall","endTime":"late"`)
	s.planner.await(annas, "It is Town Hall according to a supplier’s system, but Old Mill according to your team", "could not be read")
	s.planner.get(annas).hides(t, "secret-id")
	s.planner.get(stored).shows(t, "The details do not agree")
	s.planner.post(annas+"/dismiss", formOf("fact", "place"), htmx()...).shows(t, "Conflict dismissed")
	s.planner.get(annas).hides(t, "according to")
	s.signedIn(t, adminKey).get("/admin/channel/couple:updates:w-anna").shows(t, `href="`+annas+`"`)
}

func TestWeddingsAreSearchedAndPaged(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.state("far", "api", `"coupleName":"Zoë & Tom",`+s.ceremony(60, "15:00"))
	s.state("open", "api", `"coupleName":"Zoe & Kim"`)
	s.planner.await(stored, "No weddings in the next 7 days", "Zoë &amp; Tom")
	s.planner.await(stored+"?q=zoe", "Zoë &amp; Tom", "No date yet", "Zoe &amp; Kim")
	s.planner.get(stored+"?q=nobody").shows(t, "No couple matches")
	s.planner.get(stored+"?range=month").shows(t, "No weddings on these dates")
	s.planner.get(stored+"?from="+s.day.AddDate(0, 0, 60).Format(time.DateOnly)).shows(t, "Zoë &amp; Tom")
	if got := s.planner.get(stored + "?from=soon"); got.status != http.StatusUnprocessableEntity {
		t.Errorf("an invalid date: %d", got.status)
	}
	for i := range 27 {
		s.state(fmt.Sprintf("w%02d", i), "api", fmt.Sprintf(`"coupleName":"Couple %02d",`, i)+s.ceremony(0, "15:00"))
	}
	s.planner.await(stored, ": 27 weddings", "Couple 24", "Later weddings")
	s.planner.get(stored).hides(t, "Couple 25")
	s.planner.get(stored+"?page=2").shows(t, ": 27 weddings", "Couple 26", "Earlier weddings")
	month := s.planner.get(stored + "?range=month")
	month.shows(t, "Couple 24", "Later weddings")
	month.hides(t, "25 weddings") // the day continues on the next page
}

func TestABusyWeekShowsItsRowsBeforeItsSums(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.rosaAnswers("declined")
	s.state("past", "api", `"coupleName":"Long Over",`+s.ceremony(-5, "01:00"))
	for i := range 60 {
		s.state(fmt.Sprintf("w%02d", i), "api", fmt.Sprintf(`"coupleName":"Couple %02d",`, i)+s.ceremony(i/40, "16:00"))
	}
	const sums, glance = ": 41 weddings, 0 of 1 person confirmed", "The week has not been checked yet"
	s.planner.await(stored+"?sums=1", sums, ": 20 weddings", "page=2&amp;sums=1")
	s.planner.await(stored, "Needs you")
	first := s.planner.get(stored)
	first.shows(t, ": 41 weddings<", ": 20 weddings<", "Cannot make it", "Couple 23", "Later weddings", glance, `?sums=1">Check the whole week`)
	first.hides(t, "Couple 24", "Long Over")
	last := s.planner.get(stored + "?page=9")
	last.shows(t, "Couple 49", "Couple 59", "Earlier weddings", glance)
	last.hides(t, "Couple 48", "Needs you", "Later weddings")
	if checked := s.planner.listen(timeout(t), stored+"/live").next("weddings", sums); strings.Contains(checked, glance) {
		t.Errorf("the stream has sent a glance: %s", checked)
	}
}

func TestDeletingAnAccountNamesItsUsers(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	admin := s.signedIn(t, adminKey)
	admin.get("/admin/integration/post?tab=settings").hides(t, "through this account")
	s.planner.post(rosa+"/address", formOf("method", "email", "address", "rosa@example.com"), htmx()...).shows(t, "Address saved")
	admin.await("/admin/integration/post?tab=settings", "1 other integration sends through this account and will stop working")
}

func TestPendingRowLeadsWithTheCouple(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.connect(t, "office", nil)
	must(t, s.registry.Pause(t.Context(), "office", event.Pause{Reason: "moving", By: "key:tester"}))
	_, err := s.registry.PutMapping(t.Context(), event.Mapping{ID: "office", Pattern: "couple:updates:*", Targets: []event.Target{{Integration: "office"}}})
	must(t, err)
	s.state("w-anna", "api", s.ceremony(0, "16:00"))
	s.signedIn(t, adminKey).await("/admin/deliveries?outcome=waiting", `Anna &amp; Jonas <span class="change">Timeline updated</span>`, `href="`+annas+`"`)
}

// A search for a couple leads with the unreachable people and the pending deliveries, and counts only that couple's.
func TestCoupleSearchLeadsWithWhatHasNotArrived(t *testing.T) {
	t.Parallel()
	s := startSeason(t)
	s.book()
	s.connect(t, "office", nil)
	must(t, s.registry.Pause(t.Context(), "office", event.Pause{Reason: "moving", By: "key:tester"}))
	_, err := s.registry.PutMapping(t.Context(), event.Mapping{ID: "office", Pattern: "couple:updates:*", Targets: []event.Target{{Integration: "office"}}})
	must(t, err)
	s.state("w-olga", "api", `"coupleName":"Olga & Ivan",`+s.ceremony(1, "12:00"))
	s.state("w-olga", "api", s.ceremony(1, "13:00"))
	s.state("w-anna", "api", s.ceremony(0, "16:00"))
	admin := s.signedIn(t, adminKey)
	admin.await("/admin/deliveries?wedding=olga", "Pending <span>2</span>", `<tr id="waits-`)
	admin.await("/admin/deliveries?wedding=anna", "Rosa Müller", "Cannot be reached", `<tr id="waits-`)
	admin.get("/admin/deliveries?wedding=anna").hides(t, "Olga")
	admin.get("/admin/deliveries?wedding=anna&outcome=delivered").hides(t, "Cannot be reached", `<tr id="waits-`)
	admin.get("/admin/deliveries?wedding=nobody").shows(t, "Pending <span>0</span>")
}
