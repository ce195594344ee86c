package actors_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// The deliveries for a vendor that is down can fill the log, so that they cannot even be parked. The log drains
// automatically when the vendor recovers.
func TestFullWorkQueueDrains(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	n, s := startSmall(t, 100_000, withoutShares, func(c *actors.Config) { c.Buffer = 4 }), newSink(t)
	n.connect("studio", s)
	s.answers(always(http.StatusServiceUnavailable))
	const lanes, each = 20, 20
	for i := range lanes {
		n.publish("studio", fmt.Sprint("l", i), 0, each)
	}
	n.full("DL")
	s.answers(always(http.StatusOK))
	for sent := each; sent < lanes*each; sent += each { // with so small a Hold, a busy machine can need minutes for all
		s.wait(t, sent)
	}
	inOrder(t, s.wait(t, lanes*each))
	if found := n.results(lanes * each); len(found) != lanes*each {
		t.Errorf("%d results, want %d", len(found), lanes*each)
	}
}

// full waits until a stream has room for less than one more delivery.
func (n *node) full(stream string) {
	n.t.Helper()
	n.awaitStream(stream, "to be full", func(s layout.StreamStatus) bool { return s.MaxBytes-s.Bytes < 1000 })
}

// A log that is full of held deliveries drains when they are due.
func TestLogFullOfHeldDeliveriesDrains(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	clock := &wall{}
	clock.set(t, "2027-06-13T06:59:58+02:00")
	n := startAs(t, node{wall: clock, workBytes: 100_000}, withoutShares)
	s := newSink(t)
	n.connect("studio", s)
	if _, err := n.registry.PutMapping(t.Context(), event.Mapping{
		ID: "crm", Pattern: "supplier:dashboard:{supplierId}:**", Targets: []event.Target{{Category: event.PhotographyCRM, QuietHours: night}},
	}); err != nil {
		t.Fatal(err)
	}
	s.answers(always(http.StatusOK))
	const lanes, each = 10, 40
	for i := range lanes {
		n.publish("studio", fmt.Sprint("l", i), 0, each)
	}
	n.awaitStream("DL", "to be nearly full", func(s layout.StreamStatus) bool { return s.Bytes > s.MaxBytes/8*7 })
	clock.set(t, "2027-06-13T07:00:01+02:00")
	clock.run() // parking is retried after a delay, so the clock must run
	inOrder(t, s.wait(t, lanes*each))
}

// If dead letters cannot be stored, the health report blames the log and not the vendor.
func TestHealthNamesAFullLog(t *testing.T) {
	t.Parallel()
	n, s := startAs(t, node{deadBytes: 20_000, now: time.Now}, withoutShares), newSink(t)
	n.connect("studio", s)
	s.answers(always(http.StatusUnprocessableEntity))
	n.publish("studio", "a", 0, 100)
	h := n.health("studio", func(h event.Health) bool { return strings.HasPrefix(h.Reason, "the log cannot store") })
	if h.State != event.Degraded || h.Queued == 0 || h.WaitingSince.IsZero() {
		t.Errorf("%+v", h)
	}
	// Once there is room again, all deliveries finish.
	s.answers(always(http.StatusOK))
	letters, err := n.journal.DeadLetters(t.Context(), journal.DeadQuery{Limit: 100})
	if err != nil || len(letters) == 0 {
		t.Fatalf("%d dead letters, %v", len(letters), err)
	}
	for _, l := range letters {
		if err := n.journal.RemoveDeadLetter(t.Context(), l.Seq); err != nil {
			t.Fatal(err)
		}
	}
	n.emptied()
}

// Without ClickHouse, nothing consumes the records. Deliveries must continue after the record stream is full.
func TestFullRecordStreamDoesNotBlockDeliveries(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	n, s := startAs(t, node{records: 256 << 10, now: time.Now}), newSink(t)
	n.connect("studio", s)
	const lanes = 50
	made := 0
	round := func() (first uint64) {
		t.Helper()
		for lane := range lanes {
			n.publish("studio", fmt.Sprint("l", lane), made/lanes, 1)
		}
		made += lanes
		s.wait(t, made)
		status, err := n.journal.Status(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return status.Streams[slices.IndexFunc(status.Streams, func(s layout.StreamStatus) bool { return s.Name == "REC" })].FirstSeq
	}
	for round() <= 1 { // until the oldest record is evicted
	}
	for fills := made; made < 3*fills; {
		round()
	}
	inOrder(t, s.wait(t, made))
}

// An erasure succeeds even if the log has no room for the event that announces it.
func TestErasureSucceedsWhenTheEventLogIsFull(t *testing.T) {
	t.Parallel()
	n := startAs(t, node{eventBytes: 100}) // too small for any event
	n.connect("backend", newSink(t))
	_, err := n.registry.PutMapping(t.Context(), event.Mapping{ID: "erased", Pattern: event.ErasedChannel, Targets: []event.Target{{Integration: "backend"}}})
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; err == nil; i++ {
		_, err = n.journal.Append(t.Context(), &event.Event{
			V: event.Version, ID: fmt.Sprint(i), Channel: "a:b", Type: "a.b", Payload: []byte(`{}`), AcceptedAt: time.Now(),
		})
	}
	if !errors.Is(err, journal.ErrFull) {
		t.Fatalf("filling the log: %v", err)
	}
	if _, left, err := n.Erase(t.Context(), erasure.Erase{Wedding: "couple-1"}); err != nil || left.Sum() != 0 {
		t.Errorf("Erase left %+v: %v", left, err)
	}
}
