package api_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"
	"go.uber.org/goleak"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/monitoring/status"
	"github.com/wedsync/wedsync/actors/pipeline/resend"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/mailbox"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/edge"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/api/apitest"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/channels"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// responses checks every API response against the OpenAPI document.
var responses apitest.Checker

func TestMain(m *testing.M) {
	// This net/http goroutine exits on its own, half a second after a body is rejected.
	goleak.VerifyTestMain(responses.Main(m), goleak.IgnoreAnyFunction("net/http.(*conn).closeWriteAndWait"))
}

const apiKey = "k-0123456789-abcdefghij"

// node is an API server with a real log and registry, and a fake engine and analytics store.
type node struct {
	url      string
	api      *api.API
	client   *http.Client
	journal  *journal.Journal
	registry *registry.Registry
	keys     *access.Keyring
	answers  *buckets.Bucket
	engine   *engine
	numbers  *numbers
	later    atomic.Int64 // how far the node's clock is ahead, in nanoseconds
	out      *bytes.Buffer

	mu     sync.Mutex
	audits []event.Audit
}

// now is the node's clock, which a test can advance.
func (n *node) now() time.Time { return time.Now().Add(time.Duration(n.later.Load())) }

func (n *node) Audit(a event.Audit) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.audits = append(n.audits, a)
}

// End does nothing, because the fake has no subscriptions.
func (n *node) End(context.Context, map[string]string) error { return nil }

// Find reports one calendar entry.
func (n *node) Find(_ context.Context, _ *event.DataSubject, _ bool, found func([]byte)) (int, error) {
	if found != nil {
		found([]byte(`{"weddingId":"c1"}`))
	}
	return 1, nil
}

// FindAccess finds nothing.
func (n *node) FindAccess(context.Context, *event.DataSubject, bool, func([]byte)) (int, error) {
	return 0, nil
}

// Channels knows no earlier link.
func (n *node) Channels(context.Context, map[string]string) ([]string, error) { return nil, nil }

func (n *node) SetChannels(context.Context, map[string]string, []string, string) error { return nil }

// Disconnect does nothing, because no client is connected.
func (n *node) Disconnect(context.Context, string, bool) (int, error) { return 0, nil }

// Revoke does nothing, because no tokens exist.
func (n *node) Revoke(context.Context, string) error { return nil }

// Present reports one subscriber. For a channel that ends in ":silent", it fails as if a node did not respond.
func (n *node) Present(_ context.Context, channel string) (event.Presence, error) {
	if strings.HasSuffix(channel, ":silent") {
		return event.Presence{}, errors.New("n3 does not answer")
	}
	return event.Presence{Clients: 1, Users: 1, Items: []event.Present{{Client: "c1", User: "listens to " + channel}}}, nil
}

func (n *node) Token(user, channel string, _ time.Duration) (event.Secret, error) {
	return event.SecretOf(user + " " + channel), nil
}

// audited returns the audit records since the last call.
func (n *node) audited() []event.Audit {
	n.mu.Lock()
	defer n.mu.Unlock()
	all := n.audits
	n.audits = nil
	return all
}

// engine is a fake of the actor system.
type engine struct {
	mu      sync.Mutex
	healths []event.Health
	told    []string
	err     error
	replay  error

	profiles []event.Profile // from the last sync

	log      *journal.Journal  // searched by FindEvent
	progress []status.Progress // returned for every event
	waited   time.Duration

	live []live.Query // the queries received
	late map[model.Dimension]map[string]uint64
	book *live.Book
}

// Live returns the book's counts, and reports that n3 did not respond.
func (e *engine) Live(_ context.Context, q live.Query) (live.Report, []string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.live = append(e.live, q)
	return e.book.Report(q), []string{"n3"}
}

// Late returns the overdue deliveries that the test has set.
func (e *engine) Late(_ context.Context, by model.Dimension) map[string]uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	return maps.Clone(e.late[by])
}

func (e *engine) fail(err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.err = err
}

func (e *engine) tell(what, id string) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.told = append(e.told, what+" "+id)
	return e.err
}

func (e *engine) ResetBreaker(_ context.Context, id string) error { return e.tell("reset", id) }
func (e *engine) Reinstate(_ context.Context, id string) error    { return e.tell("reinstate", id) }

func (e *engine) GiveUp(_ context.Context, id, delivery string) error {
	return e.tell("give up", id+" "+delivery)
}

func (e *engine) Erase(_ context.Context, what erasure.Erase) (removed, left eraser.Erased, err error) {
	all := eraser.Erased{Events: 3, Deliveries: 2, DeadLetters: 1, Clients: 4}
	if what.Records {
		all.Records = 5
	}
	if what.Found != nil {
		what.Found("events", []byte(`{"v":1,"payload":{"text":"<b>"}}`))
	}
	if what.Only {
		return removed, all, e.tell("count", what.Wedding)
	}
	return all, left, e.tell("erase", what.Wedding)
}

