package admin_test

import (
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"
	"go.uber.org/goleak"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/admin"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/api/apitest"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/service/channels"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestMain(m *testing.M) {
	// This net/http goroutine exits on its own, half a second after a request body was rejected.
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("net/http.(*conn).closeWriteAndWait"))
}

const (
	adminKey = "k-0123456789-abcdefghij"
	home     = "/admin/integrations/channels"
)

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// node is a server with the admin page on top of a real event log, registry and actors, but no ClickHouse.
type node struct {
	url      string
	registry *registry.Registry
	journal  *journal.Journal
	keys     *access.Keyring
	people   *access.People
	ingest   *ingest.Ingest
	stored   *weddings.Client
	admin    *admin.Admin
	sim      *vendors.AnySystem
	later    atomic.Int64 // how far the clock of keys and sessions is ahead, in nanoseconds

	mu     sync.Mutex
	audits []event.Audit
}

func (n *node) Audit(a event.Audit) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.audits = append(n.audits, a)
}

// audited returns the actions that were recorded, with their outcomes.
func (n *node) audited() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	var all []string
	for _, a := range n.audits {
		all = append(all, a.Action+" "+a.Outcome)
	}
	return strings.Join(all, ", ")
}

func start(t *testing.T, change ...func(*api.Config)) *node {
	t.Helper()
	return startWith(t, setup{}, change...)
}

// setup holds the settings of a node that are not the API's.
type setup struct {
	factOwners map[string]string
	clock      *clock.Clock // tells the date to the weddings and the pages; nil is the real time
}

