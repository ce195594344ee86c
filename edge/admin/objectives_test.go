package admin_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// fakeAnalytics stands in for ClickHouse; loadtest/e2e has the real one.
type fakeAnalytics struct {
	api.Analytics
	report model.SLOReport
	asked  *analytics.DeliveryQuery
	err    error

	attempts []analytics.AttemptRow
	audited  *analytics.AuditQuery
}

func (fakeAnalytics) DeletedIntegrations(context.Context, map[string]string) (map[string]string, error) {
	return nil, nil
}

func (s fakeAnalytics) Audit(_ context.Context, q analytics.AuditQuery) ([]analytics.AuditRow, model.Cursor, error) {
	*s.audited = q
	return []analytics.AuditRow{
		{Actor: "admin:a", Action: "integration.pause", Target: "phone", Outcome: "ok"},
		{Actor: "key:b", Action: "mapping.put", Target: "map_1", Outcome: "mapping_invalid"},
		{Actor: "key:b", Action: "mapping.delete", Target: "map_2", Outcome: "ok", Detail: "name: removed <b>\nwhen: removed x"},
		{Actor: "key:b", Action: "session.begin", Outcome: "ok"},
	}, model.Cursor{At: 5, Seq: 6, Epoch: "e"}, s.err
}

func (s fakeAnalytics) Attempts(context.Context, string) ([]analytics.AttemptRow, error) {
	return s.attempts, s.err
}

func (s fakeAnalytics) Receipts(context.Context, string) ([]analytics.ReceiptRow, error) {
	return nil, s.err
}

func (fakeAnalytics) Messages(context.Context, string) ([]analytics.MessageRow, error) {
	return nil, nil
}

func (s fakeAnalytics) SLO(_ context.Context, q analytics.SLOQuery) (model.SLOReport, error) {
	r := s.report
	r.By = q.By
	return r, s.err
}

func (s fakeAnalytics) Series(_ context.Context, q analytics.SLOQuery, key string) (analytics.SLOSeries, error) {
	t := model.Tally{Total: 4, Delivered: 3, InTime: 2, Dead: 1}
	return analytics.SLOSeries{By: q.By, Key: key, Points: []analytics.SLOPoint{
		{At: q.Now.Add(-2 * time.Minute), Tally: t}, {At: q.Now.Add(-time.Minute), Excluded: 1}, {At: q.Now, Total: 1, Delivered: 1, InTime: 1},
	}}, s.err
}

func (s fakeAnalytics) Deliveries(_ context.Context, q analytics.DeliveryQuery) ([]analytics.DeliveryRow, model.Cursor, error) {
	*s.asked = q
	return []analytics.DeliveryRow{{
		ID: "dlv_1", Outcome: event.Dead, Reason: "http_422", EventType: "timeline.updated", Channel: "supplier:dashboard:42", Integration: "phone", WeddingID: "c1", FinishedAt: time.Now(), Latency: event.Duration(70 * time.Second),
	}}, model.Cursor{At: 5, Seq: 6, Epoch: "e"}, s.err
}

// rowOf returns a group of 100 deliveries per window, with short failures in windows of up to five minutes and
// recent failures in longer ones.
func rowOf(key string, recent, short uint64) model.SLORow {
	in := func(w time.Duration) model.Tally {
		t := model.Tally{Total: 100, Delivered: 100 - recent, InTime: 100 - recent, Dead: recent}
		if w <= 5*time.Minute {
			t = model.Tally{Total: 100, Delivered: 100 - short, InTime: 100 - short, Dead: short}
		}
		return t
	}
	row := model.SLORow{Key: key, Burn: model.NewBurns(in)}
	stand := func(t model.Tally) model.Standing {
		return model.Standing{
			Tally: t, Success: model.NewSLI(model.ForSuccess, t), Latency: model.NewSLI(model.ForLatency, t),
		}
	}
	row.Standing = stand(in(time.Hour))
	for _, w := range model.SLOWindows() {
		row.Windows = append(row.Windows, model.SLOWindow{Window: event.Duration(w), Standing: stand(in(w))})
	}
	return row
}

// burnt returns a group in which half of the deliveries failed in one window and none in the others.
func burnt(window time.Duration) model.SLORow {
	row := rowOf("x", 0, 0)
	row.Burn = model.NewBurns(func(w time.Duration) model.Tally {
		if w == window {
			return model.Tally{Total: 100, Delivered: 50, InTime: 50, Dead: 50}
		}
		return model.Tally{Total: 100, Delivered: 100, InTime: 100}
	})
	return row
}

