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

// TestEventLogMakesRoom checks that a log of delivered events accepts more than it can store, and still recognizes
// the removed events after a restart.
func TestEventLogMakesRoom(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	node := newTestNode(t, "--clickhouse", "off", "--set", "log.eventBytes=16MiB")
	a := newSink(t, "a")
	node.start(ctx)
	connect(ctx, t, node.API, a)
	const total, padding = 320, 60_000
	for n := 1; n <= total; n++ {
		if err := node.API.Publish(ctx, channelName(0), paddedEvent(eventID(0, n), padding)); err != nil {
			t.Fatalf("event %d: %v", n, err)
		}
		if err := a.Wait(ctx, n); err != nil {
			t.Fatal(err)
		}
	}
	testkit.EventuallyEqual(t, "the retention to be reported as shortened", 1, func() float64 { return node.metric(ctx, "wedsync_log_retention_shortened") })

	node.stop(ctx)
	node.start(ctx)
	l := newLoad(t, 1, node)
	l.padding = padding // only the same payload is a duplicate
	l.publish(ctx, total+1)
	if err := a.Wait(ctx, total+1); err != nil {
		t.Error(err)
	}
	if repeats, duplicates := a.verify(t, []int{total + 1}), int(l.duplicates.Load()); repeats > 0 || duplicates != total {
		t.Errorf("%d deliveries were sent twice, and %d events were reported as duplicates; want 0 and %d", repeats, duplicates, total)
	}
	checkNoDeadLetters(ctx, t, node)
	node.stop(ctx)
}

// TestEventLogFull fills the log with events that cannot be routed, because a vendor is down and the stream of pending
// deliveries is full. The node must ask publishers to retry later, deliver the accepted events when the vendor
// recovers, and then accept new ones.
func TestEventLogFull(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	node := newTestNode(t, append([]string{
		"--clickhouse", "off", "--set", "log.maxStore=36MiB", "--set", "log.eventBytes=16MiB", "--set", "log.recordBytes=16MiB",
	}, fastRetries...)...)
	a := newSink(t, "a")
	recovers := a.Faults().Add(vendors.Fault{Status: http.StatusServiceUnavailable})
	node.start(ctx)
	connect(ctx, t, node.API, a)
	accepted, refusal := fill(ctx, t, node.API, 0, 1000, 60_000)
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
	recovers()
	if err := a.Wait(ctx, accepted); err != nil {
		t.Error(err)
	}
	testkit.Eventually(t, "the log to accept the rejected event", func() (any, bool) {
		err := node.API.Publish(ctx, channelName(0), paddedEvent(eventID(0, accepted+1), 60_000))
		return err, err == nil
	})
	if err := a.Wait(ctx, accepted+1); err != nil {
		t.Error(err)
	}
	a.verify(t, []int{accepted + 1})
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
	connect(ctx, t, node.API, down, steady)
	l := newLoad(t, 8, node)
	l.padding = 4000
	l.publish(ctx, 60)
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
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	// The other streams share what these limits leave of log.maxStore, which gives records half a MiB.
	node := newTestNode(t, "--clickhouse", "off", "--set", "log.maxStore=85MiB", "--set", "log.eventBytes=64MiB", "--set", "log.workBytes=16MiB")
	a := newSink(t, "a")
	node.start(ctx)
	connect(ctx, t, node.API, a)
	l := newLoad(t, 16, node)
	l.awaited = a // so that the events so far are a measure of the records
	l.begin(ctx, 0)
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
