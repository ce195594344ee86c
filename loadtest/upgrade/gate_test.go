package upgrade_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

type request struct{ method, path, body string }

// send sends requests that must succeed.
func (p *place) send(ctx context.Context, all ...request) {
	p.t.Helper()
	for _, r := range all {
		if _, err := p.api.Send(ctx, r.method, r.path, []byte(r.body)); err != nil {
			p.t.Error(err)
		}
	}
}

// wantUnfinished sends requests that must be refused until the upgrade is finished.
func (p *place) wantUnfinished(ctx context.Context, all ...request) {
	p.t.Helper()
	for _, r := range all {
		body, err := p.api.Send(ctx, r.method, r.path, []byte(r.body))
		refused, ok := errors.AsType[*nodeproc.StatusError](err)
		if !ok || refused.Status != http.StatusConflict || !strings.Contains(string(body), `"code":"upgrade_unfinished"`) {
			p.t.Errorf("%v: %s, %v; want upgrade_unfinished", r, body, err)
		}
	}
}

// weddings runs a subcommand of the current program against the node.
func (p *place) weddings(args ...string) error {
	_, err := command("", nil, current, slices.Concat([]string{"weddings"}, args, []string{"--addr", p.URL(), "--data", p.cfg.Dir})...)
	return err
}

func (p *place) wantUnfinishedCommand(args ...string) {
	p.t.Helper()
	if err := p.weddings(args...); err == nil || !strings.Contains(err.Error(), "finish the upgrade first") {
		p.t.Errorf("weddings %s: %v", args, err)
	}
}

// wantUnfinishedPages submits forms that must be refused beside the third release.
func (s *fixture) wantUnfinishedPages(ctx context.Context) {
	s.t.Helper()
	jar, _ := cookiejar.New(nil) // never fails
	browser := &http.Client{Jar: jar}
	s.fetch(ctx, browser, http.MethodPost, "/admin/sign-in", url.Values{"key": {s.api.Key}})
	for path, form := range map[string]url.Values{
		"/admin/wedding/fjord/add":   {"name": {"Tove"}, "role": {"cook"}},
		"/admin/wedding/fjord/merge": {"other": {"twin"}},
		"/admin/setup/account/email": {"settings.host": {"127.0.0.1"}, "settings.from": {"post@fjord.test"}, "settings.to": {"siv@fjord.test"}},
	} {
		resp, err := browser.PostForm(s.URL()+path, form)
		if err != nil {
			s.t.Fatal(err)
		}
		page, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		if resp.StatusCode != http.StatusConflict || !strings.Contains(string(page), "Finish the upgrade first") {
			s.t.Errorf("%s: %d %s", path, resp.StatusCode, page)
		}
	}
}

func seasonFile(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "season.csv")
	writeFile(t, file, []byte("ID,Couple,Date\nskog,Eva & Ola,2091-08-04\n"))
	return file
}

// The requests that each release has made possible. Each list builds on those before it.
var (
	sinceThird = []request{
		{http.MethodPatch, "/api/weddings/fjord", `{"couple":"Liv & Åke","start":"2091-07-07T14:00:00+02:00","timeZone":"Europe/Oslo","guestCount":40}`},
		{http.MethodPatch, "/api/weddings/fjord", `{"schedule":[{"time":"17:00","title":"Toast"}]}`},
		{http.MethodPut, "/api/weddings/fjord/participants/ferry", `{"role":"transport"}`},
		{http.MethodPatch, "/api/weddings/twin", `{"couple":"Liv & Åke"}`},
		{http.MethodPatch, "/api/weddings/typo", `{"couple":"Lvi"}`},
		{http.MethodPost, "/api/people/erase", `{"person":"gone@fjord.test","dryRun":true}`},
	}
	sinceFourth = []request{
		{http.MethodPut, "/api/weddings/fjord/participants/fiddle?notify=true", `{}`},
		{http.MethodDelete, "/api/weddings/fjord/participants/ferry?notify=true", ``},
		{http.MethodPatch, "/api/weddings/fjord?combine=true", `{"place":"Naust"}`},
		{http.MethodPatch, "/api/weddings/fjord", `{"guestCount":null}`},
		{http.MethodPut, "/api/weddings/fjord/schedule/photos", `{"title":"Photos","after":"ceremony","offset":45}`},
		{http.MethodPut, "/api/weddings/fjord/delay", `{"minutes":15}`},
		{http.MethodPatch, "/api/weddings/fjord", `{"status":"postponed"}`},
		{http.MethodPatch, "/api/weddings/wedding:31", `{"couple":"Ida & Per"}`},
		{http.MethodPost, "/api/weddings/fjord/merge", `{"duplicate":"twin"}`},
		{http.MethodDelete, "/api/weddings/typo", ``},
		{http.MethodPost, "/api/contacts", `{"owner":{"supplierId":"fiddle"},"name":"Knut"}`},
		{http.MethodPatch, "/api/settings", `{"name":"Nordlys"}`},
		{http.MethodPatch, "/api/agencies/vest", `{"name":"Vest"}`},
		{http.MethodPut, "/api/weddings/fjord/agency", `{"agency":"vest"}`},
		{http.MethodPost, "/api/people", `{"email":"siv@fjord.test","name":"Siv","role":"planner","quiet":true}`},
		{http.MethodPut, "/api/integrations/capped", `{"vendor":"webhook","category":"project-management","settings":{"url":"http://127.0.0.1:9/"},"limits":{"perDay":5}}`},
		{http.MethodPost, "/api/people/erase", `{"person":"gone@fjord.test"}`},
	}
)

