package main

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// A vendor refuses some deliveries, goes down, and recovers, and an admin replays the failures. The command line,
// the API, the page, the SQL views, both dashboards and the alert rules must agree during and after the outage.
func TestLongEveryDisplayAgreesOnAnOutage(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	dsn := newDatabase(t)
	d := newDesk(t, clickHouseTime, func(c *node.Config) {
		c.ClickHouse.DSN = dsn
		c.Delivery.BreakerWait, c.Delivery.BreakerMaxWait = time.Second, time.Second
		c.Delivery.RetryWaits = slices.Repeat([]time.Duration{time.Second}, 20)
	})
	s := displays{desk: d, prometheus: startPrometheus(t, d.node.URL()), session: d.signedIn()}
	waitComponent(t, d.node.URL(), "clickhouse", "")
	var err error
	if s.store, err = analytics.Open(dsn, ""); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.store.Close() }()
	if _, err := d.node.Registry.PutMapping(t.Context(), event.Mapping{ID: "known", Pattern: "known:*", Targets: []event.Target{{Integration: "sim-studiocloud"}}}); err != nil {
		t.Fatal(err)
	}
	publish := func(kind string, n int) {
		for i := range n {
			d.do("publish", "known:faults", "timeline.updated", fmt.Sprintf(testkit.NextYear(`{"coupleId":"%s-%d","ceremonyTime":"YYYY-06-12T16:00:00+02:00"}`), kind, i))
		}
	}
	const good, refused, stuck = 4, 6, 8
	faults := d.sims.StudioCloud.Faults()
	faults.Add(vendors.Fault{Status: 422, Contains: "refused"})
	publish("good", good)
	publish("refused", refused)
	dead := d.waitDead(refused)
	faults.Add(vendors.Fault{Status: 503})
	publish("stuck", stuck)

	s.agree(model.Tally{Total: good + refused, Delivered: good, Dead: refused, Waiting: stuck})
	if out := d.do("slo", "--by=wedding"); len(regexp.MustCompile(`(?m)^stuck-\d +0 +0 +1 +0 +- +- +- +0.00 % +MISSED`).FindAllString(out, -1)) != stuck {
		t.Errorf("the weddings with a pending delivery do not all miss the objective:\n%s", out)
	}
	faults.Clear()
	for _, letter := range dead.Items {
		d.do("dead", "replay", fmt.Sprint(letter.Seq))
	}
	s.agree(model.Tally{Total: good + refused + stuck, Delivered: good + refused + stuck, Recovered: refused})
}

// displays reads the objectives from every place that shows them.
type displays struct {
	*desk
	prometheus prometheusServer
	store      *analytics.Store
	session    http.Header
}

// agree waits until every display shows want. The API decides InTime, which depends on the machine's speed.
func (s displays) agree(want model.Tally) {
	s.t.Helper()
	key := http.Header{"Authorization": {"Bearer " + cli.ReadKey(s.node.Config().Data+"/"+node.APIKeyFile)}}
	for _, by := range model.Dimensions() {
		testkit.Eventually(s.t, "the API's report by "+string(by), func() (string, bool) {
			_, text := s.asks(http.MethodGet, "/api/slo?by="+string(by), "", "", "", key)
			var report model.SLOReport
			err := json.Unmarshal([]byte(text), &report)
			got := sumOfRows(&report)
			if want.Excluded = got.Excluded; by == model.ByOverall {
				want.InTime = got.InTime
			}
			return fmt.Sprintf("%+v, %v in %.300s", got, err, text), got == want && report.Source == model.Recorded
		})
		testkit.EventuallyEqual(s.t, "the command's report by "+string(by), want, func() model.Tally {
			var report model.SLOReport
			s.read(&report, "slo", "--compare", "--by="+string(by))
			return sumOfRows(&report)
		})
		s.awaitSQL(fmt.Sprintf("SELECT sum(finished), sum(dead), sum(fixed), sum(in_time), sum(late_pending) FROM hourly_figures WHERE dimension = '%s'", by),
			want.Total, want.Dead, want.Recovered, want.InTime, want.Waiting)
	}
	s.awaitSQL("SELECT countIf(state = 'dead'), countIf(state = 'fixed'), countIf(state = 'pending'), countIf(late) FROM delivery_states",
		want.Dead, want.Recovered, want.Waiting, want.Bad(model.ForLatency))
	standing := model.NewStanding(want)
	s.checkPage(&standing)
	s.checkSQLDashboard(&standing)
	s.checkPrometheus(&standing)
}

func sumOfRows(report *model.SLOReport) (sum model.Tally) {
	for i := range report.Rows {
		sum.Add(report.Rows[i].Tally)
	}
	return sum
}

