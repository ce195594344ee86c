package analytics_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/rs/zerolog"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/analytics"
)

// quick returns a configuration with small batches and almost no batch wait.
func quick() analytics.RecorderConfig {
	return analytics.RecorderConfig{BatchRecords: 500, BatchWait: time.Millisecond}
}

func TestRecords(t *testing.T) {
	t.Parallel()
	dsn := engine.FreshDSN(t)
	store := openStore(t, dsn)
	log := newLog()
	registry := prometheus.NewPedanticRegistry()
	cfg := quick()
	cfg.Registerer = registry
	r := run(t, store, log, cfg)
	records := shortSeason().records(0, 900)
	log.append(records[:300]...)
	r.reaches(t, 300, 2*time.Minute)
	log.skip()
	log.append(records[300:]...)
	r.reaches(t, 901, 2*time.Minute)
	exactly(t, connect(t, dsn), wanted(records))
	counts, err := store.Counts(t.Context())
	if err != nil || counts != wanted(records) {
		t.Errorf("Counts: %+v, %v; want %+v", counts, err, wanted(records))
	}
	s := r.Status()
	if !s.Connected || s.Position != 901 || s.Lag != 0 || s.LastError != "" {
		t.Errorf("status %+v", s)
	}
	r.stop()
	for name, want := range map[string]float64{
		"wedsync_recorder_records_total": 900, "wedsync_recorder_lag_records": 0, "wedsync_recorder_connected": 1,
		"wedsync_recorder_errors_total": 0, "wedsync_recorder_unreadable_total": 0,
	} {
		if err := testutil.GatherAndCompare(registry, strings.NewReader(metric(name, want)), name); err != nil {
			t.Error(err)
		}
	}
	if n, err := testutil.GatherAndCount(registry, "wedsync_recorder_insert_seconds", "wedsync_recorder_batch_records"); err != nil || n != 10 {
		t.Errorf("%d histograms, %v; want one for each of six tables, the rollups, the index, pending_changes and the batch size", n, err)
	}
}

func metric(name string, value float64) string {
	kind := "gauge"
	if strings.HasSuffix(name, "_total") {
		kind = "counter"
	}
	help := map[string]string{
		"wedsync_recorder_records_total":    "Records committed to ClickHouse.",
		"wedsync_recorder_lag_records":      "Records in the log that are not in ClickHouse yet.",
		"wedsync_recorder_connected":        "1 while the recorder is connected to ClickHouse, otherwise 0.",
		"wedsync_recorder_errors_total":     "Recording errors. The recorder retries after each one.",
		"wedsync_recorder_unreadable_total": "Records that could not be decoded.",
	}[name]
	return fmt.Sprintf("# HELP %s %s\n# TYPE %s %s\n%s %v\n", name, help, name, kind, name, value)
}

