package analytics_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
)

func TestDeliveryIsPendingOnceAndUntilItEnds(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	of := func(id string) planned { return plan(id, "c1", "slack", seasonEnd.Add(-time.Hour)) }
	a, b, c, d, e := of("a"), of("b"), of("c"), of("d"), of("e")
	const states = "SELECT delivery_id, state FROM delivery_states"
	log := newLog()
	log.append(a.pending(), a.pending(), b.pending(), c.pending(), d.delivered(time.Second), d.pending())
	recordLog(t, store, log)
	checkRows(t, conn, states, "('a','pending') ('b','pending') ('c','pending') ('d','delivered')")

	t.Log("The last batch was interrupted before it reached the table, but its token was stored.")
	execute(t, conn, "ALTER TABLE pending_changes DELETE WHERE 1 SETTINGS mutations_sync = 2")
	recordLog(t, store, log)
	checkRows(t, conn, states, "('a','pending') ('b','pending') ('c','pending') ('d','delivered')")

	t.Log("After a takeover, records repeat. The next recorder reads that batch again.")
	log.append(a.pending(), d.pending(), b.ends(event.Skipped, event.ReasonDigested, time.Minute), b.pending(),
		planned{ID: "c", Withdrawn: true}.pending(), e.pending(), e.dies())
	recordLog(t, store, log)
	recordLog(t, store, log)
	checkRows(t, conn, states, "('a','pending') ('b','skipped') ('d','delivered') ('e','dead')")

	log.append(a.delivered(time.Minute), a.delivered(time.Hour))
	recordLog(t, store, log)
	checkRows(t, conn, states, "('a','delivered') ('b','skipped') ('d','delivered') ('e','dead')")
	execute(t, conn, "OPTIMIZE TABLE pending_changes FINAL")
	checkRows(t, conn, "SELECT count() FROM pending_changes", "(0)")
}

func TestIntendedDelaysAreNotLate(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	due := seasonEnd.Add(-3 * time.Hour)
	held, reminder := plan("held", "c1", "slack", due), plan("reminder", "c1", "slack", due)
	held.NotBefore, reminder.Channel = seasonEnd.Add(48*time.Hour), event.RemindersChannel+"c1"
	change := func(integration string, hours int, state event.State, byAdmin bool) *event.Record {
		return &event.Record{Health: &event.HealthChange{Integration: integration, State: state, ByAdmin: byAdmin, At: due.Add(time.Duration(hours) * time.Hour)}}
	}
	log := newLog()
	log.append(held.pending(), reminder.pending(),
		plan("automatic", "c1", "slack", due).pending(), change("slack", 0, event.Paused, false),
		plan("paused", "c1", "email", due).pending(), change("email", 0, event.Paused, true),
		plan("resumed", "c1", "whatsapp", due).pending(), change("whatsapp", 0, event.Paused, true),
		change("whatsapp", 1, event.Healthy, false), change("whatsapp", 2, event.Open, false))
	recordLog(t, store, log)
	checkRows(t, conn, fmt.Sprintf("SELECT delivery_id, state, late, dateDiff('hour', toDateTime(%d, 'UTC'), due_at) FROM pending_deliveries", due.Unix()),
		"('automatic','pending',true,0) ('held','held',false,51) ('paused','paused',false,0) ('reminder','pending',false,0) ('resumed','pending',true,1)")
	checkRows(t, conn, "SELECT count() FROM pending_deliveries WHERE excluded = ''", "(4)")
	got, err := store.Pending(t.Context(), analytics.SLOQuery{Now: seasonEnd})
	if want := (analytics.PendingCount{Pending: 4, Late: 2}); err != nil || len(got) != 1 || got[""] != want {
		t.Errorf("Pending returned %v, %v; want %v", got, err, want)
	}
}

func TestLatePendingDeliveriesCount(t *testing.T) {
	t.Parallel()
	store, _ := newStore(t)
	now := seasonEnd.Add(-time.Hour)
	log := newLog()
	log.append(
		plan("a", "fine", "slack", now.Add(-10*time.Minute)).delivered(time.Second), plan("b", "fine", "slack", now.Add(-model.LatencyLimit)).pending(),
		plan("c", "mixed", "slack", now.Add(-10*time.Minute)).delivered(time.Second), plan("d", "mixed", "slack", now.Add(-10*time.Minute)).pending(),
		plan("e", "stuck", "email", now.Add(-5*time.Minute)).pending(), plan("f", "stuck", "email", now.Add(-2*time.Hour)).pending())
	recordLog(t, store, log)

	for want, q := range map[string]analytics.SLOQuery{
		"fine 1 mixed 0.5 stuck 0 +0": {By: model.ByWedding, Late: map[string]uint64{}},
		"stuck 0 +2":                  {By: model.ByWedding, Worst: 1},
		"timeline.updated 0.4 +0":     {By: model.ByEventType},
		"email 0 +0":                  {By: model.ByIntegration, Among: []string{"email"}},
		"slack 1 +0":                  {By: model.ByVendor, Late: map[string]uint64{}}, // the nodes have none
		"slack 0.25 +0":               {By: model.ByVendor, Late: map[string]uint64{"slack": 6}},
	} {
		q.Now = now
		report, err := store.SLO(t.Context(), q)
		rates := map[string]float64{}
		for _, row := range report.Rows {
			rates[row.Key] = row.Latency.Rate
		}
		got := strings.NewReplacer("map[", "", "]", "", ":", " ").Replace(fmt.Sprintf("%v +%d", rates, report.Others))
		if err != nil || got != want {
			t.Errorf("%+v: got %s, %v; want %s", q, got, err, want)
		}
	}

	series, err := store.Series(t.Context(), analytics.SLOQuery{Now: now, Since: now.Add(-time.Hour)}, "")
	var points []string
	for _, p := range series.Points {
		points = append(points, fmt.Sprint(now.Sub(p.At).Minutes(), p.Total, p.Waiting))
	}
	if got, want := strings.Join(points, ", "), "10 2 1, 5 0 1"; err != nil || got != want {
		t.Errorf("minutes ago, finished and late: %s, %v; want %s", got, err, want)
	}
}

func TestPendingDeliveriesAreExportedAndErased(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	theirs, anonymous := plan("a", "42", "slack", seasonEnd), plan("c", event.Erased, "slack", seasonEnd)
	anonymous.Channel = event.Erased
	log := newLog()
	log.append(theirs.pending(), plan("b", "420", "slack", seasonEnd).pending(), anonymous.pending())
	recordLog(t, store, log)
	couple, _ := event.Couple("42")
	var got []string
	err := store.DataOf(t.Context(), couple, func(kind string, row []byte) { got = append(got, kind+" "+string(row)) })
	if err != nil || len(got) != 1 || !strings.HasPrefix(got[0], "pending ") || !strings.Contains(got[0], `"delivery":"a"`) {
		t.Errorf("the couple's data is %q, %v; want the pending delivery a", got, err)
	}
	if rows, left, err := store.Erase(t.Context(), couple); rows != 1 || left != 0 || err != nil {
		t.Errorf("erased %d rows and left %d, %v; want 1 and 0", rows, left, err)
	}
	checkRows(t, conn, "SELECT wedding_id FROM pending_changes", "('420')")
}
