package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestSLOSaysThatItIsIncomplete(t *testing.T) {
	t.Parallel()
	const rebuilding = `"incompleteBefore":"2026-06-10T00:00:00Z"}`
	june := answer{200, `{"by":"overall","since":"2026-06-01T00:00:00Z",` + rebuilding}
	node := newStandIn(t, map[string]answer{
		"GET /api/slo?by=overall": june, "GET /api/slo?by=overall&limit=-1": june,
		"GET /api/slo?by=vendor&limit=-1": {200, `{"by":"vendor","since":"2026-06-20T00:00:00Z",` + rebuilding},
	})
	if got := wedsync(t, "slo", "--addr", node.URL); !strings.Contains(got.out, "\nINCOMPLETE: ") || strings.Contains(got.out, "no deliveries") {
		t.Errorf("the report:\n%s", got.out)
	}
	if got := wedsync(t, "slo", "--csv", "--addr", node.URL); got.out != "" || !strings.Contains(got.errors, "still being rebuilt") {
		t.Errorf("the export of an incomplete period: %+v", got)
	}
	if got := wedsync(t, "slo", "--csv", "--by=vendor", "--addr", node.URL); !strings.Contains(got.out, "vendor,since,") {
		t.Errorf("the export of a complete period: %+v", got)
	}
}

