package portal_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/netip"
	"net/url"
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
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/api/apitest"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/portal"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// responses checks every API response against the OpenAPI document.
var responses apitest.Checker

func TestMain(m *testing.M) {
	// This net/http goroutine exits on its own, half a second after a request body was rejected.
	goleak.VerifyTestMain(responses.Main(m), goleak.IgnoreAnyFunction("net/http.(*conn).closeWriteAndWait"))
}

const adminKey = "k-0123456789-abcdefghij"

// today is the calendars' clock. They drop past weddings, so it stays before the dates that the tests use.
func today() time.Time { return time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC) }

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// node is a server with the portal on top of a real event log, registry and actors, but no ClickHouse.
type node struct {
	url       string
	registry  *registry.Registry
	journal   *journal.Journal
	ingest    *ingest.Ingest
	api       *api.API
	caller    *access.Caller // the holder of adminKey
	sessions  *access.Sessions
	portal    *portal.Portal
	calendars *portal.Calendars
	types     *eventtypes.Catalogue
	engine    *actors.System
	later     atomic.Int64 // nanoseconds that the engine's clock is ahead
	events    atomic.Int64 // numbers the events that state publishes
	marker    string       // the type of the events that state waits for, if not the default
	sim       *vendors.AnySystem

	mu     sync.Mutex
	audits []event.Audit
	rows   []analytics.DeliveryRow // if nil, there are no analytics
}

// recorded stands in for ClickHouse.
type recorded struct {
	api.Analytics
	rows []analytics.DeliveryRow
}

func (r recorded) Deliveries(_ context.Context, q analytics.DeliveryQuery) ([]analytics.DeliveryRow, model.Cursor, error) {
	return slices.DeleteFunc(slices.Clone(r.rows), func(row analytics.DeliveryRow) bool { return q.ID != "" && row.ID != q.ID }), model.Cursor{}, nil
}

func (recorded) Attempts(context.Context, string) ([]analytics.AttemptRow, error) { return nil, nil }

func (recorded) Receipts(context.Context, string) ([]analytics.ReceiptRow, error) { return nil, nil }

func (recorded) Messages(context.Context, string) ([]analytics.MessageRow, error) { return nil, nil }

func (recorded) DeletedIntegrations(context.Context, map[string]string) (map[string]string, error) {
	return nil, nil
}

func (recorded) Summary(context.Context, time.Time) ([]analytics.IntegrationSummary, error) {
	return nil, nil
}

func (n *node) analytics() api.Analytics {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.rows == nil {
		return nil
	}
	return recorded{rows: n.rows}
}

func (n *node) Audit(a event.Audit) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.audits = append(n.audits, a)
}

func start(t *testing.T, change ...func(*portal.Config)) *node {
	t.Helper()
	return startLimited(t, event.OwnerLimits{}, change...)
}

