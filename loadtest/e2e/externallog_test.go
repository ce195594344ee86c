package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// The names of the log's streams.
const (
	eventStream  = "EV"
	workStream   = "DL"
	recordStream = "REC"
	routedStream = "KV_routed"
)

// externalLog is a NATS server that belongs to one test, which can therefore inspect and change a node's log.
type externalLog struct {
	t    *testing.T
	url  string
	conn *nats.Conn
	js   jetstream.JetStream
}

func newExternalLog(t *testing.T) *externalLog {
	t.Helper()
	testkit.Integration(t)
	server := natstest.Serve(t)
	l := &externalLog{t: t, url: server.URL(), conn: server.Connect(t)}
	var err error
	if l.js, err = jetstream.New(l.conn); err != nil {
		t.Fatal(err)
	}
	return l
}

// newNode prepares a node that uses this log. The log has one shard, so all channels and integrations share it.
func (l *externalLog) newNode(flags ...string) *testNode {
	l.t.Helper()
	return newTestNode(l.t, append([]string{"--clickhouse", "off", "--set", "log.url=" + l.url, "--set", "log.shards=1"}, flags...)...)
}

// stream returns a stream, whose CachedInfo is current.
func (l *externalLog) stream(ctx context.Context, name string) jetstream.Stream {
	l.t.Helper()
	s, err := l.js.Stream(ctx, name)
	if err != nil {
		l.t.Fatal(err)
	}
	return s
}

// lastSeq returns the sequence of the last write to a stream.
func (l *externalLog) lastSeq(ctx context.Context, name string) uint64 {
	l.t.Helper()
	return l.stream(ctx, name).CachedInfo().State.LastSeq
}

// awaitStored waits until the work queue has at least count entries whose subjects start with one of the prefixes.
func (l *externalLog) awaitStored(ctx context.Context, count uint64, prefixes ...string) {
	l.t.Helper()
	work := l.stream(ctx, workStream)
	testkit.Eventually(l.t, fmt.Sprintf("%d entries under %q", count, prefixes), func() (any, bool) {
		info, err := work.Info(ctx, jetstream.WithSubjectFilter(">"))
		if err != nil {
			return err, false
		}
		var found uint64
		for subject, n := range info.State.Subjects {
			for _, prefix := range prefixes {
				if strings.HasPrefix(subject, prefix) {
					found += n
				}
			}
		}
		return info.State.Subjects, found >= count
	})
}

// publishNumber publishes a channel's numbered event.
func (s *testNode) publishNumber(ctx context.Context, channel, number int) {
	s.t.Helper()
	err := testkit.Eventually(s.t, "a response to "+eventID(channel, number), func() (error, bool) {
		_, err := s.Publish(ctx, channelName(channel), paddedEvent(eventID(channel, number), 0))
		return err, err == nil || !isTemporary(err)
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

// control sends a command, such as "pause", to an integration.
func (s *testNode) control(ctx context.Context, integration, command string, body any) {
	s.t.Helper()
	if err := s.API.Call(ctx, http.MethodPost, "/api/integrations/"+integration+"/"+command, body, nil); err != nil {
		s.t.Fatal(err)
	}
}

// deliveryStatus is the API's report on one delivery.
type deliveryStatus struct {
	Integration, Outcome, Reason string
	NextAttempt                  time.Time
}

func (d deliveryStatus) finished() bool { return d.Outcome != "waiting" }

// postponed reports whether the next attempt is further away than any test lasts.
func (d deliveryStatus) postponed() bool {
	return !d.finished() && time.Until(d.NextAttempt) > 30*time.Minute
}

func (d deliveryStatus) finishedOrPostponed() bool { return d.finished() || d.postponed() }

// awaitDelivery waits until the status of an event's delivery to a sink satisfies ok, and returns that status.
func (s *testNode) awaitDelivery(ctx context.Context, to *sink, channel, number int, ok func(deliveryStatus) bool) (status deliveryStatus) {
	s.t.Helper()
	id := eventID(channel, number)
	testkit.Eventually(s.t, fmt.Sprintf("the delivery of %s to %s to reach the expected status", id, to.id), func() (string, bool) {
		var progress struct{ Deliveries []deliveryStatus }
		err := s.API.Call(ctx, http.MethodGet, "/api/events/"+id+"?channel="+channelName(channel), nil, &progress)
		for _, status = range progress.Deliveries {
			if status.Integration == to.id && ok(status) {
				return "", true
			}
		}
		return fmt.Sprintf("%+v, %v", progress, err), false
	})
	return status
}

// deliver publishes an event and waits until its delivery to a sink has been recorded.
func (s *testNode) deliver(ctx context.Context, to *sink, channel, number int) {
	s.t.Helper()
	s.publishNumber(ctx, channel, number)
	if status := s.awaitDelivery(ctx, to, channel, number, deliveryStatus.finished); status.Outcome != "delivered" {
		s.t.Fatalf("%s was not delivered to %s: %+v", eventID(channel, number), to.id, status)
	}
}
