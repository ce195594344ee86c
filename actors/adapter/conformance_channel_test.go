package adapter_test

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// internalTarget is a channel vendor together with the real log that it publishes to.
type internalTarget struct {
	vendor string
	conn   contract.Connection
	log    *journal.Journal
	caller actors.LogCaller
}

// conformInternal tests an internal vendor against the log.
func conformInternal(t *testing.T, vendor string, rep *report, sender *delivery.Sender) {
	t.Helper()
	in := &internalTarget{vendor: vendor, conn: adaptertest.Connected(t, vendor), log: openLog(t, journal.Config{})}
	in.caller = actors.LogCaller{Log: in.log, Next: sender}
	step := func(operation, result string, f func(t *testing.T)) {
		t.Run(strings.ReplaceAll(operation, " ", "_"), func(t *testing.T) {
			f(t)
			rep.add(t, vendor, "channel", operation, result)
		})
	}
	a, _ := adapter.Lookup(vendor)
	samples := a.Describe().Samples
	for i := range samples {
		ev := &samples[i]
		step("golden "+ev.Type, "same bytes", func(t *testing.T) { t.Helper(); in.golden(t, ev) })
		step("send "+ev.Type, "delivered", func(t *testing.T) { t.Helper(); in.send(t, ev) })
	}
	step("unsupported type", "refused", func(t *testing.T) {
		t.Helper()
		(&conformance{vendor: vendor}).unsupported(t, a, in.conn)
	})
	step("fault too large", "dead", func(t *testing.T) { t.Helper(); in.tooLarge(t) })
	step("fault log full", "retry, vendor's fault", func(t *testing.T) { t.Helper(); in.full(t) })
	step("fault log closed", "retry, vendor's fault", func(t *testing.T) { t.Helper(); in.closed(t) })
}

func openLog(t *testing.T, cfg journal.Config) *journal.Journal {
	t.Helper()
	cfg.Dir, cfg.Shards = t.TempDir(), 1
	log, err := journal.Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), testkit.Timeout)
		defer cancel()
		if err := log.Close(ctx); err != nil {
			t.Error(err)
		}
	})
	return log
}

func (in *internalTarget) delivery(t *testing.T, ev *event.Event) *event.Delivery {
	t.Helper()
	d := (&conformance{vendor: in.vendor}).delivery(t, in.conn, ev)
	d.CorrelationID = ev.CorrelationID
	return d
}

func (in *internalTarget) golden(t *testing.T, ev *event.Event) {
	t.Helper()
	d := in.delivery(t, ev)
	call, err := in.conn.Call(d, time.Unix(1773480413, 0))
	if err != nil {
		t.Fatal(err)
	}
	if call.Event == nil || call.HTTP != nil || call.Mail != nil {
		t.Fatalf("call %+v, want an event and nothing else", call)
	}
	text, err := json.MarshalIndent(call.Event, "", "\t")
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join("testdata", in.vendor, "channel")
	adaptertest.CheckGolden(t, filepath.Join(dir, ev.Type+".json"), string(d.Body)+"\n")
	adaptertest.CheckGolden(t, filepath.Join(dir, ev.Type+".call.txt"), string(text)+"\n")
}

func (in *internalTarget) try(t *testing.T, caller actors.LogCaller, d *event.Delivery) contract.Verdict {
	t.Helper()
	call, err := in.conn.Call(d, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return in.conn.Classify(d, caller.Do(t.Context(), call))
}

// send delivers an event twice, as a retry after a lost response would, and reads the channel.
func (in *internalTarget) send(t *testing.T, ev *event.Event) {
	t.Helper()
	const channel = "couple:updates:cpl_7Qm2x"
	before, err := in.log.Last(t.Context(), channel)
	if err != nil {
		t.Fatal(err)
	}
	d := in.delivery(t, ev)
	for range 2 {
		if v := in.try(t, in.caller, d); v.Kind != contract.KindDelivered || v.Reason != "" {
			t.Fatalf("verdict %+v, want delivered", v)
		}
	}
	entries, err := in.log.History(t.Context(), channel, before, 10)
	if err != nil || len(entries) != 1 {
		t.Fatalf("%d entries, %v; want the event once", len(entries), err)
	}
	var got event.Event
	var payload, want map[string]any
	if err := errors.Join(json.Unmarshal(entries[0].Data, &got), json.Unmarshal(got.Payload, &payload), json.Unmarshal(ev.Payload, &want)); err != nil {
		t.Fatal(err)
	}
	if got.ID != "evt_"+strings.TrimPrefix(d.ID, "dlv_") || got.Type != ev.Type || got.Source != "integration:int_1" ||
		got.CorrelationID != ev.CorrelationID || got.TraceParent != ev.TraceParent || got.WeddingID != ev.WeddingID ||
		!got.OccurredAt.Equal(ev.OccurredAt) || !slices.Equal(got.Via, []string{"int_1"}) {
		t.Errorf("the channel got %+v", got)
	}
	if !slices.Equal(slices.Sorted(maps.Keys(payload)), slices.Sorted(maps.Keys(want))) {
		t.Errorf("payload %s, want %s", got.Payload, ev.Payload)
	}
}

// refused checks the verdict for a delivery that caller fails to publish.
func (in *internalTarget) refused(t *testing.T, caller actors.LogCaller, ev *event.Event, kind contract.Kind, fault bool, reason string) {
	t.Helper()
	v := in.try(t, caller, in.delivery(t, ev))
	if v.Kind != kind || v.Fault != fault || v.Reason != reason || v.Reason != "" && v.Detail == "" {
		t.Errorf("verdict %+v, want %s, reason %q", v, verdictText(kind, fault, 0), reason)
	}
}

func (in *internalTarget) tooLarge(t *testing.T) {
	t.Helper()
	ev := adaptertest.WithPayload(t, adaptertest.SampleOf(t, in.vendor, event.TypeTimelineUpdated), map[string]any{"notes": strings.Repeat("x", 4<<20)})
	in.refused(t, in.caller, ev, contract.KindDead, false, "event_too_large")
}

func (in *internalTarget) full(t *testing.T) {
	t.Helper()
	small := actors.LogCaller{Log: openLog(t, journal.Config{EventBytes: 1 << 18})}
	ev := adaptertest.WithPayload(t, adaptertest.SampleOf(t, in.vendor, event.TypeTimelineUpdated), map[string]any{"notes": strings.Repeat("x", 200<<10)})
	if v := in.try(t, small, in.delivery(t, ev)); v.Kind != contract.KindDelivered {
		t.Fatalf("verdict %+v", v)
	}
	ev.ID = "evt_next"
	in.refused(t, small, ev, contract.KindRetry, true, "log_full")
}

func (in *internalTarget) closed(t *testing.T) {
	t.Helper()
	log := openLog(t, journal.Config{})
	if err := log.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	in.refused(t, actors.LogCaller{Log: log}, adaptertest.SampleOf(t, in.vendor, event.TypeTimelineUpdated), contract.KindRetry, true, "")
}