// Every column matches the record.
func TestRowsAsRecorded(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	store, log := openStore(t, dsn), newLog()
	at := yesterdayMorning()
	d := &event.DeliveryRecord{
		ID: "dlv_1", Replay: 2, EventID: "e1", EventType: "timeline.updated", Channel: "supplier:dashboard:42",
		Integration: "crm", Vendor: "studiocloud", Category: event.PhotographyCRM, WeddingID: "couple-1",
		TraceParent: "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
		AcceptedAt:  at.Add(-9 * time.Hour), NotBefore: at, RoutedAt: at.Add(time.Second), // held over night
		Attempts: []event.Attempt{
			{Number: 3, StartedAt: at.Add(2 * time.Second), Duration: event.Duration(1500 * time.Millisecond), Status: 503, Verdict: "retry", Reason: "busy", Detail: "später"},
			{Number: 4, StartedAt: at.Add(5 * time.Second), Duration: event.Duration(time.Microsecond), Status: 200, Verdict: "delivered", Probe: true},
		},
		Result: &event.Result{Outcome: event.Delivered, FinishedAt: at.Add(6 * time.Second), Attempts: 4},
	}
	log.append(&event.Record{V: 1, Node: "n1", Delivery: d},
		&event.Record{V: 1, Node: "n2", Audit: &event.Audit{At: at, Actor: "admin:k", Action: "dead.replay", Target: "dlv_1", Outcome: "ok", Detail: "d", From: "10.0.0.1", Owner: map[string]string{"supplierId": "42"}}})
	unwanted := *d
	unwanted.ID, unwanted.TraceParent, unwanted.Attempts, unwanted.Result = "dlv_2", strings.TrimSuffix(d.TraceParent, "1")+"0", d.Attempts[:1], nil
	log.append(&event.Record{V: 1, Node: "n1", Delivery: &unwanted},
		&event.Record{V: 1, Node: "n3", Health: &event.HealthChange{Integration: "crm", Vendor: "studiocloud", Before: event.Healthy, State: event.Open, Reason: "it is down", At: at}})
	spans, cfg := tracetest.NewSpanRecorder(), quick()
	cfg.Tracer = tracing.New(sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(spans)))
	r := run(t, store, log, cfg)
	r.reaches(t, 4, 2*time.Minute)
	r.stop()
	if ended := spans.Ended(); len(ended) != 1 || ended[0].Name() != "record" || ended[0].Parent().SpanID().String() != "00f067aa0ba902b7" {
		t.Errorf("spans %+v", tracetest.SpanStubsFromReadOnlySpans(ended))
	}

	got, err := store.Attempts(t.Context(), "dlv_1")
	if err != nil {
		t.Fatal(err)
	}
	var want []analytics.AttemptRow
	for _, a := range d.Attempts {
		want = append(want, analytics.AttemptRow{
			DeliveryID: d.ID, Replay: 2, Number: a.Number, Node: "n1", EventID: "e1", TraceID: "4bf92f3577b34da6a3ce929d0e0e4736", EventType: d.EventType, Channel: d.Channel,
			Integration: "crm", Vendor: d.Vendor, StartedAt: a.StartedAt, Duration: a.Duration, Status: a.Status,
			Verdict: a.Verdict, Reason: a.Reason, Detail: a.Detail, Probe: a.Probe,
		})
	}
	if len(got) != 2 || got[0] != want[0] || got[1] != want[1] {
		t.Errorf("attempts\n%+v\nwant\n%+v", got, want)
	}
	if none, err := store.Attempts(t.Context(), "dlv_'2"); err != nil || len(none) != 0 {
		t.Errorf("attempts of an unknown delivery: %v, %v", none, err)
	}
	conn := connect(t, dsn)
	for query, want := range map[string]string{
		"SELECT toString((wedding_id, category, accepted_at, routed_at, log_epoch, log_generation, log_seq, log_pos)) FROM attempts WHERE number = 4":              "('couple-1','photography-crm','DAY 10:11:12.131415','DAY 10:11:13.131415','" + log.epoch + "',0,1,1)",
		"SELECT toString((finished_at, accepted_at, routed_at, delivery_id, replay, outcome, reason, attempts, event_id, event_type, latency_us)) FROM deliveries": "('DAY 10:11:18.131415','DAY 10:11:12.131415','DAY 10:11:13.131415','dlv_1',2,'delivered','',4,'e1','timeline.updated',6000000)",
		"SELECT toString((channel, integration, vendor, category, wedding_id, node, log_seq, log_pos)) FROM deliveries":                                            "('supplier:dashboard:42','crm','studiocloud','photography-crm','couple-1','n1',1,0)",
		"SELECT toString((at, actor, action, target, outcome, detail, remote, node, owner, log_seq, log_pos)) FROM audit":                                          "('DAY 10:11:12.131415','admin:k','dead.replay','dlv_1','ok','d','10.0.0.1','n2',{'supplierId':'42'},2,0)",
		"SELECT toString((at, integration, vendor, before, state, reason, node, log_seq, log_pos)) FROM health_changes":                                            "('DAY 10:11:12.131415','crm','studiocloud','healthy','open','it is down','n3',4,0)",
	} {
		want = strings.ReplaceAll(want, "DAY", at.Format(time.DateOnly))
		var got string
		if err := conn.QueryRow(t.Context(), query).Scan(&got); err != nil || got != want {
			t.Errorf("%s:\n%s, %v\nwant\n%s", query, got, err, want)
		}
	}
}