// sql returns the values of all rows of a query, run in read-only mode.
func (s displays) sql(query string) (all []any) {
	s.t.Helper()
	err := s.store.Query(s.t.Context(), analytics.AdHoc{SQL: query, Restrict: true}, func([]string) error { return nil }, func(row []any) error {
		all = append(all, row...)
		return nil
	})
	if err != nil {
		s.t.Fatalf("%s: %v", query, err)
	}
	return all
}

func (s displays) awaitSQL(query string, want ...any) {
	s.t.Helper()
	testkit.EventuallyEqual(s.t, query, fmt.Sprintf("%.6v", want), func() string { return fmt.Sprintf("%.6v", s.sql(query)) })
}

func (s displays) checkPage(want *model.Standing) {
	s.t.Helper()
	shown := func(rate float64) string { return strconv.FormatFloat(math.Round(1e4*rate)/100, 'f', -1, 64) + " %" }
	texts := []string{
		">" + shown(want.Success.Rate) + ` <span class="hidden">delivered`, ">" + shown(want.Latency.Rate) + ` <span class="hidden">on time`,
		fmt.Sprintf(">%d</span></td>", want.Waiting),
	}
	chart, tries := regexp.MustCompile(`Within 5 s, latest [\d.]+ %, lowest \d\d?(\.\d+)? %`), 0
	testkit.Eventually(s.t, fmt.Sprintf("the page to show %q and a chart below 100 %%", texts), func() (string, bool) {
		tries++
		_, page := s.asks(http.MethodGet, "/admin/slo?q="+strings.Repeat("+", tries), "", "", "", s.session) // a new query bypasses the cache
		return page, chart.MatchString(page) && !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(page, text) })
	})
}

func (s displays) checkSQLDashboard(want *model.Standing) {
	s.t.Helper()
	filter := regexp.MustCompile(`\$__timeFilter\((\w+)\)`)
	for _, hours := range []int{1, 30 * 24} {
		macros := strings.NewReplacer("$__fromTime", fmt.Sprintf("(now() - INTERVAL %d HOUR)", hours), "$__toTime", "now()")
		queries := map[string]string{}
		for _, p := range readDashboard(s.t, "analytics.json").Panels {
			queries[p.Title] = macros.Replace(filter.ReplaceAllString(p.Targets[0].RawSQL, "$1 BETWEEN $$__fromTime AND $$__toTime"))
			if values := fmt.Sprint(s.sql(queries[p.Title])); strings.Contains(values, "Inf") || strings.Contains(values, "NaN") {
				s.t.Errorf("%s shows %s", p.Title, values)
			}
		}
		s.awaitSQL(queries["Delivered"], want.Success.Rate)
		s.awaitSQL(queries["Within 5 s"], want.Latency.Rate)
		s.awaitSQL(queries["Late pending deliveries"], want.Waiting)
		s.awaitSQL(queries["Success budget left, 30 days"], want.Success.BudgetLeft)
		s.awaitSQL(queries["Affected weddings"], want.Dead+want.Waiting)
		s.awaitSQL("SELECT sum(deliveries) FROM ("+queries["Why deliveries failed"]+")", want.Dead)
	}
}

func (s displays) checkPrometheus(want *model.Standing) {
	s.t.Helper()
	queries := map[string]string{}
	for _, p := range readDashboard(s.t, "deliveries.json").Panels {
		queries[p.Title] = p.Targets[0].Expr
		for _, target := range p.Targets {
			if values := s.prometheus.query(target.Expr); slices.ContainsFunc(values, func(v float64) bool { return math.IsInf(v, 0) }) {
				s.t.Errorf("%s shows %v", p.Title, values)
			}
		}
	}
	for expr, value := range map[string]float64{
		queries["Delivered, last hour"]:                              float64(want.Delivered-want.Recovered) / float64(want.Total), // a replay cannot lower a counter
		queries["Within 5 s, last hour"]:                             want.Latency.Rate,
		queries["Late pending deliveries"]:                           float64(want.Waiting),
		"1 - " + queries["Latency burn rate, 5 minutes"] + " * 0.01": want.Latency.Rate,
		`ALERTS{alertname="DeliveriesLate", vendor="studiocloud"}`:   1,
		`ALERTS{alertname="DeliveriesFail", vendor="studiocloud"}`:   1,
	} {
		testkit.Eventually(s.t, fmt.Sprint(expr, " to be ", value), func() ([]float64, bool) {
			got := s.prometheus.query(expr)
			return got, len(got) == 1 && math.Abs(got[0]-value) < 0.03 // increase extrapolates
		})
	}
}
