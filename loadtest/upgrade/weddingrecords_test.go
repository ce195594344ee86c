package upgrade_test

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// TestWeddingsOutliveTheUpgrade checks that the weddings, answers, links and timers of the latest release work in the
// current program.
func TestWeddingsOutliveTheUpgrade(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	s := newFixture(ctx, t)
	s.AddFlags("--clickhouse", "off", "--set", "reminders.enabled=true", "--set", "reminders.minWait=1s", "--set", "reminders.count=5")
	s.start(ctx, released)

	s.call(ctx, http.MethodPost, "/api/channels/couple:updates:ines/publish",
		`{"type":"timeline.updated","payload":{"weddingId":"quinta","coupleId":"ines","coupleName":"Inês & Rui","venue":"Quinta"}}`)
	s.await(ctx, "/api/weddings/ines", `"aliases"`)
	links := s.invite(ctx, "quinta", time.Now().AddDate(0, 8, 0), "baker", "band", "driver", "tent")
	s.answer(ctx, links["baker"], "confirm", "Três andares")
	s.answer(ctx, links["band"], "decline", "on tour")
	s.call(ctx, http.MethodPost, "/api/weddings/quinta/recipients/driver/confirm", `{"comment":"by phone"}`)
	s.row(ctx, "quinta", "tent", func(r messaging.Row) bool { return !r.NextReminder.IsZero() && !r.AskedAt.IsZero() })
	openForm := s.form(ctx, links["tent"]) // the page stays open during the upgrade
	before := s.responses(ctx, "/api/weddings/quinta", "/api/weddings/ines", "/api/weddings/quinta/participants",
		"/api/weddings/quinta/recipients", "/api/weddings/quinta/history")

	// The wait for a reminder is a 24th of the time that is left, so about ten seconds.
	s.invite(ctx, "today", time.Now().Add(4*time.Minute), "usher")
	s.row(ctx, "today", "usher", func(r messaging.Row) bool { return !r.NextReminder.IsZero() })
	s.stop(ctx)
	mailed := len(s.linksTo("usher"))

	s.start(ctx, current)
	s.await(ctx, "/api/weddings/quinta/remarks", "Três andares", "on tour", "by phone")
	s.checkResponses(ctx, before)
	if page := s.fetch(ctx, http.DefaultClient, http.MethodGet, links["baker"], nil); !strings.Contains(page, "Quinta") {
		t.Errorf("the baker's link shows %s", page)
	}
	openForm.Set("answer", "confirm")
	s.fetch(ctx, http.DefaultClient, http.MethodPost, links["tent"], openForm)
	s.answer(ctx, links["band"], "confirm", "the tour is off")
	for _, id := range []string{"baker", "band", "driver", "tent"} {
		s.row(ctx, "ines", id, func(r messaging.Row) bool { return r.State == tracking.StateConfirmed })
	}
	s.answer(ctx, s.awaitLink("usher", mailed+1), "confirm", "")
	s.row(ctx, "today", "usher", func(r messaging.Row) bool { return r.State == tracking.StateConfirmed })

	s.call(ctx, http.MethodPatch, "/api/weddings/ines", `{"place":"Adega"}`)
	s.row(ctx, "quinta", "baker", func(r messaging.Row) bool { return r.State == tracking.Delivered && r.Delivered["place"] == "Adega" })
	s.stop(ctx)
}

// invite adds participants who get mail to a wedding, and sets its start. It returns the path of each one's link.
func (s *fixture) invite(ctx context.Context, id string, start time.Time, participants ...string) map[string]string {
	s.t.Helper()
	s.call(ctx, http.MethodPatch, "/api/weddings/"+id, `{"guestCount":40}`) // it must exist, but is too vague for an introduction
	for _, p := range participants {
		s.connectMailbox(ctx, p)
		s.call(ctx, http.MethodPut, "/api/weddings/"+id+"/participants/"+p, fmt.Sprintf(`{"role":%q,"name":"The %s","phone":"+351912345678"}`, p, p))
	}
	s.call(ctx, http.MethodPatch, "/api/weddings/"+id, fmt.Sprintf(`{"start":%q}`, start.UTC().Format(time.RFC3339)))
	links := map[string]string{}
	for _, p := range participants {
		links[p] = s.awaitLink(p, 1)
		s.row(ctx, id, p, func(r messaging.Row) bool { return r.State == tracking.Delivered })
	}
	return links
}