// Receipts returns each status once, and ignores receipts from another integration.
func TestReceiptsOfADelivery(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	store, log := openStore(t, dsn), newLog()
	at := yesterdayMorning()
	d := &event.DeliveryRecord{
		ID: "dlv_1", Integration: "wa", Vendor: "whatsapp", AcceptedAt: at, RoutedAt: at,
		Attempts: []event.Attempt{{Number: 1, StartedAt: at, Status: 200, Verdict: "delivered"}},
	}
	said := func(id, integration string, status event.ReceiptStatus, after time.Duration) *event.Record {
		return &event.Record{V: 1, Node: "n1", Receipt: &event.Receipt{
			DeliveryID: "dlv_1", Integration: integration, Vendor: "whatsapp", EventID: id, Status: status, At: at.Add(after), Reason: "131026", Detail: "später",
		}}
	}
	log.append(
		said("whk_2", "wa", event.ReceiptRead, 2*time.Second), // before the attempt, which a slow log can do
		&event.Record{V: 1, Node: "n1", Delivery: d},
		said("whk_1", "wa", event.ReceiptSent, time.Second), said("whk_1", "wa", event.ReceiptSent, time.Second),
		said("whk_3", "forger", event.ReceiptFailed, 3*time.Second),
	)
	r := run(t, store, log, quick())
	r.reaches(t, 5, 2*time.Minute)
	got, err := store.Receipts(t.Context(), "dlv_1")
	if err != nil {
		t.Fatal(err)
	}
	want := []analytics.ReceiptRow{
		{DeliveryID: "dlv_1", Integration: "wa", Vendor: "whatsapp", Status: event.ReceiptSent, At: at.Add(time.Second), Reason: "131026", Detail: "später"},
		{DeliveryID: "dlv_1", Integration: "wa", Vendor: "whatsapp", Status: event.ReceiptRead, At: at.Add(2 * time.Second), Reason: "131026", Detail: "später"},
	}
	if !slices.Equal(got, want) {
		t.Errorf("receipts\n%+v\nwant\n%+v", got, want)
	}
	if none, err := store.Receipts(t.Context(), "dlv_'\\\t2"); err != nil || len(none) != 0 {
		t.Errorf("receipts of an unknown delivery: %v, %v", none, err)
	}
	var place string
	if err := connect(t, dsn).QueryRow(t.Context(), "SELECT toString((event_id, node, log_epoch, log_generation, log_seq, log_pos)) FROM receipts WHERE integration = 'forger'").
		Scan(&place); err != nil || place != "('whk_3','n1','"+log.epoch+"',0,5,0)" {
		t.Errorf("%s, %v", place, err)
	}
}

// Malformed records do not stop the recorder, and each leaves a row.
func TestStrangeRecords(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	log := newLog()
	cfg := quick()
	registry := prometheus.NewPedanticRegistry()
	cfg.Registerer = registry
	for _, data := range []string{"", "no JSON", "{}", `{"v":1,"delivery":{"attempts":[{"duration":"soon"}]}}`, "[]", "\xff"} {
		log.appendRaw([]byte(data))
	}
	far := time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
	log.append(
		&event.Record{Delivery: &event.DeliveryRecord{
			ID: "strange", AcceptedAt: far, RoutedAt: time.Date(1066, 10, 14, 0, 0, 0, 0, time.UTC),
			Attempts: []event.Attempt{{Number: -1, Status: 1 << 20}, {Number: 1 << 20, StartedAt: far, Status: -5}},
			Result:   &event.Result{Outcome: "unheard-of"},
		}},
		&event.Record{Audit: &event.Audit{Action: strings.Repeat("long ", 10_000)}},
	)
	log.appendRaw([]byte(`{"v":9,"node":"n","audit":{"at":"2026-01-01T00:00:00Z","action":"new","unknown":{"a":[1]}}}`))
	r := run(t, openStore(t, dsn), log, cfg)
	r.reaches(t, 9, 2*time.Minute)
	exactly(t, connect(t, dsn), analytics.Counts{Attempts: 2, Deliveries: 1, Audit: 8})
	var unreadable uint64
	err := connect(t, dsn).QueryRow(t.Context(), "SELECT count() FROM audit WHERE action = 'recorder.unreadable' AND detail != ''").Scan(&unreadable)
	if err != nil || unreadable != 6 {
		t.Errorf("%d unreadable records in the audit, %v; want 6", unreadable, err)
	}
	if err := testutil.GatherAndCompare(registry, strings.NewReader(metric("wedsync_recorder_unreadable_total", 6)), "wedsync_recorder_unreadable_total"); err != nil {
		t.Error(err)
	}
}

// lockedBuffer is a log that can be read while it is written.
type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func (b *lockedBuffer) count(t *testing.T, message string) (n int) {
	t.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()
	for line := range bytes.Lines(b.b.Bytes()) {
		var entry struct{ Message string }
		if err := json.Unmarshal(line, &entry); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(entry.Message, message) {
			n++
		}
	}
	return n
}