// TestNewRequestsWaitForTheUpgrade checks that one node of the third release is enough to refuse them, without any effect.
// TestRollingUpgrade checks that they work beside the latest release.
func TestNewRequestsWaitForTheUpgrade(t *testing.T) {
	needOlderReleases(t)
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	c := startCluster(ctx, t, thirdRelease)
	upgraded, old := &fixture{place: c.nodes[0]}, c.nodes[2]
	c.upgrade(ctx, c.nodes[0])
	c.upgrade(ctx, c.nodes[1])
	upgraded.send(ctx, sinceThird...)
	stored := func() string {
		return fmt.Sprint(upgraded.responses(ctx, "/api/weddings?from=2000-01-01", "/api/weddings/fjord/participants", "/api/weddings/fjord/history",
			"/api/weddings/fjord/schedule", "/api/contacts", "/api/agencies", "/api/people", "/api/settings", "/api/integrations"))
	}
	before := stored()

	upgraded.wantUnfinished(ctx, sinceFourth...)
	upgraded.wantUnfinished(ctx, request{http.MethodPut, "/api/weddings/fjord/participants/cook", `{"email":"cook@fjord.test"}`})
	for _, node := range []*place{upgraded.place, old} {
		node.wantUnfinishedCommand("import", seasonFile(t), "--yes")
		node.wantUnfinishedCommand("add", "fjord", "cook")
		node.wantUnfinishedCommand("remove", "fjord", "ferry")
		node.wantUnfinishedCommand("clear", "fjord", "guestCount")
	}
	upgraded.wantUnfinishedPages(ctx)
	if after := stored(); after != before {
		t.Errorf("refused requests have changed\n%s\nto\n%s", before, after)
	}

	c.upgrade(ctx, old)
	upgraded.send(ctx, sinceFourth...)
}

// sinceFifth has requests that the fourth release would carry out only in part.
var sinceFifth = []request{
	{http.MethodPost, "/api/keys", `{"name":"vest","scopes":["weddings:erase"],"owner":{"agencyId":"vest"}}`},
	{http.MethodPatch, "/api/weddings/skog", `{"guestCount":41,"confirm":[]}`},
	{http.MethodPatch, "/api/settings", `{"minorFacts":["guestCount"]}`},
	{http.MethodPost, "/api/agencies/vest/erase", `{}`},
}

// checkBesideFourth checks that what the fourth release could do still works during its upgrade, and that the rest is refused.
func (c *cluster) checkBesideFourth(ctx context.Context, upgraded, old *place) {
	c.t.Helper()
	upgraded.send(ctx, slices.Concat(sinceThird, sinceFourth)...)
	for _, node := range []*place{upgraded, old} {
		if err := errors.Join(node.weddings("import", seasonFile(c.t), "--yes"), node.weddings("add", "skog", "cook")); err != nil {
			c.t.Error(err)
		}
	}
	old.wantUnfinishedCommand("import", seasonFile(c.t), "--yes", "--overwrite")
	upgraded.wantUnfinished(ctx, sinceFifth...)
	upgraded.wantUnfinished(ctx, request{
		http.MethodPut, "/api/integrations/inbox",
		`{"vendor":"email","settings":{"host":"127.0.0.1","from":"post@fjord.test","to":"siv@fjord.test","imap_host":"127.0.0.1"}}`,
	})
}