func (e *engine) Test(_ context.Context, id, eventType string) (event.Attempt, error) {
	if eventType == "odd" {
		return event.Attempt{}, contract.ErrUntestable
	}
	return event.Attempt{Number: 1, Status: 200, Verdict: "delivered"}, e.tell("test", id)
}

func (e *engine) TestMailbox(context.Context, string) (mailbox.RoundTrip, error) {
	return mailbox.RoundTrip{}, contract.ErrUntestable
}

func (e *engine) Explain(context.Context, []*status.Progress) {}

func (e *engine) Tell(_ context.Context, entry *registry.Entry, _ event.Event) (event.Attempt, error) {
	return event.Attempt{Number: 1, Status: 250, Verdict: "delivered"}, e.tell("tell", string(entry.Integration.Settings))
}

func (e *engine) Healths(context.Context) []event.Health {
	return append([]event.Health(nil), e.healths...)
}

func (e *engine) HealthsOf(ctx context.Context, _ []string) []event.Health { return e.Healths(ctx) }
func (e *engine) NotableHealths(ctx context.Context) []event.Health        { return e.Healths(ctx) }
func (*engine) Spending(context.Context) ([]alerts.Spending, error)        { return nil, nil }

func (e *engine) Health(_ context.Context, id string) (event.Health, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, h := range e.healths {
		if h.Integration == id {
			return h, e.err
		}
	}
	return event.Health{}, errors.Join(routing.ErrUnknown, e.err)
}

func (e *engine) Preview(*event.Event, string) (routing.Preview, error) {
	return routing.Preview{}, e.tell("preview", "")
}

func (e *engine) Compare(_ context.Context, m event.Mapping, _ []*event.Event) (routing.Comparison, error) {
	c := routing.Comparison{Differences: make([]routing.Difference, 1)}
	c.Differences[0].Before.Mapping, c.Differences[0].After.Mapping = "everybodys", m.ID
	c.Differences[0].Change, c.Differences[0].Before.Outcome, c.Differences[0].After.Outcome = "other", "sent", "sent"
	return c, e.tell("compare", m.ID)
}

func (e *engine) SyncClientProfiles(_ context.Context, id, syncID string, all []event.Profile) (s event.ProfileSync, err error) {
	s.SyncID = cmp.Or(syncID, "sync_made")
	for _, p := range all {
		s.Add(event.ProfileResult{ClientID: p.ClientID, Outcome: event.ProfilePending})
	}
	e.profiles = all
	return s, e.tell("sync", id)
}

func (e *engine) Backfill(_ context.Context, id string, b resend.Backfill) (resend.BackfillPart, error) {
	return resend.BackfillPart{Sent: 1, Next: b.After + 1}, e.tell("backfill", id)
}

func (e *engine) Resend(_ context.Context, run *resend.Run) error {
	run.Weddings++
	run.Done = run.Weddings == 2
	return e.tell("resend", run.Integration)
}

func (e *engine) ResendDelivery(_ context.Context, d *event.Delivery) (resend.Resent, error) {
	return resend.Resent{Delivery: "dlv_again"}, e.tell("resend "+d.ID, d.Integration)
}

func (e *engine) ClientProfileSync(_ context.Context, id, syncID string) (s event.ProfileSync, err error) {
	s.SyncID, s.Results = syncID, []event.ProfileResult{}
	if syncID == "none" {
		return s, journal.ErrNotFound
	}
	s.Add(event.ProfileResult{ClientID: "alpha", Outcome: event.ProfileFailed, Reason: "http_422"})
	return s, e.tell("show sync", id)
}

func (e *engine) FindEvent(ctx context.Context, id, pattern string) (found []*event.Event, err error) {
	entries, err := e.log.HistoryFrom(ctx, pattern, 0, 1000)
	for _, entry := range entries {
		ev := &event.Event{}
		if event.Decode(entry.Data, ev) == nil && ev.ID == id {
			ev.Seq = entry.Seq
			found = append(found, ev)
		}
	}
	return found, err
}

// Progress returns the deliveries that the test has set, limited to those that the caller can see.
func (e *engine) Progress(_ context.Context, events []*event.Event, wait time.Duration, sees func(integration, channel string) bool) (all []status.Progress, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.waited = wait
	for _, ev := range events {
		for _, p := range e.progress {
			if p.EventID, p.Channel = ev.ID, ev.Channel; sees(p.Integration, ev.Channel) {
				all = append(all, p)
			}
		}
	}
	return all, e.err
}

