package admin_test

import (
	"bufio"
	"compress/gzip"
	"context"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
)

// stream reads a page's server-sent events.
type stream struct {
	t        *testing.T
	encoding string
	lines    *bufio.Scanner
}

// open connects to a stream and returns its status and lines. The stream closes when ctx is done.
func (b *browser) open(ctx context.Context, path string, header ...string) (status int, lines *bufio.Scanner) {
	b.t.Helper()
	s, resp := b.hear(ctx, path, header...)
	return resp.StatusCode, s.lines
}

func (b *browser) listen(ctx context.Context, path string, header ...string) *stream {
	b.t.Helper()
	s, resp := b.hear(ctx, path, header...)
	if resp.StatusCode != http.StatusOK || resp.Header.Get("Content-Type") != "text/event-stream" {
		b.t.Fatalf("%s: %d %v", path, resp.StatusCode, resp.Header)
	}
	return s
}

func (b *browser) hear(ctx context.Context, path string, header ...string) (*stream, *http.Response) {
	b.t.Helper()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, b.base+path, http.NoBody)
	must(b.t, err)
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	resp, err := b.client.Do(req)
	must(b.t, err)
	b.t.Cleanup(func() { resp.Body.Close() })
	body := io.Reader(resp.Body)
	if resp.Header.Get("Content-Encoding") == "gzip" {
		body, err = gzip.NewReader(body)
		must(b.t, err)
	}
	lines := bufio.NewScanner(body)
	lines.Buffer(nil, 1<<20)
	return &stream{b.t, resp.Header.Get("Content-Encoding"), lines}, resp
}

// next returns the data of the next event with that name that contains has.
func (s *stream) next(name, has string) string {
	s.t.Helper()
	at, data, last := "", "", ""
	for s.lines.Scan() {
		line := s.lines.Text()
		switch {
		case strings.HasPrefix(line, "event: "):
			at, data = line[7:], ""
		case strings.HasPrefix(line, "data: "):
			data += line[6:]
		case line == "" && at == name:
			if last = data; strings.Contains(data, has) {
				return data
			}
		}
	}
	s.t.Fatalf("the stream closed before a %q event with %q; last one: %s", name, has, last)
	return ""
}

func TestLivePagesReceiveUpdates(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect(t, "a", nil)
	b := n.signedIn(t, adminKey)
	ctx := timeout(t)
	one, other := b.listen(ctx, home+"/live"), b.listen(ctx, home+"/live")
	// The two parts can change in either order, so each is read from its own stream.
	health, actions := b.listen(ctx, "/admin/integration/a/live"), b.listen(ctx, "/admin/integration/a/live")
	one.next("fleet", "row-a")
	if badge := other.next("badge-fleet", ""); strings.Contains(badge, "not working") {
		t.Errorf("nothing fails, and the navigation has %s", badge)
	}
	must(t, n.registry.Pause(t.Context(), "a", event.Pause{Reason: "moving house", By: "system", At: time.Now()}))
	one.next("fleet", "Moving house")
	other.next("badge-fleet", "1<span class=\"hidden\"> integration is not working")
	health.next("health", "Moving house")
	actions.next("actions", "Resume")
}

// A compressed stream can still be read one part at a time.
func TestLiveStreamIsCompressed(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect(t, "a", nil)
	b := n.signedIn(t, adminKey)
	ctx := timeout(t)
	s := b.listen(ctx, home+"/live", "Accept-Encoding", "gzip")
	if s.encoding != "gzip" {
		t.Fatalf("it is encoded as %q", s.encoding)
	}
	s.next("fleet", "row-a")
	must(t, n.registry.Pause(t.Context(), "a", event.Pause{Reason: "moving house", By: "x", At: time.Now()}))
	s.next("fleet", "Moving house")
	must(t, n.registry.Resume(t.Context(), "a"))
	s.next("states", "Paused or disabled <span>0</span>")
}

// Two keys with the same permissions share a live view, so the view must not name the signed-in user.
func TestSharedLiveViewDoesNotNameUser(t *testing.T) {
	t.Parallel()
	n := start(t)
	ctx := timeout(t)
	key := func(name string) string {
		return n.key(t, access.Key{Name: name, Scopes: []access.Scope{access.IntegrationsRead}})
	}
	first := n.signedIn(t, key("alice"))
	first.listen(ctx, home+"/live").next("incident", "Active incidents")
	second := n.signedIn(t, key("bob"))
	if got := second.listen(ctx, home+"/live").next("incident", "Active incidents"); strings.Contains(got, "alice") {
		t.Errorf("bob is shown %s", got)
	}
	second.get(home).shows(t, "<span>key:bob/")
}

func TestRevokedKeyClosesLiveStream(t *testing.T) {
	t.Parallel()
	n := start(t)
	k, text, err := n.keys.Create(t.Context(), access.Everybody("x"), access.Key{Name: "k", Scopes: []access.Scope{access.IntegrationsRead}})
	must(t, err)
	ctx := timeout(t)
	b := n.signedIn(t, text.Reveal())
	s := b.listen(ctx, home+"/live")
	s.next("fleet", "No integrations")
	_, err = n.keys.Revoke(t.Context(), access.Everybody("x"), k.ID)
	must(t, err)
	s.next("signed-out", "")
	if s.lines.Scan() {
		t.Errorf("and then: %s", s.lines.Text())
	}
}