// startLimited is like start, with the given limits per owner.
func startLimited(t *testing.T, limits event.OwnerLimits, change ...func(*portal.Config)) *node {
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
	n.types, err = eventtypes.Open(t.Context(), buckets["config"], nil, zerolog.Nop())
	must(t, err)
	t.Cleanup(n.types.Close)
	n.registry, err = registry.Open(t.Context(), registry.Config{Store: registry.Store{Config: buckets["config"], Secrets: buckets["secrets"]}, Sealer: sealer, EventTypes: n.types.Wording, Owners: limits, Logger: zerolog.Nop()})
	must(t, err)
	t.Cleanup(n.registry.Close)
	n.ingest, err = ingest.New(ingest.Config{Log: n.journal})
	must(t, err)
	configured, err := access.NewConfigured("tester", event.SecretOf(adminKey))
	must(t, err)
	keys, err := access.Open(t.Context(), access.Config{Bucket: buckets["config"], Configured: []access.Configured{configured}, Logger: zerolog.Nop()})
	must(t, err)
	t.Cleanup(keys.Close)
	sessions, err := access.OpenSessions(t.Context(), access.SessionConfig{Bucket: buckets["answers"], Keys: keys, Logger: zerolog.Nop()})
	must(t, err)
	t.Cleanup(sessions.Close)
	n.sessions = sessions
	sender := delivery.NewSender(delivery.SenderConfig{Guard: delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")})})
	t.Cleanup(sender.Close)
	n.engine, err = actors.New(actors.Config{
		Now:  func() time.Time { return time.Now().Add(time.Duration(n.later.Load())) },
		Node: "n1", Journal: n.journal, Registry: n.registry, Caller: sender, Placement: cluster.NewSolo("n1"), Logger: zerolog.Nop(), Direct: true, Owners: limits,
		Retry: delivery.RetryPolicy{Waits: []time.Duration{time.Millisecond}},
	})
	must(t, err)
	n.engine.Start()
	t.Cleanup(func() { must(t, n.engine.Stop(context.Background())) })
	testkit.Eventually(t, "the node to own its shards", func() ([2]int, bool) {
		held, wanted := n.engine.Ready()
		return [2]int{held, wanted}, wanted > 0 && held == wanted
	})
	n.calendars = portal.NewCalendars(portal.CalendarConfig{
		Bucket: buckets["config"], Codes: buckets["answers"], Weddings: n.engine.Weddings(), Owners: n.registry, Logger: zerolog.Nop(), Now: today,
	})
	a := apitest.New(api.Config{
		EventTypes: n.types, Analytics: n.analytics,
		Keys: keys, Answers: buckets["answers"], Publisher: n.ingest, Log: n.journal, Members: cluster.NewSolo("n1"), Drain: func(context.Context) error { return nil },
		Registry: n.registry, Engine: n.engine, Weddings: n.engine.Weddings(), Contacts: n.engine.Contacts(), Auditor: n, Node: "n1",
		Portal: api.PortalConfig{Guests: sessions, Calendars: n.calendars},
	})
	n.api = a
	n.caller, err = keys.Find(adminKey)
	must(t, err)
	cfg := portal.Config{API: a, Sessions: sessions, Calendars: n.calendars, Codes: buckets["answers"], Logger: zerolog.Nop(), Now: time.Now}
	for _, c := range change {
		c(&cfg)
	}
	n.portal = portal.New(cfg)
	srv := edge.New(edge.Config{Addr: "127.0.0.1:0", Mounts: []edge.Mount{a.Mount, n.portal.Mount}, Logger: zerolog.Nop()})
	addr, err := srv.Start(t.Context())
	must(t, err)
	t.Cleanup(func() { must(t, srv.Shutdown(context.Background())) })
	n.url = "http://" + addr.String()
	n.sim, err = vendors.StartAnySystem(t.Context(), vendors.Config{})
	must(t, err)
	t.Cleanup(func() { must(t, n.sim.Close()) })
	return n
}

// connect adds an integration that delivers a supplier's events to the simulator.
func (n *node) connect(t *testing.T, id, supplier string) {
	t.Helper()
	in, secrets := n.sim.Integration(id)
	in.V, in.Owner, in.Name = event.Version, map[string]string{"supplierId": supplier}, "The <b>"+id+"</b>"
	_, err := n.registry.Put(t.Context(), in)
	must(t, err)
	values := map[string]event.Secret{}
	for name := range secrets {
		values[name] = secrets.Current(name)
	}
	must(t, n.registry.SetSecrets(t.Context(), id, values))
	_, err = n.registry.PutMapping(t.Context(), event.Mapping{
		V: event.Version, ID: id, Pattern: "supplier:dashboard:" + supplier, Targets: []event.Target{{Integration: id}},
	})
	must(t, err)
}

// publish publishes an event for a supplier.
func (n *node) publish(t *testing.T, supplier, kind, payload string) {
	t.Helper()
	_, err := n.ingest.Publish(t.Context(), ingest.Draft{Channel: "supplier:dashboard:" + supplier, Type: kind, Payload: json.RawMessage(payload), Source: event.SystemSource})
	must(t, err)
}

// addDeadLetter stores a failed delivery to an integration and returns its sequence number.
func (n *node) addDeadLetter(t *testing.T, integration, supplier, id, kind string) uint64 {
	t.Helper()
	channel := "supplier:dashboard:" + supplier
	must(t, n.journal.AddDeadLetter(t.Context(), &event.DeadLetter{
		V: event.Version, DiedAt: time.Now(), Reason: event.ReasonExhausted,
		Event: event.Event{V: event.Version, ID: id, Type: kind, Channel: channel, WeddingID: "c-" + supplier, Payload: json.RawMessage(`{"coupleId":"c-` + supplier + `","guestCount":90}`)},
		Delivery: event.Delivery{
			V: event.Version, ID: event.DeliveryID(channel, id, integration), EventType: kind, Integration: integration, Channel: channel,
			WeddingID: "c-" + supplier, Body: json.RawMessage(`{}`),
		},
	}))
	letters, err := n.journal.DeadLetters(t.Context(), journal.DeadQuery{Integration: integration, Limit: 100})
	must(t, err)
	return letters[len(letters)-1].Seq
}

// link asks the API for a link to an owner's page.
func (n *node) link(t *testing.T, body string) string {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, n.url+"/api/portal-links", strings.NewReader(body))
	must(t, err)
	req.Header.Set("Authorization", "Bearer "+adminKey)
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	must(t, err)
	defer resp.Body.Close()
	var made struct{ URL, Detail string }
	if err := json.NewDecoder(resp.Body).Decode(&made); err != nil || made.URL == "" {
		t.Fatalf("the link: %d %s %v", resp.StatusCode, made.Detail, err)
	}
	return made.URL
}

// browser is an HTTP client that keeps cookies and does not follow redirects.
type browser struct {
	t      *testing.T
	base   string
	client *http.Client
}

func (n *node) browser(t *testing.T) *browser {
	t.Helper()
	jar, err := cookiejar.New(nil)
	must(t, err)
	tr := &http.Transport{}
	t.Cleanup(tr.CloseIdleConnections)
	t.Cleanup(http.DefaultClient.CloseIdleConnections)
	return &browser{t, n.url, &http.Client{Transport: tr, Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}}
}

// visitor returns a browser that has opened a supplier's portal link.
func (n *node) visitor(t *testing.T, supplier, more string) *browser {
	t.Helper()
	b := n.browser(t)
	if got := b.enter(n.link(t, fmt.Sprintf(`{"owner":{"supplierId":%q}%s}`, supplier, more))); got.status != http.StatusSeeOther {
		t.Fatalf("entering: %d %s", got.status, got.body)
	}
	return b
}

// enter redeems a link, as the link's landing page does.
func (b *browser) enter(link string) response {
	b.t.Helper()
	u, err := url.Parse(link)
	must(b.t, err)
	return b.do(http.MethodPost, u.Path, url.Values{"link": {u.Query().Get("link")}})
}

type response struct {
	status int
	header http.Header
	body   string
}

func (b *browser) get(path string) response {
	b.t.Helper()
	return b.do(http.MethodGet, path, nil)
}

// post submits a form and returns the page that it redirects to.
func (b *browser) post(path string, form url.Values) response {
	b.t.Helper()
	a := b.do(http.MethodPost, path, form)
	if a.status == http.StatusSeeOther {
		return b.get(a.header.Get("Location"))
	}
	return a
}

func (b *browser) do(method, path string, form url.Values, header ...string) response {
	b.t.Helper()
	req, err := http.NewRequestWithContext(b.t.Context(), method, b.base+path, strings.NewReader(form.Encode()))
	must(b.t, err)
	if form != nil {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	resp, err := b.client.Do(req)
	must(b.t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	must(b.t, err)
	return response{resp.StatusCode, resp.Header, string(text)}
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
			t.Errorf("%q is on the page:\n%s", text, a.body)
		}
	}
}