func (e *engine) Replay(_ context.Context, seq uint64) (*event.Delivery, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.replay != nil {
		return nil, e.replay
	}
	e.told = append(e.told, fmt.Sprint("replay ", seq))
	return &event.Delivery{ID: "dlv_1", Replay: 2}, nil
}

// numbers is a fake of ClickHouse.
type numbers struct {
	missing bool
	err     error
	query   analytics.SLOQuery
	since   time.Time

	summary    []analytics.IntegrationSummary
	rows       []model.SLORow
	audit      analytics.AuditQuery
	deliveries analytics.DeliveryQuery
	ends       []analytics.DeliveryRow
	attempts   []analytics.AttemptRow
	receipts   []analytics.ReceiptRow
}

func (s *numbers) SLO(_ context.Context, q analytics.SLOQuery) (model.SLOReport, error) {
	s.query = q
	rows := append([]model.SLORow{{Key: "slack", Total: 3, Delivered: 3}}, s.rows...)
	if q.Among != nil {
		rows = slices.DeleteFunc(rows, func(r model.SLORow) bool { return !slices.Contains(q.Among, r.Key) })
	}
	return model.SLOReport{Source: "recorded", By: q.By, Since: q.Since, Now: q.Now, Rows: rows}, s.err
}

func (s *numbers) Series(_ context.Context, q analytics.SLOQuery, key string) (analytics.SLOSeries, error) {
	s.query = q
	return analytics.SLOSeries{By: q.By, Key: key, Points: []analytics.SLOPoint{}}, s.err
}

func (s *numbers) Identified(context.Context, *event.DataSubject) (uint64, error) { return 7, s.err }

func (s *numbers) DataOf(_ context.Context, _ *event.DataSubject, found func(string, []byte)) error {
	found("calls", []byte(`{"integration":"studio"}`))
	return s.err
}

func (s *numbers) Erase(context.Context, *event.DataSubject) (rows, left uint64, err error) {
	return 7, 0, s.err
}

func (s *numbers) DeletedIntegrations(context.Context, map[string]string) (map[string]string, error) {
	return nil, nil
}

func (s *numbers) Summary(_ context.Context, since time.Time) ([]analytics.IntegrationSummary, error) {
	s.since = since
	return s.summary, s.err
}

func (s *numbers) Audit(_ context.Context, q analytics.AuditQuery) ([]analytics.AuditRow, model.Cursor, error) {
	s.audit = q
	return []analytics.AuditRow{{Actor: "admin:x", Action: "a.b"}}, model.Cursor{At: 5, Seq: 6, Epoch: "e"}, s.err
}

func (s *numbers) Deliveries(_ context.Context, q analytics.DeliveryQuery) ([]analytics.DeliveryRow, model.Cursor, error) {
	s.deliveries = q
	return append([]analytics.DeliveryRow{}, s.ends...), model.Cursor{}, s.err
}

func (s *numbers) Attempts(context.Context, string) ([]analytics.AttemptRow, error) {
	return s.attempts, s.err
}

func (s *numbers) Receipts(context.Context, string) ([]analytics.ReceiptRow, error) {
	return s.receipts, s.err
}

func (s *numbers) Messages(context.Context, string) ([]analytics.MessageRow, error) {
	return nil, s.err
}
func (s *numbers) EraseAgency(context.Context, string) error                  { return s.err }
func (s *numbers) RefreshWeddings(context.Context) error                      { return s.err }
func (s *numbers) RecopyWeddings(context.Context, model.WeddingChanges) error { return s.err }

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

