package stream_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"

	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// within is the timeout for anything that should happen.
const within = testkit.Timeout

func receive[T any](t *testing.T, from <-chan T) T {
	t.Helper()
	select {
	case v := <-from:
		return v
	case <-time.After(within):
		t.Fatal("timed out waiting for a value on the channel")
		panic("unreachable")
	}
}

// publisherTo returns a publisher whose messages to "quiet" arrive on asked and are not acknowledged.
func publisherTo(t *testing.T) (n *natstest.Server, p *stream.Publisher, asked <-chan *nats.Msg) {
	t.Helper()
	n = natstest.Serve(t)
	asked = natstest.Listen(t, n.Connect(t), "quiet")
	p, err := stream.NewPublisher(n.Connect(t), within, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return n, p, asked
}

func TestPublisher(t *testing.T) {
	t.Parallel()
	n := natstest.Serve(t)
	nc := n.Connect(t)
	asked := natstest.Listen(t, n.Connect(t), "quiet")
	p, err := stream.NewPublisher(nc, within, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	if _, err := p.Put(t.Context(), "nobody", ""); !errors.Is(stream.KindOf(err), stream.ErrUnavailable) {
		t.Errorf("no responders: %v, want ErrUnavailable", err)
	}
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	given := make(chan error, 1)
	go func() { _, err := p.Put(ctx, "quiet", "id"); given <- err }()
	late := receive(t, asked)
	if late.Header.Get("Nats-Msg-Id") != "id" {
		t.Errorf("the message has headers %v", late.Header)
	}
	giveUp()
	if err := receive(t, given); !errors.Is(err, context.Canceled) {
		t.Errorf("no answer: %v, want the context's error", err)
	}

	// A late acknowledgement must not reach any caller, especially not the next one.
	type answer struct {
		at  stream.Ack
		err error
	}
	next := make(chan answer, 1)
	go func() {
		at, err := p.Put(t.Context(), "quiet", "")
		next <- answer{at, err}
	}()
	msg := receive(t, asked)
	for _, reply := range []struct{ to, data string }{
		{late.Reply, `{"stream":"S","seq":1}`},
		{late.Reply + "x!", `{"stream":"S","seq":2}`},
		{msg.Reply, `{"stream":"S","seq":3}`},
	} {
		if err := nc.Publish(reply.to, []byte(reply.data)); err != nil {
			t.Fatal(err)
		}
	}
	if a := receive(t, next); a.err != nil || a.at.Seq != 3 {
		t.Errorf("the next caller got %+v, %v; want 3", a.at, a.err)
	}
	go func() {
		at, err := p.Put(t.Context(), "quiet", "")
		next <- answer{at, err}
	}()
	if err := nc.Publish(receive(t, asked).Reply, []byte("what?")); err != nil {
		t.Fatal(err)
	}
	if a := receive(t, next); a.err == nil || !strings.Contains(a.err.Error(), "what?") {
		t.Errorf("an answer that is none: %+v, %v", a.at, a.err)
	}
}

func TestPublisherIsBounded(t *testing.T) {
	t.Parallel()
	_, p, asked := publisherTo(t)
	for range stream.MaxUnderway {
		if _, err := p.Start(t.Context(), stream.NewMessage("quiet", "", nil)); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := p.Put(ctx, "quiet", ""); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("one too many: %v, want that it waits for its context", err)
	}
	waiting := make(chan error, 1)
	go func() { _, err := p.Put(t.Context(), "quiet", ""); waiting <- err }()
	p.Close()
	if err := receive(t, waiting); !errors.Is(err, stream.ErrClosed) {
		t.Errorf("closed while it waits: %v, want ErrClosed", err)
	}
	for range stream.MaxUnderway {
		receive(t, asked)
	}
	if len(asked) != 0 {
		t.Error("more were sent than there are places")
	}
	if _, err := p.Put(t.Context(), "quiet", ""); !errors.Is(err, stream.ErrClosed) {
		t.Errorf("after it was closed: %v, want ErrClosed", err)
	}
}

func TestPublisherExpiresOverdueCalls(t *testing.T) {
	t.Parallel()
	_, p, asked := publisherTo(t)
	defer p.Close()
	overdue, recent := make(chan error, 1), make(chan error, 1)
	go func() { _, err := p.Put(t.Context(), "quiet", "overdue"); overdue <- err }()
	receive(t, asked)
	between := time.Now()
	go func() { _, err := p.Put(t.Context(), "quiet", "recent"); recent <- err }()
	last := receive(t, asked)
	p.GiveUp(between)
	if err := receive(t, overdue); !errors.Is(err, stream.ErrUnavailable) {
		t.Errorf("overdue: %v, want ErrUnavailable", err)
	}
	if err := last.Respond([]byte(`{"stream":"S","seq":4}`)); err != nil {
		t.Fatal(err)
	}
	if err := receive(t, recent); err != nil {
		t.Errorf("one that is not overdue is given up as well: %v", err)
	}
}

// A leader change fails the stream's calls in flight. Later messages are sent, and other streams are unaffected.
func TestPublisherAfterLeaderChange(t *testing.T) {
	t.Parallel()
	n := natstest.Serve(t)
	nc := n.Connect(t)
	events, records := natstest.Listen(t, nc, "ev.>"), natstest.Listen(t, nc, "rec")
	p, err := stream.NewPublisher(n.Connect(t), within, func(subject string) string { return subject[:2] }, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	sent, behind, other := make(chan error, 1), make(chan error, 1), make(chan error, 1)
	publish := func(subject string, done chan error) { _, err := p.Put(t.Context(), subject, ""); done <- err }
	go publish("rec", other)
	last := receive(t, records)
	go publish("ev.0.a", sent)
	receive(t, events)
	p.Moved("ev")
	if err := receive(t, sent); !errors.Is(err, stream.ErrUnavailable) {
		t.Errorf("what was sent to the leader before: %v, want ErrUnavailable", err)
	}
	go publish("ev.0.a", behind)
	for done, m := range map[chan error]*nats.Msg{behind: receive(t, events), other: last} {
		if err := m.Respond([]byte(`{"stream":"S","seq":4}`)); err != nil {
			t.Fatal(err)
		}
		if err := receive(t, done); err != nil {
			t.Errorf("%s: %v", m.Subject, err)
		}
	}
}

func TestPublisherLosesItsConnection(t *testing.T) {
	t.Parallel()
	n, p, asked := publisherTo(t)
	defer p.Close()
	failed := make(chan error, 1)
	go func() { _, err := p.Put(t.Context(), "quiet", ""); failed <- err }()
	receive(t, asked)
	n.Stop()
	if err := receive(t, failed); !errors.Is(err, stream.ErrUnavailable) || strings.Contains(err.Error(), "no acknowledgement in") {
		t.Errorf("%v, want ErrUnavailable for the lost connection, not for the time that passed", err)
	}
	if _, err := p.Put(t.Context(), "quiet", ""); !errors.Is(stream.KindOf(err), stream.ErrUnavailable) {
		t.Errorf("without a connection: %v, want ErrUnavailable", err)
	}
}

func TestKindsOfErrors(t *testing.T) {
	t.Parallel()
	api := func(code int, errCode jetstream.ErrorCode, text string) error {
		return &jetstream.APIError{Code: code, ErrorCode: errCode, Description: text}
	}
	for _, tc := range []struct{ err, want error }{
		{api(400, 10002, "resource limits exceeded for account"), stream.ErrFull},
		{api(503, 10023, "insufficient resources"), stream.ErrFull},
		{api(500, 10028, "insufficient memory resources available"), stream.ErrFull},
		{api(500, 10047, "insufficient storage resources available"), stream.ErrFull},
		{api(503, 10077, "maximum bytes exceeded"), stream.ErrFull},
		{api(503, 10077, "maximum messages exceeded"), stream.ErrFull},
		{api(503, 10077, "message too large"), stream.ErrTooLarge},
		{api(503, 10077, "store is closed"), stream.ErrUnavailable},
		{api(400, 10054, "message size exceeds maximum allowed"), stream.ErrTooLarge},
		{api(400, 10071, "wrong last sequence: 3"), stream.ErrConflict},
		{api(400, 10164, "wrong last sequence"), stream.ErrConflict},
		{api(404, 10037, "no message found"), stream.ErrNotFound},
		{api(400, 10043, "sequence 2 not found"), stream.ErrNotFound},
		{api(500, 10057, "deleted message"), stream.ErrNotFound},
		{api(500, 10057, "input/output error"), stream.ErrUnavailable},
		{api(503, 10039, "JetStream not enabled for account"), stream.ErrUnavailable},
		{api(400, 10025, "bad request"), nil},
		{api(409, 10158, "duplicate message id is in process"), stream.ErrUnavailable},
		{&net.OpError{Op: "write", Err: errors.New("broken pipe")}, stream.ErrUnavailable},
		{nats.ErrMaxPayload, stream.ErrTooLarge},
		{nats.ErrTimeout, stream.ErrUnavailable},
		{context.DeadlineExceeded, stream.ErrUnavailable},
		{context.Canceled, nil},
		{jetstream.ErrKeyNotFound, stream.ErrNotFound},
		{jetstreamext.ErrNoMessages, stream.ErrNotFound},
		{errors.New("else"), nil},
	} {
		if got := stream.KindOf(tc.err); !errors.Is(got, tc.want) {
			t.Errorf("KindOf(%v) = %v, want %v", tc.err, got, tc.want)
		}
	}
}