var (
	linkPath    = regexp.MustCompile(`/c/[\w-]+\.[\w-]+`)
	softBreaks  = strings.NewReplacer("=\r\n", "", "=\n", "") // of quoted-printable text
	formVersion = regexp.MustCompile(`name="version" value="(\d+)"`)
)

// linksTo returns the link in each mail to a participant.
func (s *fixture) linksTo(participant string) (all []string) {
	for _, r := range s.sims.Email.Received() {
		link := linkPath.FindString(softBreaks.Replace(string(r.Body)))
		if r.Taken && link != "" && slices.Contains(r.Header["Delivered-To"], participant+"@suppliers.test") {
			all = append(all, link)
		}
	}
	return all
}

// awaitLink waits for a participant's nth link, counting from 1.
func (s *fixture) awaitLink(participant string, n int) string {
	s.t.Helper()
	return testkit.Eventually(s.t, fmt.Sprint("mail ", n, " to ", participant), func() ([]string, bool) {
		all := s.linksTo(participant)
		return all, len(all) >= n
	})[n-1]
}

// form opens a link and returns the hidden fields of its form.
func (s *fixture) form(ctx context.Context, link string) url.Values {
	s.t.Helper()
	page := s.fetch(ctx, http.DefaultClient, http.MethodGet, link, nil)
	version := formVersion.FindStringSubmatch(page)
	if version == nil {
		s.t.Fatalf("%s has no form: %s", link, page)
	}
	return url.Values{"version": {version[1]}}
}

func (s *fixture) answer(ctx context.Context, link, button, comment string) {
	s.t.Helper()
	form := s.form(ctx, link)
	form.Set("answer", button)
	form.Set("comment", comment)
	s.fetch(ctx, http.DefaultClient, http.MethodPost, link, form)
}

// row waits until a participant's row satisfies wanted.
func (p *place) row(ctx context.Context, id, participant string, wanted func(messaging.Row) bool) {
	p.t.Helper()
	testkit.Eventually(p.t, "the row of "+participant+" in "+id, func() (string, bool) {
		var rows struct{ Items []messaging.Row }
		err := p.API.Call(ctx, http.MethodGet, "/api/weddings/"+id+"/recipients", nil, &rows)
		return fmt.Sprintf("%+v, %v", rows, err), slices.ContainsFunc(rows.Items, func(r messaging.Row) bool { return r.ID == participant && wanted(r) })
	})
}

// await waits until the response for a path contains each text.
func (p *place) await(ctx context.Context, path string, texts ...string) {
	p.t.Helper()
	testkit.Eventually(p.t, fmt.Sprintf("%s to contain %q", path, texts), func() (string, bool) {
		body, err := p.API.Send(ctx, http.MethodGet, path, nil)
		return fmt.Sprintf("%s, %v", body, err), err == nil && !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(string(body), text) })
	})
}

// checkWeddings creates a wedding through each node, and changes and confirms it through the others. Every node must
// then show the result, whichever release it runs and whichever node owns the wedding.
func (c *cluster) checkWeddings(ctx context.Context, round string) {
	c.t.Helper()
	start := time.Now().UTC().AddDate(0, 5, 0).Format(time.RFC3339)
	for i := range nodes {
		id := fmt.Sprint("after-", round, "-", i)
		for n, call := range [][3]string{
			{http.MethodPatch, "", `{"couple":"Mei & Tao","start":"` + start + `"}`},
			{http.MethodPut, "/participants/chef", `{"role":"caterer"}`},
			{http.MethodPatch, "", `{"place":"Teahouse"}`},
			{http.MethodPost, "/recipients/chef/confirm", `{}`},
		} {
			testkit.Eventually(c.t, call[0]+" "+id+call[1], func() (error, bool) { // shards may still be moving
				_, err := c.nodes[(i+n)%nodes].API.Send(ctx, call[0], "/api/weddings/"+id+call[1], []byte(call[2]))
				return err, err == nil
			})
		}
		for _, node := range c.nodes {
			node.await(ctx, "/api/weddings/"+id, start, "Teahouse")
			node.await(ctx, "/api/weddings?name=mei", id)
			node.row(ctx, id, "chef", func(r messaging.Row) bool { return r.State == tracking.StateConfirmed })
		}
	}
}
