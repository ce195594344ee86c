package upgrade_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// TestCalendarsOutliveTheirEvents checks that the current program knows a wedding that a release has stored only in a
// calendar, and serves it at the same address with the same UID.
func TestCalendarsOutliveTheirEvents(t *testing.T) {
	needOlderReleases(t)
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	log := natstest.Serve(t)
	s := &fixture{place: newPlace(t, "--clickhouse", "off", "--set", "log.url="+log.URL())}
	s.begin(secondRelease.program)
	s.ready(ctx)
	start := time.Now().UTC().AddDate(0, 6, 0).Format(time.RFC3339)
	s.call(ctx, http.MethodPost, "/api/channels/supplier:dashboard:9/publish",
		`{"type":"booking.confirmed","payload":{"coupleId":"k9","coupleName":"Noor and Ivo","venue":"Barn","ceremonyTime":"`+start+`"}}`)
	feed := s.feedOf(ctx, `{"owner":{"supplierId":"9"}}`)
	before := s.fetch(ctx, http.DefaultClient, http.MethodGet, feed, nil)
	s.stop(ctx)
	if _, err := log.Connect(t).RequestWithContext(ctx, "$JS.API.STREAM.PURGE.EV", nil); err != nil { // the event expires
		t.Fatal(err)
	}

	s.begin(current)
	s.ready(ctx)
	testkit.Eventually(t, "the wedding to be imported", func() (string, bool) {
		body, err := s.api.Send(ctx, http.MethodGet, "/api/weddings/k9", nil)
		return fmt.Sprintf("%s, %v", body, err), strings.Contains(string(body), start) && strings.Contains(string(body), `"source":"calendar"`)
	})
	after := s.fetch(ctx, http.DefaultClient, http.MethodGet, feed, nil)
	lines := regexp.MustCompile(`(?m)^(UID|DTSTART|DTEND|SUMMARY|LOCATION):.*$`)
	if was, is := lines.FindAllString(before, -1), lines.FindAllString(after, -1); len(was) != 5 || fmt.Sprint(was) != fmt.Sprint(is) {
		t.Errorf("the feed had %q and now has %q", was, is)
	}
	s.stop(ctx)
}

// feedOf opens a portal link and returns the path of its calendar feed.
func (s *fixture) feedOf(ctx context.Context, request string) string {
	s.t.Helper()
	return feedPath.FindString(s.fetch(ctx, s.enterPortal(ctx, request), http.MethodGet, "/portal/calendar", nil))
}

var feedPath = regexp.MustCompile(`/portal/calendars/[^"]+\.ics`)

// enterPortal opens a portal link and returns the browser.
func (s *fixture) enterPortal(ctx context.Context, request string) *http.Client {
	s.t.Helper()
	var link struct{ URL string }
	if err := json.Unmarshal([]byte(s.call(ctx, http.MethodPost, "/api/portal-links", request)), &link); err != nil {
		s.t.Fatal(err)
	}
	_, token, _ := strings.Cut(link.URL, "link=")
	jar, _ := cookiejar.New(nil) // never fails
	browser := &http.Client{Jar: jar}
	s.fetch(ctx, browser, http.MethodPost, "/portal/enter", url.Values{"link": {token}})
	return browser
}

// fetch requests a page of the portal, which must be served.
func (s *fixture) fetch(ctx context.Context, browser *http.Client, method, path string, form url.Values) string {
	s.t.Helper()
	req, err := http.NewRequestWithContext(ctx, method, s.URL()+path, strings.NewReader(form.Encode()))
	if err != nil {
		s.t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	req.Close = true
	resp, err := browser.Do(req)
	if err != nil {
		s.t.Fatal(err)
	}
	defer resp.Body.Close()
	page, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		s.t.Fatalf("%s: %d %s, %v", path, resp.StatusCode, page, err)
	}
	return string(page)
}