func withAnalytics(s fakeAnalytics) func(*api.Config) {
	return func(c *api.Config) { c.Analytics = func() api.Analytics { return s } }
}

func TestObjectives(t *testing.T) {
	t.Parallel()
	asked := &analytics.DeliveryQuery{}
	s := fakeAnalytics{asked: asked, report: model.SLOReport{Rows: []model.SLORow{rowOf("", 50, 50)}, Burnt: model.Burnt{
		Vendors: []model.BurntBy{{Key: "whatsapp", Dead: 40, Share: 0.8}}, Reasons: []model.BurntBy{{Key: "http_422", Dead: 50, Share: 1}},
		Weddings: []model.BurntBy{{Key: "", Dead: 30, Share: 0.6}, {Key: event.Erased, Dead: 20, Share: 0.4}},
	}}}
	b := start(t, withAnalytics(s)).signedIn(t, adminKey)
	page := b.get("/admin/slo?since=1h0m0s")
	page.shows(t, "All deliveries", "Burning", "Investigate now", "30-day budget lasts 7 hours", "100 ×", "14.4 ×", "#causes", "(none)", "(erased)", "HTTP 422</a>",
		"/admin/deliveries?counted=true&amp;outcome=dead&amp;since=1h0m0s&amp;vendor=whatsapp", "reason=http_422", "Delivered, latest 100 %, lowest 75 %, objective 99.5 %", `data-chart=`, "dlv_1")
	if asked.Outcome != event.Dead || time.Since(asked.Since) < 55*time.Minute || asked.Limit != 10 {
		t.Errorf("asked for %+v", asked)
	}

	var groups []model.SLORow
	for i := range 60 {
		groups = append(groups, rowOf(fmt.Sprintf("vendor-%d", i), 0, 0))
	}
	groups = append(groups, rowOf("worst", 90, 90))
	s.report = model.SLOReport{Rows: groups}
	b = start(t, withAnalytics(s)).signedIn(t, adminKey)
	list := b.get("/admin/slo?by=vendor")
	list.shows(t, "the worst 50 of 61", "by=vendor&amp;key=worst")
	if first := strings.Index(list.body, "group-"); !strings.HasPrefix(list.body[first:], "group-worst") {
		t.Errorf("first is %.40s", list.body[first:])
	}
	list.hides(t, "Burn rates")
	b.get("/admin/slo?by=vendor&q=vendor-59").shows(t, "group-vendor-59")
	one := b.get("/admin/slo?by=vendor&key=worst")
	one.shows(t, "Burn rates: worst", "Latest failures: worst", "vendor=worst", "slower=5s")
	one.hides(t, `id="causes"`)
	if asked.Vendor != "worst" {
		t.Errorf("by vendor: asked for %+v", asked)
	}
	for by, want := range map[string]func() string{
		"category": func() string { return asked.Category }, "integration": func() string { return asked.Integration },
		"event_type": func() string { return asked.EventType }, "wedding": func() string { return asked.WeddingID },
	} {
		b.get("/admin/slo?by="+by+"&key=worst").shows(t, "Burn rates: worst")
		if want() != "worst" {
			t.Errorf("by %s: asked for %+v", by, asked)
		}
	}
	b.get("/admin/slo?by=planet&since=5s&key=x").shows(t, "30 days")
	s.report.Others = 19_939
	b = start(t, withAnalytics(s)).signedIn(t, adminKey)
	b.get("/admin/slo?by=wedding").shows(t, "the worst 50 of 20,000")
}

// slowAnalytics blocks queries by vendor until it is released, and counts all queries.
type slowAnalytics struct {
	fakeAnalytics
	asking  atomic.Int64
	held    chan struct{} // closed when a query by vendor starts
	release chan struct{}
}

func (s *slowAnalytics) SLO(ctx context.Context, q analytics.SLOQuery) (model.SLOReport, error) {
	s.asking.Add(1)
	if q.By == model.ByVendor {
		close(s.held)
		<-s.release
	}
	return s.fakeAnalytics.SLO(ctx, q)
}