// ClickHouse is unavailable at the start and again later. The status shows each outage, the recorder logs it
// once, and no record is lost.
func TestClickHouseOutage(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	proxy, through := newProxy(t, dsn)
	proxy.setCut(true)
	log, text := newLog(), &lockedBuffer{}
	cfg := quick()
	cfg.Logger = zerolog.New(text)
	r := run(t, openStore(t, through), log, cfg)
	season := shortSeason()
	for round := range 2 {
		for three := range slices.Chunk(season.records(round*300, 300), 3) {
			log.together(three...)
		}
		r.awaitStatus(t, "the status to show the outage", func(s analytics.RecorderStatus) bool {
			return !s.Connected && s.LastError != "" && s.Lag == 300
		})
		away := r.Status()
		proxy.setCut(false)
		r.reaches(t, uint64(round+1)*100, time.Minute)
		if s := r.Status(); !s.Connected || s.Lag != 0 || s.Since.Before(away.Since) {
			t.Errorf("status %+v after it came back", s)
		}
		if a, b := text.count(t, "will be retried"), text.count(t, "has started"); a != round+1 || b != round+1 {
			t.Errorf("after round %d the log says %d times that recording stopped and %d times that it works", round, a, b)
		}
		proxy.setCut(true)
	}
	r.stop()
	exactly(t, connect(t, dsn), wanted(season.records(0, 600)))
}

// The connection is cut at random moments while the engine keeps running. The recorder cannot know the outcome
// of the interrupted insert, which may still be running.
func TestCrashOfConnection(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	proxy, through := newProxy(t, dsn)
	log := madeUpLog{Name: name(), Base: newSeason().base, Size: 5000, Few: 200}
	cfg := killConfig()
	cfg.BatchRecords = 200
	r := run(t, openStore(t, through), log, cfg)
	for range kills {
		r.reaches(t, min(r.Status().Position+1, uint64(log.Size)), time.Minute)
		soon()
		proxy.setCut(true)
		proxy.setCut(false)
	}
	finish(t, dsn, log, r.stop)
}

// Leader election should prevent several recorders on one log, but they must do no harm.
func TestTwoRecorders(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	log := newLog()
	records := shortSeason().records(0, 300)
	log.append(records...)
	var all []running
	for n := range 3 {
		cfg := quick()
		cfg.Name = fmt.Sprintf("recorder-%d", n)
		cfg.BatchRecords = 50 + 30*n // they disagree about where a batch ends
		all = append(all, run(t, openStore(t, dsn), log, cfg))
	}
	for _, r := range all {
		r.reaches(t, 300, 2*time.Minute)
	}
	for _, r := range all {
		r.stop()
	}
	exactly(t, connect(t, dsn), wanted(records))
}

// A recorder resumes where the previous one was stopped.
func TestStopAndResume(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	log := newLog()
	records := shortSeason().records(0, 300)
	log.append(records...)
	for n := range 3 {
		cfg := quick()
		cfg.BatchRecords = 40
		r := run(t, openStore(t, dsn), log, cfg)
		r.reaches(t, uint64(n*40+mathrand.IntN(40)+1), time.Minute)
		r.stop()
	}
	r := run(t, openStore(t, dsn), log, quick())
	r.reaches(t, 300, time.Minute)
	exactly(t, connect(t, dsn), wanted(records))
}

func FuzzDecode(f *testing.F) {
	for _, r := range shortSeason().records(0, 40) {
		data, err := json.Marshal(r)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Add([]byte(`{"audit":{"at":"x"}}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		record, err := analytics.Decode(event.RecordEntry{Seq: 1, Data: data})
		if err != nil {
			if record != nil {
				t.Error("a record with an error")
			}
			return
		}
		if record.Empty() {
			t.Error("an empty record without an error")
		}
		again, err := json.Marshal(record)
		if err != nil {
			if _, ok := errors.AsType[*json.MarshalerError](err); !ok {
				t.Fatal(err)
			}
			return
		}
		if _, err := analytics.Decode(event.RecordEntry{Seq: 1, Data: again}); err != nil {
			t.Errorf("what was decoded is refused: %v", err)
		}
	})
}

func TestBatchWaitsWhileTheNodeIsBusy(t *testing.T) {
	t.Parallel()
	log, records, cfg := newLog(), shortSeason().records(0, 5), quick()
	dsn, asked := engine.MigratedDSN(t), 0
	cfg.Busy = func() bool {
		if asked++; asked < len(records) {
			log.append(records[asked])
		}
		return asked < len(records)
	}
	log.append(records[0])
	r := run(t, openStore(t, dsn), log, cfg)
	r.reaches(t, 5, time.Minute)
	r.stop()
	var batches uint64
	if err := connect(t, dsn).QueryRow(t.Context(), "SELECT uniqExact(from_seq) FROM recorder_batches").Scan(&batches); err != nil || batches != 1 {
		t.Errorf("the records were stored in %d batches (%v); want 1", batches, err)
	}
}

// yesterdayMorning returns a time whose fields all differ, and which no table's TTL has reached.
func yesterdayMorning() time.Time {
	now := time.Now().UTC()
	return time.Date(now.Year(), now.Month(), now.Day()-1, 10, 11, 12, 131415000, time.UTC)
}