// An open page does not count as activity, so its session still expires when idle.
func TestOpenPageDoesNotKeepSessionAlive(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect(t, "a", nil)
	ctx := timeout(t)
	b := n.signedIn(t, adminKey)
	s := b.listen(ctx, home+"/live")
	s.next("fleet", "row-a")
	n.later.Store(int64(50 * time.Minute))
	must(t, n.registry.Pause(t.Context(), "a", event.Pause{Reason: "moving house", By: "x", At: time.Now()}))
	s.next("fleet", "Moving house") // sending an update also looks up the session
	if got := b.get("/admin/channel/a:b/token"); got.status != http.StatusOK {
		t.Fatalf("a token: %d", got.status)
	}
	n.later.Store(int64(70 * time.Minute))
	s.next("signed-out", "")
	if got := b.get(home); got.status != http.StatusSeeOther {
		t.Errorf("after 70 minutes: %d", got.status)
	}
}

func TestOpenLiveViewsAreLimited(t *testing.T) {
	t.Parallel()
	n := start(t)
	ctx := timeout(t)
	b := n.signedIn(t, adminKey)
	const maxViews = 200 // as in docs/reference/limits.md
	for i := range maxViews {
		b.listen(ctx, home+"/live?q="+strconv.Itoa(i))
	}
	if got := b.get(home + "/live?q=more"); got.status != http.StatusServiceUnavailable || !strings.Contains(got.body, "close some") {
		t.Errorf("one more: %d %s", got.status, got.body)
	}
	b.listen(ctx, home+"/live?q=0").next("fleet", "") // this view is already open
	other := n.signedIn(t, n.key(t, access.Key{Name: "k", Scopes: []access.Scope{access.IntegrationsRead}}))
	other.listen(ctx, home+"/live?q=more").next("fleet", "")
}

func TestShutdownClosesLiveStreams(t *testing.T) {
	t.Parallel()
	n := start(t)
	b := n.signedIn(t, adminKey)
	s := b.listen(t.Context(), home+"/live")
	s.next("fleet", "")
	must(t, n.admin.Shutdown(t.Context()))
	for s.lines.Scan() { // to the end
	}
	if got := b.get(home + "/live"); got.status != http.StatusServiceUnavailable {
		t.Errorf("after that: %d", got.status)
	}
}

func TestOverviewSearchAndOrder(t *testing.T) {
	t.Parallel()
	n := start(t)
	for _, id := range []string{"a", "b", "c"} {
		n.connect(t, id, map[string]string{"supplierId": "4" + id})
	}
	_, err := n.registry.Put(t.Context(), event.Integration{V: event.Version, ID: "z", Vendor: "slack", Settings: []byte(`{}`)})
	must(t, err)
	must(t, n.registry.Pause(t.Context(), "c", event.Pause{Reason: "http_401", By: "system", At: time.Now()}))
	b := n.signedIn(t, adminKey)
	for query, want := range map[string]string{ // failing integrations come first, then incomplete ones
		"": "czab", "?q=supplierId%3D4b": "b", "?q=the+webhook": "cab", "?q=nothing": "", "?vendor=slack": "z", "?state=failing": "cz", "?state=idle": "ab", "?state=incomplete": "z", "?page=99": "czab", "?page=x": "czab",
	} {
		got := b.get(home+query, htmx()...)
		found := ""
		for _, row := range strings.Split(got.body, `<tr id="row-`)[1:] {
			found += row[:1]
		}
		if found != want || strings.Contains(got.body, "<html") {
			t.Errorf("%q found %q, want %q", query, found, want)
		}
	}
	if got := b.get(home); !strings.Contains(got.body, "Incomplete") || !strings.Contains(got.body, "Incoming webhook URL") ||
		!strings.Contains(got.body, "HTTP 401") || !strings.Contains(got.body, "2<span class=\"hidden\"> integrations are not working") {
		t.Error("the overview does not show which integrations fail and why")
	}
	b.get("/admin/integration/z") // starts its actor, which pauses the incomplete integration
	b.await(home+"?state=incomplete", `<tr id="row-z" class="failing">`, "<time")
}

func TestManyIntegrationsArePaged(t *testing.T) {
	t.Parallel()
	n := start(t)
	for i := range 51 {
		_, err := n.registry.Put(t.Context(), event.Integration{V: event.Version, ID: "i" + string(rune('A'+i/26)) + string(rune('a'+i%26)), Vendor: "slack", Settings: []byte(`{}`)})
		must(t, err)
	}
	b := n.signedIn(t, adminKey)
	first, second := b.get(home), b.get(home+"?"+url.Values{"page": {"2"}, "vendor": {"slack"}}.Encode())
	if strings.Count(first.body, `<tr id="row-`) != 50 || strings.Count(second.body, `<tr id="row-`) != 1 ||
		!strings.Contains(first.body, `rel="next"`) || !strings.Contains(second.body, "vendor=slack") || !strings.Contains(second.body, "page 2 of 2") {
		t.Errorf("%d and %d rows", strings.Count(first.body, `<tr id="row-`), strings.Count(second.body, `<tr id="row-`))
	}
}

// failing is an event log whose CoreNodes method panics.
type failing struct{ *journal.Journal }

func (failing) CoreNodes(context.Context) ([]nodehealth.CoreNode, error) { panic("no peers") }

// Live views are rendered outside request goroutines, so net/http does not recover their panics.
func TestLivePageRecoversFromPanic(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *api.Config) { c.Log = failing{c.Log.(*journal.Journal)} })
	ctx := timeout(t)
	b := n.signedIn(t, adminKey)
	b.listen(ctx, "/admin/cluster/live").next("trouble", "could not be updated")
	b.get(home).shows(t, "No integrations yet")
}

// Earlier releases let anyone publish on a health channel, so it may contain other events.
func TestTimelineToleratesForeignEvents(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect(t, "a", nil)
	n.publish(t, "integration:health:a", `{"since":"2026-06-20T10:00:00Z"}`)
	// The state is unknown, and covers the whole bar, until the node owns the integration.
	n.signedIn(t, adminKey).await("/admin/integration/a", `<rect class="is-"`)
}