func start(tb testing.TB, change func(*api.Config)) *node {
	tb.Helper()
	testkit.ForgetCleanups(tb)
	n := &node{engine: &engine{book: live.NewBook(live.Config{})}, numbers: &numbers{}, out: &bytes.Buffer{}}
	var err error
	n.journal, err = journal.Open(tb.Context(), journal.Config{Dir: tb.TempDir(), Shards: 1, Logger: zerolog.Nop()})
	must(tb, err)
	tb.Cleanup(func() { must(tb, n.journal.Close(context.Background())) })
	n.engine.log = n.journal
	key, err := registry.GenerateKey()
	must(tb, err)
	sealer, err := registry.NewSealer(key)
	must(tb, err)
	config, err := n.journal.KV(tb.Context(), "config")
	must(tb, err)
	secrets, err := n.journal.KV(tb.Context(), "secrets")
	must(tb, err)
	n.registry, err = registry.Open(tb.Context(), registry.Config{Store: registry.Store{Config: config, Secrets: secrets}, Sealer: sealer, Logger: zerolog.Nop()})
	must(tb, err)
	tb.Cleanup(n.registry.Close)
	in, err := ingest.New(ingest.Config{Log: n.journal})
	must(tb, err)
	n.answers, err = n.journal.KV(tb.Context(), "answers")
	must(tb, err)
	k, err := access.NewConfigured("tester", event.SecretOf(apiKey))
	must(tb, err)
	n.keys, err = access.Open(tb.Context(), access.Config{Bucket: config, Configured: []access.Configured{k}, Logger: zerolog.Nop(), Now: func() time.Time { return n.now() }})
	must(tb, err)
	tb.Cleanup(n.keys.Close)
	sessions, err := access.OpenSessions(tb.Context(), access.SessionConfig{Bucket: n.answers, Keys: n.keys, Logger: zerolog.Nop(), Now: func() time.Time { return n.now() }})
	must(tb, err)
	tb.Cleanup(sessions.Close)
	cfg := api.Config{
		Portal: api.PortalConfig{Guests: sessions, Calendars: n},
		People: &access.People{Sessions: sessions, Codes: n.answers},
		Keys:   n.keys, Answers: n.answers, Now: func() time.Time { return n.now() }, Publisher: in, Log: n.journal, Members: cluster.NewSolo("n1"), Drain: drained, Registry: n.registry, Engine: n.engine, Clients: func() channels.Clients { return n }, Auditor: n, Node: "n1", Version: "1.2.3",
		Analytics: func() api.Analytics {
			if n.numbers.missing {
				return nil
			}
			return n.numbers
		},
	}
	if change != nil {
		change(&cfg)
	}
	if cfg.Weddings == nil {
		own := api.Config{Log: n.journal}
		withWeddings(tb, false)(&own)
		cfg.Weddings = own.Weddings
	}
	if cfg.Contacts == nil {
		cfg.Contacts = contacts.New(n.registry, cfg.Weddings)
	}
	n.api = apitest.New(cfg)
	srv := edge.New(edge.Config{Addr: "127.0.0.1:0", Mounts: []edge.Mount{n.api.Mount}, Logger: zerolog.New(zerolog.SyncWriter(n.out))})
	addr, err := srv.Start(tb.Context())
	must(tb, err)
	tb.Cleanup(func() { must(tb, srv.Shutdown(context.Background())) })
	n.url = "http://" + addr.String()
	tr := &http.Transport{MaxIdleConnsPerHost: 64}
	tb.Cleanup(tr.CloseIdleConnections)
	if _, measures := tb.(*testing.B); !measures {
		responses.Watch(tr)
	}
	n.client = &http.Client{Transport: tr, Timeout: time.Minute}
	return n
}

type answer struct {
	status int
	header http.Header
	body   string
}

func (a answer) problem(tb testing.TB) problem.Problem {
	tb.Helper()
	var p problem.Problem
	if err := json.Unmarshal([]byte(a.body), &p); err != nil || a.header.Get("Content-Type") != problem.ContentType ||
		p.Status != a.status || p.RequestID == "" || p.Instance == "" {
		tb.Fatalf("%d %s %s is no problem", a.status, a.header.Get("Content-Type"), a.body)
	}
	return p
}

func (a answer) code(tb testing.TB) string {
	tb.Helper()
	return a.problem(tb).Code
}

func into[T any](tb testing.TB, a answer) T {
	tb.Helper()
	var v T
	if a.status/100 != 2 {
		tb.Fatalf("%d %s", a.status, a.body)
	}
	d := json.NewDecoder(strings.NewReader(a.body))
	if err := d.Decode(&v); err != nil {
		tb.Fatalf("%s: %v", a.body, err)
	}
	return v
}

// do sends a request with the admin key. header has optional name and value pairs, which override the defaults.
func (n *node) do(tb testing.TB, method, path, body string, header ...string) answer {
	tb.Helper()
	req, err := http.NewRequestWithContext(tb.Context(), method, n.url+path, strings.NewReader(body))
	must(tb, err)
	if body == "" {
		req.Body = http.NoBody
	} else {
		req.Header.Set("Content-Type", "application/json")
	}
	req.Header.Set("Authorization", "Bearer "+apiKey)
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	resp, err := n.client.Do(req)
	must(tb, err)
	defer resp.Body.Close()
	got, err := io.ReadAll(resp.Body)
	must(tb, err)
	return answer{resp.StatusCode, resp.Header, string(got)}
}

// appended counts the events in the log.
func (n *node) appended(tb testing.TB) uint64 {
	tb.Helper()
	s, err := n.journal.Status(tb.Context())
	must(tb, err)
	for _, stream := range s.Streams {
		if stream.Name == "EV" {
			return stream.Messages
		}
	}
	tb.Fatal("no stream EV")
	return 0
}