func TestSLOTextOutput(t *testing.T) {
	t.Parallel()
	tally := model.Tally{Total: 1000, Delivered: 900, Dead: 100, InTime: 890, Recovered: 2, Excluded: 7}
	standing := model.Standing{Tally: tally, Success: model.NewSLI(model.ForSuccess, tally), Latency: model.NewSLI(model.ForLatency, tally)}
	row := model.SLORow{
		Key: "", Standing: standing, Windows: []model.SLOWindow{{Window: event.Duration(time.Hour), Standing: standing}, {Window: event.Duration(168 * time.Hour)}},
		Burn: model.NewBurns(func(w time.Duration) model.Tally {
			if w == 30*time.Minute {
				return model.Tally{Total: 100, Delivered: 100, InTime: 100}
			}
			return tally
		}),
	}
	report := model.SLOReport{By: model.ByOverall, Rows: []model.SLORow{row}, Burnt: model.Burnt{
		Vendors: []model.BurntBy{{Key: "slack", Dead: 100, Share: 1}}, Weddings: []model.BurntBy{{Dead: 60, Share: 0.6}, {Key: "a\nb", Dead: 40, Share: 0.4}},
	}}
	overall, err := json.Marshal(report)
	if err != nil {
		t.Fatal(err)
	}
	report.By, report.Others = model.ByWedding, 19_900
	wedding, err := json.Marshal(report)
	if err != nil {
		t.Fatal(err)
	}
	report.Others = 0
	report.By, report.Source, report.Why, report.Silent = model.ByVendor, model.Live, "it is away", []string{"n2", "n3"}
	live, err := json.Marshal(report)
	if err != nil {
		t.Fatal(err)
	}
	node := newStandIn(t, map[string]answer{
		"GET /api/slo?by=overall": {200, string(overall)}, "GET /api/slo?by=wedding&limit=1": {200, string(wedding)}, "GET /api/slo?by=vendor": {200, string(live)},
	})
	got := wedsync(t, "slo", "--addr", node.URL)
	for _, want := range []string{
		"\noverall  window  total  dead  late pending  excluded  success          budget left  in time          budget left\n",
		"\nall      -       1000   100   0             7         90.00 %  MISSED  -1900.00 %   89.00 %  MISSED  -1000.00 %\n",
		"\n-        1h      1000   100   0             7  ", "\n-        7d      0      0     0  ",
		"BURNING: all, success budget: burn rate 20.0 over 1h, 20.0 over 5m\n",
		"BURNING: all, latency budget: burn rate 11.0 over 3d, 11.0 over 6h\n",
		"failures by vendor: slack 100 (100.00 %)\n", "failures by wedding: none 60 (60.00 %), a b 40 (40.00 %)\n",
	} {
		if !strings.Contains(got.out, want) {
			t.Errorf("%q is not in\n%s", want, got.out)
		}
	}
	if strings.Contains(got.out, "over 30m") || strings.Contains(got.out, "by reason") {
		t.Errorf("the report lists a budget that is not burning:\n%s", got.out)
	}
	if got := wedsync(t, "slo", "--by=wedding", "--limit=1", "--addr", node.URL); !strings.Contains(got.out, "\nwedding  total  dead  ") || !strings.Contains(got.out, "\nand 19900 others ") || !strings.Contains(got.out, "\nnone     1000   100  ") || strings.Contains(got.out, " 7d ") {
		t.Errorf("by wedding\n%s", got.out)
	}
	if got := wedsync(t, "slo", "--by=vendor", "--addr", node.URL); !strings.Contains(got.out, "\nLIVE ONLY: at most the last hour, from the nodes' memory, because it is away.") || !strings.Contains(got.out, "\nNot included, because they did not respond: n2, n3.\n") {
		t.Errorf("live only\n%s", got.out)
	}
	if strings.Contains(got.out, "LIVE") {
		t.Errorf("a report from ClickHouse is labeled live:\n%s", got.out)
	}
	if got := wedsync(t, "slo", "--watch=1ms", "--addr", node.URL); got.code != exitUsage || !strings.Contains(got.errors, "use 1s or more") {
		t.Errorf("watching too closely: %+v", got)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	watched := twoLines{enough: cancel}
	code := command(ctx, []string{"slo", "--watch=1s", "--json", "--addr", node.URL}, cli.World{Stdin: strings.NewReader(""), Stdout: &watched, Stderr: io.Discard})
	if lines := strings.Split(strings.TrimSpace(watched.String()), "\n"); code != exitOK || len(lines) != 2 || !json.Valid([]byte(lines[1])) {
		t.Errorf("watched: %d, %s", code, watched.String())
	}
}

// twoLines is a writer that calls enough once it has two lines.
type twoLines struct {
	strings.Builder
	enough func()
}

func (w *twoLines) Write(p []byte) (int, error) {
	n, err := w.Builder.Write(p)
	if strings.Count(w.String(), "\n") >= 2 {
		w.enough()
	}
	return n, err
}

// recount computes the report from the records in the log, independently of ClickHouse and the analytics
// package. It assumes that all records are recent.
func recount(t *testing.T, n *testnode.Node, by func(*event.DeliveryRecord) string) map[string]model.Tally {
	t.Helper()
	sums := map[string]model.Tally{}
	for after := uint64(0); ; {
		entries, err := n.Journal.Records(t.Context(), after, 1000, 100*time.Millisecond)
		if err != nil {
			t.Fatal(err)
		}
		if len(entries) == 0 {
			return sums
		}
		for _, e := range entries {
			after = e.Seq
			d := e.Record.Delivery
			if d == nil || d.Result == nil {
				continue
			}
			sum := sums[by(d)]
			switch {
			case d.Replay > 0 && d.Result.Outcome == event.Delivered:
				sum.Recovered++
				sum.Delivered++
				sum.Dead--
			case d.Replay > 0:
			case d.Result.Outcome == event.Delivered:
				sum.Total++
				sum.Delivered++
				if d.Result.FinishedAt.Sub(d.AcceptedAt) <= 5*time.Second {
					sum.InTime++
				}
			case d.Result.Outcome == event.Dead:
				sum.Total++
				sum.Dead++
			default:
				sum.Excluded++
			}
			sums[by(d)] = sum
		}
	}
}

// After a run with known faults, the SLO report matches both the faults and a recount from the log.
func TestSceneSLOEqualsTheRecomputation(t *testing.T) {
	t.Parallel()
	d := newRecordingDesk(t)
	if _, err := d.node.Registry.PutMapping(t.Context(), event.Mapping{
		ID: "known", Pattern: "known:faults", Targets: []event.Target{{Integration: "sim-studiocloud"}, {Integration: "sim-venuemaster"}},
	}); err != nil {
		t.Fatal(err)
	}
	fix := d.sims.StudioCloud.Faults().Add(vendors.Fault{Status: 422, Contains: "refused"})
	publish := func(id, of string) {
		payload := fmt.Sprintf(testkit.NextYear(`{"coupleId":"c%s","notes":%q,"ceremonyTime":"YYYY-06-12T16:00:00+02:00"}`), of, id)
		d.do("publish", "known:faults", "timeline.updated", payload, "--id="+id)
	}
	const good, refused = 20, 6
	for i := range good {
		publish(fmt.Sprint("good-", i), fmt.Sprint(i%3))
	}
	for i := range refused {
		publish(fmt.Sprint("refused-", i), fmt.Sprint("r", i)) // use different couples, because a replay sends only each couple's newest update
	}
	dead := d.waitDead(refused)
	fix()
	for _, letter := range dead.Items[:2] {
		d.do("dead", "replay", fmt.Sprint(letter.Seq))
	}
	keys := map[string]func(*event.DeliveryRecord) string{
		"overall": func(*event.DeliveryRecord) string { return "" }, "vendor": func(r *event.DeliveryRecord) string { return r.Vendor },
		"integration": func(r *event.DeliveryRecord) string { return r.Integration }, "category": func(r *event.DeliveryRecord) string { return string(r.Category) },
		"event_type": func(r *event.DeliveryRecord) string { return r.EventType }, "wedding": func(r *event.DeliveryRecord) string { return r.WeddingID },
	}
	all := testkit.Eventually(t, "all deliveries and both replays in the report", func() (all model.Tally, ok bool) {
		var report model.SLOReport
		if d.read(&report, "slo", "--since=1h"); len(report.Rows) == 1 {
			all = report.Rows[0].Tally
			for _, w := range report.Rows[0].Windows {
				if w.Tally != all { // the rollups of minutes and of hours are not written at the same instant
					return w.Tally, false
				}
			}
		}
		return all, all.Recovered == 2 && all.Total+all.Excluded == 2*(good+refused)
	})
	if all.Dead != refused-2 || all.Delivered != all.Total-all.Dead {
		t.Errorf("%d were refused, 2 of them replayed, and slo reports %+v", refused, all)
	}
	for by, key := range keys {
		want := recount(t, d.node, key)
		var report model.SLOReport
		text := d.do("slo", "--json", "--since=1h", "--by="+by)
		if err := json.Unmarshal([]byte(text), &report); err != nil {
			t.Fatal(err)
		}
		got := map[string]model.Tally{}
		for _, row := range report.Rows {
			got[row.Key] = row.Tally
			for _, w := range row.Windows {
				if w.Standing != row.Standing {
					t.Errorf("%s %s over %v is %+v, since an hour %+v", by, row.Key, w.Window, w.Standing, row.Standing)
				}
			}
			if rate := float64(row.Total-row.Delivered) / float64(max(row.Total, 1)) / (1 - 0.995); row.Burn[0].Short.Rate != rate || row.Burn[2].Long.Rate != rate {
				t.Errorf("%s %s burns at %+v, want %v", by, row.Key, row.Burn[0], rate)
			}
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("by %s slo reports\n%+v\ncounted again\n%+v", by, got, want)
		}
	}
}

// Pending deliveries count as late after five seconds, so the SLO and alerts show an outage while it is
// happening.
func TestAnOutageCountsWhileItLasts(t *testing.T) {
	t.Parallel()
	d := newDesk(t, func(c *node.Config) { c.Alerts.Every = 100 * time.Millisecond })
	d.sims.StudioCloud.Faults().Add(vendors.Fault{Status: 503})
	const events = 8
	for i := range events {
		d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline, fmt.Sprint("--id=late-", i))
	}
	testnode.Expect(d.node, "the outage to count", func() (any, bool) {
		var report model.SLOReport
		d.read(&report, "slo", "--by=vendor")
		for _, row := range report.Rows {
			if row.Key == "studiocloud" {
				return row, row.Waiting == events && !row.Latency.Met && row.Success.Met && row.Total == 0
			}
		}
		return report.Rows, false
	})
	told := testkit.Eventually(t, "the late deliveries in the metrics", func() (string, bool) { // a scrape does not wait for a slow actor
		_, text := get(t, d.node.URL()+"/metrics")
		return text, strings.Contains(text, "\n"+`wedsync_deliveries_late{vendor="studiocloud"} 8`+"\n")
	})
	if line := `wedsync_integrations{state="healthy",vendor="studiocloud"} 1`; strings.Contains(told, "\n"+line+"\n") {
		t.Errorf("metrics contain %s", line)
	}
	testnode.Expect(d.node, "a burn alert", func() (string, bool) {
		last, err := d.node.Journal.Last(t.Context(), "slo:burn:studiocloud")
		return fmt.Sprintf("sequence %d, %v", last, err), err == nil && last > 0
	})
}

func TestSLOSaysWhenAPeriodHasNoDeliveries(t *testing.T) {
	t.Parallel()
	for rows, empty := range map[string]bool{``: true, `{"excluded":2}`: true, `{"total":1}`: false, `{"waiting":1}`: false} {
		node := newStandIn(t, map[string]answer{"GET /api/slo?by=overall": {200, `{"by":"overall","rows":[` + rows + `]}`}})
		out := wedsync(t, "slo", "--addr", node.URL).out
		if !strings.Contains(out, "objectives: 99.5 % delivered") || strings.Contains(out, "has no deliveries") != empty {
			t.Errorf("rows [%s]:\n%s", rows, out)
		}
	}
}
