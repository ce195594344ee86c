package e2e_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// outage is the minimum time that ClickHouse stays down, so that the node retries several times.
const outage = 5 * time.Second

// TestCrashOfClickHouse kills ClickHouse under load. Deliveries must continue, /readyz must report the outage, and
// every record must be stored exactly once after ClickHouse restarts.
func TestCrashOfClickHouse(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	db := newDatabase(t)
	node := newTestNode(t, "--clickhouse", db.DSN())
	a, b := newSink(t, "a"), newSink(t, "b")
	node.start(ctx)
	connect(ctx, t, node.API, a, b)
	const lanes = 8
	l := newLoad(t, lanes, node)
	l.awaited = a // a backlog would only delay the checks
	l.begin(ctx, 100*time.Millisecond)
	defer l.end()
	node.awaitComponent(ctx, "clickhouse", "ok")
	if err := a.Wait(ctx, 50); err != nil {
		t.Fatal(err)
	}

	if err := db.Kill(ctx); err != nil {
		t.Fatal(err)
	}
	down := time.NewTimer(outage)
	defer down.Stop()
	// awaitComponent also requires a 2xx status, so the node is still ready for requests.
	if r := node.awaitComponent(ctx, "clickhouse", "degraded"); r.Status != "degraded" || r.Components["clickhouse"].Detail == "" {
		t.Errorf("/readyz returned %+v, want degraded with an explanation", r)
	}
	before := a.Counts().Distinct
	if err := a.Wait(ctx, before+100); err != nil {
		t.Errorf("deliveries while ClickHouse is down: %v", err)
	}
	select {
	case <-down.C:
	case <-ctx.Done():
		t.Fatal(ctx.Err())
	}
	if r, err := node.readiness(ctx); err != nil || r.Components["clickhouse"].Status != "degraded" {
		t.Errorf("at the end of the outage, /readyz returned %+v, %v", r, err)
	}
	during := a.Counts().Distinct - before
	if err := db.Restart(ctx); err != nil {
		t.Fatal(err)
	}
	node.awaitComponent(ctx, "clickhouse", "ok")
	l.end()
	accepted, total := l.byChannel(), l.total()
	for _, s := range []*sink{a, b} {
		if err := s.Wait(ctx, total); err != nil {
			t.Error(err)
		}
		if repeats := s.verify(t, accepted); repeats > 0 {
			t.Errorf("%s: %d deliveries were sent twice", s.id, repeats)
		}
	}
	checkRecords(ctx, t, db.DSN(), accepted, a, b)
	node.stop(ctx)
	t.Logf("%d events, %d delivered to each vendor while ClickHouse was down", total, during)
}

// TestHangingVendor makes one vendor hang on more lanes than the node has call slots. Deliveries to the other vendors
// must continue, and the hanging vendor must get its deliveries once it responds again.
func TestHangingVendor(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	node := newTestNode(t, "--clickhouse", "off", "--set", "delivery.timeout=5m")
	hanging, a, b := newSink(t, "hanging"), newSink(t, "a"), newSink(t, "b")
	node.start(ctx)
	connect(ctx, t, node.API, hanging, a, b)
	hanging.Faults().Add(vendors.Fault{Hang: true})
	const lanes, each = 120, 5
	l := newLoad(t, lanes, node)
	l.publish(ctx, each)
	awaitInFlight(ctx, t, node, hanging, 20)
	accepted, total := l.byChannel(), l.total()
	for _, s := range []*sink{a, b} {
		if err := s.Wait(ctx, total); err != nil {
			t.Errorf("%s, while another vendor hangs: %v", s.id, err)
		}
		if repeats := s.verify(t, accepted); repeats > 0 {
			t.Errorf("%s: %d deliveries were sent twice", s.id, repeats)
		}
	}
	if c := hanging.Counts(); c.Calls != 0 || total < 500 {
		t.Errorf("the vendor stopped hanging too early: %+v, with %d events", c, total)
	}
	hanging.Faults().Clear()
	if err := hanging.Wait(ctx, total); err != nil {
		t.Error(err)
	}
	if repeats := hanging.verify(t, accepted); repeats > 0 {
		t.Errorf("%d deliveries were sent twice to the vendor that hung", repeats)
	}
	checkNoDeadLetters(ctx, t, node)
	node.stop(ctx)
}

// TestWithoutClickHouse checks that records wait in the log while a node has no ClickHouse, and are written once
// it has one.
func TestWithoutClickHouse(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	node := newTestNode(t, "--clickhouse", "off")
	a := newSink(t, "a")
	node.start(ctx)
	connect(ctx, t, node.API, a)
	l := newLoad(t, 4, node)
	l.publish(ctx, 25)
	if err := a.Wait(ctx, l.total()); err != nil {
		t.Fatal(err)
	}
	r, err := node.readiness(ctx)
	if c := r.Components["clickhouse"]; err != nil || r.Status != "degraded" || c.Status != "degraded" || c.Detail == "" {
		t.Errorf("/readyz returned %+v, %v; want degraded with an explanation", r, err)
	}
	var report model.SLOReport
	if err := node.API.Call(ctx, http.MethodGet, "/api/slo", nil, &report); err != nil || report.Source != model.Live || report.Why == "" {
		t.Errorf("SLO report without ClickHouse: %+v, %v", report, err)
	}
	if err := node.API.Call(ctx, http.MethodGet, "/api/slo?by=wedding", nil, nil); err == nil {
		t.Error("an SLO report by wedding succeeded without ClickHouse")
	}
	node.stop(ctx)
	db := newDatabase(t)
	node.AddFlags("--clickhouse", db.DSN())
	node.start(ctx)
	checkRecords(ctx, t, db.DSN(), l.byChannel(), a)
	node.stop(ctx)
}