func TestSlowQueryDoesNotBlockOtherQueries(t *testing.T) {
	t.Parallel()
	s := &slowAnalytics{asked: &analytics.DeliveryQuery{}, held: make(chan struct{}), release: make(chan struct{})}
	b := start(t, func(c *api.Config) { c.Analytics = func() api.Analytics { return s } }).signedIn(t, adminKey)
	slow := make(chan response, 1)
	go func() { slow <- b.get("/admin/slo?by=vendor") }()
	<-s.held
	began := time.Now()
	quick := make(chan response, 1)
	go func() { quick <- b.get("/admin/slo?by=category&x=1") }()
	select {
	case got := <-quick:
		got.shows(t, "No deliveries were due")
	case <-time.After(testkit.Timeout):
		t.Error("the query by category is blocked by the query by vendor")
	}
	close(s.release)
	(<-slow).shows(t, "No deliveries were due")
	b.get("/admin/slo?by=category&x=2").shows(t, "No deliveries were due")
	// A cached report is fresh for nine seconds. A machine that stalled for longer may query again.
	if got := s.asking.Load(); got != 2 && time.Since(began) < 9*time.Second {
		t.Errorf("%d queries for two distinct reports", got)
	}
}

func TestBurnRateExplanations(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		row  model.SLORow
		want string
	}{
		"over": {burnt(time.Hour), "has recovered"}, "begun": {burnt(5 * time.Minute), "has just risen"}, "none": {rowOf("x", 0, 0), "No failures."},
		"slow": {rowOf("x", 1, 1), "Investigate during working hours"}, "idle": {model.SLORow{Key: "x", Windows: rowOf("x", 0, 0).Windows, Burn: model.NewBurns(func(time.Duration) model.Tally { return model.Tally{} })}, "No deliveries were due"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := fakeAnalytics{asked: &analytics.DeliveryQuery{}, report: model.SLOReport{Rows: []model.SLORow{c.row}}}
			start(t, withAnalytics(s)).signedIn(t, adminKey).get("/admin/slo?by=vendor&key=x").shows(t, c.want)
		})
	}
}

// If ClickHouse is missing or unavailable, the page shows the nodes' in-memory figures and says so.
func TestObjectivesLiveOnly(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect(t, "a", nil)
	_, err := n.registry.PutMapping(t.Context(), event.Mapping{V: event.Version, ID: "m", Pattern: "supplier:dashboard:*", Targets: []event.Target{{Integration: "a"}}})
	must(t, err)
	b := n.signedIn(t, adminKey)
	b.get("/admin/slo").shows(t, "Live data only", "ClickHouse", "No deliveries in the last hour")
	b.get(home).shows(t, "The integration is working.", "No deliveries in the last 5 minutes.")
	n.publish(t, "supplier:dashboard:42", `{"coupleId":"c1"}`)
	tries := 0
	testkit.Eventually(t, "the delivery to be counted", func() (string, bool) {
		tries++
		body := b.get("/admin/slo?by=integration&q=" + strings.Repeat("a+", tries)).body // a new query bypasses the cache
		return body, strings.Contains(body, "group-a")
	})
	list := b.get("/admin/slo?by=integration&q=nobody")
	list.shows(t, "Live data only", `value="nobody"`)
	list.hides(t, "group-a")
	page := b.get("/admin/slo?by=integration&key=a")
	page.shows(t, "Live data only", "group-a", "data-chart=", ">Vendor<")
	page.hides(t, ">Wedding<", "Burn rates")
	b.get("/admin/slo?by=wedding").shows(t, "All deliveries", "Live data only")
	b.await(home, "1 delivery in the last 5 minutes, 100 % successful")
	b.get("/admin/deliveries").shows(t, "ClickHouse")
	owner := n.signedIn(t, n.key(t, access.Key{Name: "alice", Scopes: []access.Scope{access.DeliveriesRead}, Owner: map[string]string{"supplierId": "42"}}))
	mine := owner.get("/admin/slo?by=vendor")
	mine.shows(t, "Live data only", "Integration")
	mine.hides(t, "group-a", ">Vendor<")
	s := fakeAnalytics{asked: &analytics.DeliveryQuery{}, err: errors.New("away")}
	start(t, withAnalytics(s)).signedIn(t, adminKey).get("/admin/slo").shows(t, "Live data only")
}

// The page shows at most 50 integrations.
func TestLiveObjectivesAreLimitedToFiftyRows(t *testing.T) {
	t.Parallel()
	n := start(t)
	m := event.Mapping{V: event.Version, ID: "m", Pattern: "supplier:dashboard:*"}
	for i := range 51 {
		id := fmt.Sprintf("i%d", i)
		n.connect(t, id, nil)
		m.Targets = append(m.Targets, event.Target{Integration: id})
	}
	_, err := n.registry.PutMapping(t.Context(), m)
	must(t, err)
	n.publish(t, "supplier:dashboard:42", `{"coupleId":"c1"}`)
	b := n.signedIn(t, adminKey)
	tries := 0
	testkit.Eventually(t, "51 integrations to be counted and 50 shown", func() (string, bool) {
		tries++
		body := b.get("/admin/slo?by=integration&q=" + strings.Repeat("i+", tries)).body // a new query bypasses the cache
		return body, strings.Contains(body, "the worst 50 of 51") && strings.Count(body, `<tr id="group-`) == 50
	})
}

