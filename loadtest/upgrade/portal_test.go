package upgrade_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
)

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