func startWith(t *testing.T, with setup, change ...func(*api.Config)) *node {
	t.Helper()
	testkit.ForgetCleanups(t)
	n := &node{}
	var err error
	n.journal, err = journal.Open(t.Context(), journal.Config{Dir: t.TempDir(), Shards: 1, Logger: zerolog.Nop()})
	must(t, err)
	t.Cleanup(func() { must(t, n.journal.Close(context.Background())) })
	key, err := registry.GenerateKey()
	must(t, err)
	sealer, err := registry.NewSealer(key)
	must(t, err)
	buckets := map[string]*buckets.Bucket{}
	for _, name := range []string{"config", "secrets", "answers"} {
		buckets[name], err = n.journal.KV(t.Context(), name)
		must(t, err)
	}
	n.registry, err = registry.Open(t.Context(), registry.Config{Store: registry.Store{Config: buckets["config"], Secrets: buckets["secrets"]}, Sealer: sealer, Logger: zerolog.Nop()})
	must(t, err)
	t.Cleanup(n.registry.Close)
	n.ingest, err = ingest.New(ingest.Config{Log: n.journal, Now: with.clock.Now})
	must(t, err)
	configured, err := access.NewConfigured("tester", event.SecretOf(adminKey))
	must(t, err)
	now := func() time.Time { return time.Now().Add(time.Duration(n.later.Load())) }
	n.keys, err = access.Open(t.Context(), access.Config{Bucket: buckets["config"], Configured: []access.Configured{configured}, Logger: zerolog.Nop(), Now: now})
	must(t, err)
	t.Cleanup(n.keys.Close)
	sessions, err := access.OpenSessions(t.Context(), access.SessionConfig{
		Bucket: buckets["answers"], Keys: n.keys, Logger: zerolog.Nop(), Idle: time.Hour, Now: now,
	})
	must(t, err)
	t.Cleanup(sessions.Close)
	sender := delivery.NewSender(delivery.SenderConfig{Guard: delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")})})
	t.Cleanup(sender.Close)
	engine, err := actors.New(actors.Config{
		Node: "n1", Journal: n.journal, Registry: n.registry, Caller: sender, Placement: cluster.NewSolo("n1"), Logger: zerolog.Nop(), Direct: true,
		FactOwners: with.factOwners, Now: with.clock.Now,
		Breaker: delivery.BreakerConfig{Threshold: 2, OpenFor: time.Hour, MaxOpenFor: time.Hour}, Retry: delivery.RetryPolicy{Waits: []time.Duration{time.Millisecond}},
	})
	must(t, err)
	engine.Start()
	n.stored = engine.Weddings()
	t.Cleanup(func() { must(t, engine.Stop(context.Background())) })
	testkit.Eventually(t, "the node to own its shards", func() ([2]int, bool) {
		held, wanted := engine.Ready()
		return [2]int{held, wanted}, wanted > 0 && held == wanted
	})
	clients, err := ws.New(ws.Config{Log: n.journal, Publisher: n.ingest, TokenKeys: []event.Secret{event.SecretOf(strings.Repeat("k", 32))}, Logger: zerolog.Nop()})
	must(t, err)
	t.Cleanup(func() { must(t, clients.Shutdown(context.Background())) })
	n.people = &access.People{Sessions: sessions, Codes: buckets["answers"]}
	cfg := api.Config{
		People: n.people,
		Portal: api.PortalConfig{Guests: sessions, Calendars: calendars{ended: &atomic.Int32{}}},
		Keys:   n.keys, Answers: buckets["answers"], Publisher: n.ingest, Log: n.journal, Members: cluster.NewSolo("n1"), Drain: func(context.Context) error { return nil },
		Registry: n.registry, Engine: engine, Actors: engine.Actors, Auditor: n, Node: "n1",
		Weddings: engine.Weddings(), Contacts: engine.Contacts(), Now: with.clock.Now,
		Clients: func() channels.Clients { return clients },
	}
	for _, c := range change {
		c(&cfg)
	}
	a := apitest.New(cfg)
	n.admin = admin.New(admin.Config{API: a, Sessions: sessions, People: n.people, Node: "n1", Version: "1.2.3", Clock: with.clock, Logger: zerolog.Nop()})
	srv := edge.New(edge.Config{Addr: "127.0.0.1:0", Mounts: []edge.Mount{a.Mount, n.admin.Mount, clients.Mount}, WebSocket: clients, Logger: zerolog.Nop()})
	addr, err := srv.Start(t.Context())
	must(t, err)
	t.Cleanup(func() {
		must(t, n.admin.Shutdown(context.Background()))
		must(t, srv.Shutdown(context.Background()))
	})
	n.url = "http://" + addr.String()
	n.sim, err = vendors.StartAnySystem(t.Context(), vendors.Config{})
	must(t, err)
	t.Cleanup(func() { must(t, n.sim.Close()) })
	return n
}

func (n *node) publish(t *testing.T, channel, payload string) {
	t.Helper()
	_, err := n.ingest.Publish(t.Context(), ingest.Draft{Channel: channel, Type: "timeline.updated", Payload: json.RawMessage(payload), Source: event.SystemSource})
	must(t, err)
}

// key creates an API key and returns its secret text.
func (n *node) key(t *testing.T, k access.Key) string {
	t.Helper()
	_, text, err := n.keys.Create(t.Context(), access.Everybody("x"), k)
	must(t, err)
	return text.Reveal()
}

// connect adds an integration that delivers to the simulator.
func (n *node) connect(t *testing.T, id string, owner map[string]string) {
	t.Helper()
	in, secrets := n.sim.Integration(id)
	in.V, in.Owner, in.Name = event.Version, owner, "The <b>"+id+"</b>"
	_, err := n.registry.Put(t.Context(), in)
	must(t, err)
	values := map[string]event.Secret{}
	for name := range secrets {
		values[name] = secrets.Current(name)
	}
	must(t, n.registry.SetSecrets(t.Context(), id, values))
}

// browser is an HTTP client that keeps cookies and does not follow redirects.
type browser struct {
	t      *testing.T
	base   string
	client *http.Client
	owner  string // the owner of its API key, if the test sets one
}

func (n *node) browser(t *testing.T) *browser {
	t.Helper()
	jar, err := cookiejar.New(nil)
	must(t, err)
	tr := &http.Transport{DisableCompression: true}
	t.Cleanup(tr.CloseIdleConnections)
	return &browser{t: t, base: n.url, client: &http.Client{Transport: tr, Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}}
}

// signedIn is a browser with a session.
func (n *node) signedIn(t *testing.T, key string) *browser {
	t.Helper()
	b := n.browser(t)
	if got := b.post("/admin/sign-in", url.Values{"key": {key}}); got.status != http.StatusSeeOther {
		t.Fatalf("signing in: %d %s", got.status, got.body)
	}
	return b
}

type response struct {
	status int
	header http.Header
	body   string
}

func (b *browser) get(path string, header ...string) response {
	b.t.Helper()
	return b.do(http.MethodGet, path, nil, header...)
}

func (b *browser) post(path string, form url.Values, header ...string) response {
	b.t.Helper()
	return b.do(http.MethodPost, path, form, header...)
}

func (b *browser) do(method, path string, form url.Values, header ...string) response {
	b.t.Helper()
	req, err := http.NewRequestWithContext(b.t.Context(), method, b.base+path, strings.NewReader(form.Encode()))
	must(b.t, err)
	if form != nil {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	req.Header.Set("Accept-Encoding", "gzip")
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	resp, err := b.client.Do(req)
	must(b.t, err)
	defer resp.Body.Close()
	var body io.Reader = resp.Body
	if resp.Header.Get("Content-Encoding") == "gzip" {
		body, err = gzip.NewReader(resp.Body)
		must(b.t, err)
	}
	text, err := io.ReadAll(body)
	must(b.t, err)
	if id := repeatedID(string(text)); id != "" {
		b.t.Errorf("%s %s has two elements with the id %q; a form would lose the value of the second", method, path, id)
	}
	return response{resp.StatusCode, resp.Header, string(text)}
}

var elementID = regexp.MustCompile(`<[^<>]* id="([^"]+)"`)

// repeatedID returns an ID that several elements of a page have, or "". The ID of a form's field is derived from its name.
func repeatedID(page string) string {
	seen := map[string]bool{}
	for _, match := range elementID.FindAllStringSubmatch(page, -1) {
		if seen[match[1]] {
			return match[1]
		}
		seen[match[1]] = true
	}
	return ""
}

// shows fails unless a page has all of the texts.
func (a response) shows(t *testing.T, texts ...string) {
	t.Helper()
	if a.status != http.StatusOK {
		t.Fatalf("answered %d: %s", a.status, a.body)
	}
	for _, text := range texts {
		if !strings.Contains(a.body, text) {
			t.Errorf("%q is not on the page:\n%s", text, a.body)
		}
	}
}

// hides fails if a page has any of the texts.
func (a response) hides(t *testing.T, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if strings.Contains(a.body, text) {
			t.Errorf("%q is on the page", text)
		}
	}
}

// htmx returns the header that marks a request from htmx.
func htmx() []string { return []string{"Hx-Request", "true"} }

// await reloads a page until it contains all of the texts.
func (b *browser) await(path string, texts ...string) {
	b.t.Helper()
	testkit.Eventually(b.t, fmt.Sprintf("%s to show %q", path, texts), func() (string, bool) {
		body := b.get(path).body
		return body, !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(body, text) })
	})
}

// timeout returns a context that limits how long a failing test waits.
func timeout(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	t.Cleanup(cancel)
	return ctx
}

// calendars is a stub for suppliers who have no calendar.
type calendars struct {
	api.Calendars
	ended *atomic.Int32 // counts the revocations
}

func (calendars) Channels(context.Context, map[string]string) ([]string, error) { return nil, nil }

func (calendars) SetChannels(context.Context, map[string]string, []string, string) error { return nil }

func (c calendars) End(context.Context, map[string]string) error {
	c.ended.Add(1)
	return nil
}
