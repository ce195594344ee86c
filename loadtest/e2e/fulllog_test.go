package e2e_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// fill publishes padded events on a channel until one is rejected. It returns the number of accepted events and the
// rejection.
func fill(ctx context.Context, t *testing.T, api *nodeproc.Client, channel, limit, bytes int) (accepted int, refusal *nodeproc.StatusError) {
	t.Helper()
	for n := 1; n <= limit; n++ {
		err := api.Publish(ctx, channelName(channel), paddedEvent(eventID(channel, n), bytes))
		if errors.As(err, &refusal) {
			return n - 1, refusal
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Fatalf("the log accepted %d events without filling up", limit)
	return 0, nil
}

// TestEventLogFull checks that a full event log asks publishers to retry later, still delivers the accepted events,
// and accepts new events once its limit is raised.
func TestEventLogFull(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	node := newTestNode(t, "--clickhouse", "off", "--set", "log.eventBytes=16MiB")
	a := newSink(t, "a")
	node.start(ctx)
	connect(ctx, t, node.api, a)
	accepted, refusal := fill(ctx, t, node.api, 0, 1000, 60_000)
	var problem struct {
		Type, Title, Detail, Code string
		Status                    int
	}
	if err := json.Unmarshal(refusal.Body, &problem); err != nil {
		t.Errorf("the refusal %s: %v", refusal.Body, err)
	}
	seconds, err := strconv.Atoi(refusal.Header.Get("Retry-After"))
	if refusal.Status != http.StatusServiceUnavailable || problem.Status != refusal.Status || problem.Code != "log_full" || problem.Type == "" ||
		problem.Detail == "" || refusal.Header.Get("Content-Type") != "application/problem+json" || err != nil || seconds < 1 {
		t.Errorf("refused with %d, Retry-After %q, %s: %+v", refusal.Status, refusal.Header.Get("Retry-After"), refusal.Header.Get("Content-Type"), problem)
	}
	if err := a.Wait(ctx, accepted); err != nil {
		t.Error(err)
	}
	a.verify(t, []int{accepted})
	if _, again := fill(ctx, t, node.api, 1, 10, 60_000); again.Status != http.StatusServiceUnavailable {
		t.Errorf("delivered events stay for history, so the log should still be full; got status %d", again.Status)
	}

	node.stop(ctx)
	node.addFlags("--set", "log.eventBytes=64MiB")
	node.start(ctx)
	l := newLoad(t, node.api, 2)
	l.begin(ctx, accepted+50, 0) // the events from before the restart are duplicates, and are not delivered again
	l.wait()
	if err := a.Wait(ctx, l.total()); err != nil {
		t.Error(err)
	}
	if repeats := a.verify(t, l.byChannel()); repeats > 0 {
		t.Errorf("%d deliveries were sent twice", repeats)
	}
	if got := int(l.duplicate.Load()); got != accepted {
		t.Errorf("%d events were reported as duplicates, want %d", got, accepted)
	}
	checkNoDeadLetters(ctx, t, node)
	node.stop(ctx)
	t.Logf("%d events filled the log", accepted)
}

// TestMailboxesFull fills the stream of pending deliveries during a vendor outage. The node must keep accepting
// events, and must deliver all of them in order once the vendor recovers.
func TestMailboxesFull(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	// The other streams share what these limits leave of log.maxStore, which gives deliveries 1.5 MiB.
	node := newTestNode(t, append([]string{
		"--clickhouse", "off", "--set", "log.maxStore=36MiB", "--set", "log.eventBytes=16MiB", "--set", "log.recordBytes=16MiB",
	}, fastRetries...)...)
	down, steady := newSink(t, "down"), newSink(t, "steady")
	recovers := down.Faults().Add(vendors.Fault{Status: http.StatusServiceUnavailable})
	node.start(ctx)
	connect(ctx, t, node.api, down, steady)
	l := newLoad(t, node.api, 8)
	l.extra = 4000
	l.begin(ctx, 60, 0)
	l.wait()
	testkit.Eventually(t, "the full log to reject a write", func() (float64, bool) {
		retries := node.metric(ctx, "wedsync_log_write_retries_total")
		return retries, retries > 0
	})
	recovers()
	for _, s := range []*sink{down, steady} {
		if err := s.Wait(ctx, l.total()); err != nil {
			t.Errorf("%s: %v", s.id, err)
		}
		s.verify(t, l.byChannel())
	}
	checkNoDeadLetters(ctx, t, node)
	node.stop(ctx)
}

// TestLongRecordLogFull runs a node without ClickHouse, and sends several times as many deliveries as its record
// stream can store. The node must drop the oldest records and nothing else.
func TestLongRecordLogFull(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	// The other streams share what these limits leave of log.maxStore, which gives records half a MiB.
	node := newTestNode(t, "--clickhouse", "off", "--set", "log.maxStore=85MiB", "--set", "log.eventBytes=64MiB", "--set", "log.workBytes=16MiB")
	a := newSink(t, "a")
	node.start(ctx)
	connect(ctx, t, node.api, a)
	l := newLoad(t, node.api, 16)
	l.begin(ctx, 0, 0)
	defer l.end()
	testkit.EventuallyWithin(t, 3*time.Minute, "the oldest records to be removed", func() (float64, bool) {
		removed := node.metric(ctx, `wedsync_log_removed_total{part="records"}`)
		return removed, removed > 0
	})
	full := l.total()
	if err := l.awaitTotal(ctx, 3*full); err != nil {
		t.Error(err)
	}
	l.end()
	if err := a.Wait(ctx, l.total()); err != nil {
		t.Error(err)
	}
	a.verify(t, l.byChannel())
	node.awaitComponent(ctx, "clickhouse", "degraded")
	t.Logf("%d deliveries filled the record log; %d were sent", full, l.total())
	checkNoDeadLetters(ctx, t, node)
	node.stop(ctx)
}