func TestAuditFilters(t *testing.T) {
	t.Parallel()
	asked := &analytics.AuditQuery{}
	n := start(t, withAnalytics(fakeAnalytics{audited: asked}))
	_, err := n.registry.Put(t.Context(), event.Integration{V: event.Version, ID: "phone", Name: "Alice’s phone", Vendor: "webhook", Category: event.ProjectManagement, Settings: []byte(`{"url":"https://crm.example.com/x"}`)})
	must(t, err)
	b := n.signedIn(t, adminKey)
	if b.get("/admin/audit?target=alice").shows(t, "Alice’s phone</a>"); asked.Target != "phone" {
		t.Errorf("by name: asked for %+v", asked)
	}
	_, err = n.registry.PutMapping(t.Context(), event.Mapping{V: event.Version, ID: "map_1", Name: "Large weddings", Pattern: "c:*", Targets: []event.Target{{Integration: "phone"}}})
	must(t, err)
	if b.get("/admin/audit?target=large").shows(t, "Large weddings</a>"); asked.Target != "map_1" {
		t.Errorf("by a mapping's name: asked for %+v", asked)
	}
	page := b.get("/admin/audit?actor=key:b&action=mapping&target=map_1&outcome=ok&since=1h&until=1m&after=5.0.6.e")
	page.shows(t, `href="/admin/integration/phone"`, `href="/admin/mapping/map_1"`, "mapping_invalid", "map_2", "Back to newest",
		"/admin/audit?action=mapping&amp;actor=key%3Ab&amp;after=5.0.6.e&amp;outcome=ok&amp;since=1h&amp;target=map_1&amp;until=1m")
	page.shows(t, "<div>name: removed &lt;b&gt;</div>", "<div>when: removed x</div>")
	page.hides(t, `href="/admin/mapping/map_2"`)
	if asked.Actor != "key:b" || asked.Action != "mapping" || asked.Target != "map_1" || asked.Outcome != "ok" || asked.After.Seq != 6 || time.Since(asked.Since) < 55*time.Minute || asked.Until.IsZero() {
		t.Errorf("asked for %+v", asked)
	}
	b.get("/admin/audit?since=soon").shows(t, "&#34;soon&#34;", `class="notice warn"`)
	start(t).signedIn(t, adminKey).get("/admin/audit").shows(t, "ClickHouse")
}

func TestDeliveryFilters(t *testing.T) {
	t.Parallel()
	asked := &analytics.DeliveryQuery{}
	b := start(t, withAnalytics(fakeAnalytics{asked: asked})).signedIn(t, adminKey)
	page := b.get("/admin/deliveries?integration=i&vendor=v&category=c&type=t&wedding=w&channel=ch&reason=r&outcome=dead&slower=5s&since=1h")
	page.shows(t, "dlv_1", "1m10s", "after=5.0.6.e", "reason=r", `aria-current="true">Failed`)
	if a := asked; a.Integration != "i" || a.Vendor != "v" || a.Category != "c" || a.EventType != "t" || a.WeddingID != "w" || a.Channel != "ch" || a.Reason != "r" ||
		a.Outcome != event.Dead || a.SlowerThan != 5*time.Second || time.Since(a.Since) < 55*time.Minute {
		t.Errorf("asked for %+v", a)
	}
	b.get("/admin/deliveries?outcome=odd&after=5.0.6.e").shows(t, "First page")
	if asked.Outcome != "" || asked.After.Seq != 6 {
		t.Errorf("asked for %+v", asked)
	}
	b.get("/admin/deliveries?slower=quick").shows(t, "&#34;quick&#34;", `value="quick"`)
}

func TestObjectivesSayThatTheyAreIncomplete(t *testing.T) {
	t.Parallel()
	s := fakeAnalytics{asked: &analytics.DeliveryQuery{}}
	start(t, withAnalytics(s)).signedIn(t, adminKey).get("/admin/slo").hides(t, "Incomplete figures")
	s.report.IncompleteBefore = time.Date(2026, 6, 10, 8, 30, 0, 0, time.UTC)
	page := start(t, withAnalytics(s)).signedIn(t, adminKey).get("/admin/slo")
	page.shows(t, "Incomplete figures", "2026-06-10 08:30 UTC")
	page.hides(t, "No deliveries in this period", "No deliveries were due")
}
