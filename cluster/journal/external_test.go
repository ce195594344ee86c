package journal_test

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestExternalMarker(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	cfg := journal.Config{URL: n.url(), Logger: logger(t)}
	j := openWith(t, cfg)
	s := status(t, j)
	if s.Mode != "external" || s.Store != n.url() || s.Epoch == "" || s.DiskFree != 0 {
		t.Errorf("the status is %+v", s)
	}
	closeJournal(t, j)
	if j = openWith(t, cfg); j.Epoch() != s.Epoch {
		t.Errorf("the epoch is %s, was %s", j.Epoch(), s.Epoch)
	}
	cfg.Shards = 4
	var count *logerr.ShardCountError
	if _, err := journal.Open(t.Context(), cfg); !errors.As(err, &count) || count.Stored != 8 || count.Path != n.url() {
		t.Errorf("another shard count: %v, want a *ShardCountError", err)
	}
	cfg.Shards = 8
	js := n.jetStream()
	kv, err := js.KeyValue(t.Context(), "wedsync")
	if err != nil {
		t.Fatal(err)
	}
	for marker, want := range map[string]error{
		`{"format":3}`: logerr.ErrNewer, `x`: logerr.ErrForeign,
		`{"format":1,"mode":"standalone","shards":8,"epoch":"e"}`: logerr.ErrForeign,
	} {
		if _, err := kv.PutString(t.Context(), "marker", marker); err != nil {
			t.Fatal(err)
		}
		if _, err := journal.Open(t.Context(), cfg); !errors.Is(err, want) || !strings.Contains(err.Error(), n.url()) {
			t.Errorf("the marker %s: %v, want %v", marker, err, want)
		}
	}
}

func (n *natsServer) jetStream() jetstream.JetStream {
	n.tb.Helper()
	nc, err := nats.Connect(n.url(), nats.Timeout(testkit.Timeout))
	if err != nil {
		n.tb.Fatal(err)
	}
	n.tb.Cleanup(nc.Close)
	js, err := jetstream.New(nc)
	if err != nil {
		n.tb.Fatal(err)
	}
	return js
}

func TestExternalLogLost(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	cfg := journal.Config{URL: n.url(), Logger: logger(t)}
	j := openWith(t, cfg)
	epoch := j.Epoch()
	closeJournal(t, j)
	if err := n.jetStream().DeleteStream(t.Context(), "EV"); err != nil {
		t.Fatal(err)
	}
	if j = openWith(t, cfg); j.Epoch() == epoch || j.Epoch() == "" {
		t.Errorf("the epoch is %q, was %q", j.Epoch(), epoch)
	}
}

// Another application's stream that uses our subjects is reported, not taken over.
func TestExternalSubjectsTaken(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	if _, err := n.jetStream().CreateStream(t.Context(), jetstream.StreamConfig{Name: "THEIRS", Subjects: []string{"ev.>"}}); err != nil {
		t.Fatal(err)
	}
	var store *logerr.StoreError
	if _, err := journal.Open(t.Context(), journal.Config{URL: n.url(), Logger: logger(t)}); !errors.As(err, &store) || !strings.Contains(err.Error(), "EV") {
		t.Errorf("%v, want a *StoreError that names the stream", err)
	}
}

func TestExternalWithoutJetStream(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	n.stop()
	n.Options.JetStream = false
	n.start()
	if _, err := journal.Open(t.Context(), journal.Config{URL: n.url(), Logger: logger(t)}); !errors.Is(err, journal.ErrUnavailable) {
		t.Errorf("%v, want ErrUnavailable", err)
	}
	url := n.url()
	n.stop()
	if _, err := journal.Open(t.Context(), journal.Config{URL: strings.Replace(url, "://", "://me:secret@", 1)}); !errors.Is(err, journal.ErrUnavailable) || strings.Contains(err.Error(), "secret") {
		t.Errorf("stopped server: %v, want ErrUnavailable without the password", err)
	}
	n.start() // for the cleanup
}

// While the server is down, calls fail with ErrUnavailable. After its restart, everything resumes automatically.
func TestExternalServerRestarts(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	j := openWith(t, journal.Config{URL: n.url(), Logger: logger(t).Level(5), Patience: 100 * time.Millisecond})
	s := mustShard(t, j, j.ShardOf("crm"))
	expectNothing(t, s.nextEntries) // leaves a consumer open, which the restart removes
	heard := make(chan journal.Entry, 100)
	stop, err := j.Live("a:b", func(e journal.Entry) { heard <- e })
	if err != nil {
		t.Fatal(err)
	}
	defer stop()
	scheduled := mustAppend(t, j, newEvent("a:b"))
	if e := receive(t, heard); e.Seq != scheduled.Seq {
		t.Fatalf("the first entry is %d, want %d", e.Seq, scheduled.Seq)
	}
	n.stop()

	waiting := make(chan error, 1)
	go func() {
		ctx, cancel := context.WithTimeout(t.Context(), within)
		defer cancel()
		works, err := s.nextEntries(ctx, 10)
		if err == nil {
			err = works[0].Ack()
		}
		waiting <- err
	}()
	if _, err := j.Append(t.Context(), newEvent("a:b")); !errors.Is(err, journal.ErrUnavailable) {
		t.Errorf("Append: %v, want ErrUnavailable", err)
	}
	if err := j.Work.Enqueue(t.Context(), newDelivery(1, "crm")); !errors.Is(err, journal.ErrUnavailable) {
		t.Errorf("Enqueue: %v, want ErrUnavailable", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if _, err := j.History(ctx, "a:b", 0, 1); !errors.Is(err, journal.ErrUnavailable) {
		t.Errorf("History: %v, want ErrUnavailable", err)
	}
	n.start()
	last := awaitAppend(t, j)
	awaitSuccess(t, "Enqueue", func() error { return j.Work.Enqueue(t.Context(), newDelivery(1, "crm")) })
	if err := receive(t, waiting); err != nil {
		t.Errorf("waiting over the restart: %v", err)
	}
	// Live resumes too. Prev reveals the missed events, and History returns them. The append that failed may
	// have been stored as well.
	testkit.Eventually(t, "a live entry after appending up to this sequence", func() (uint64, bool) {
		if len(heard) > 0 {
			return last.Seq, true
		}
		last = mustAppend(t, j, newEvent("a:b"))
		return last.Seq, false
	})
	e := receive(t, heard)
	var all []journal.Entry
	awaitSuccess(t, "History", func() error { all, err = j.History(t.Context(), "a:b", 0, 1000); return err })
	i := slices.IndexFunc(all, func(h journal.Entry) bool { return h.Seq == e.Seq })
	if i < 1 || all[0].Seq != scheduled.Seq || e.Prev != all[i-1].Seq || e.Seq > last.Seq {
		t.Errorf("after the restart the first entry is %d after %d; want what the history has before it", e.Seq, e.Prev)
	}
}

// Live skips messages that are not broadcast events.
func TestExternalNoiseOnLive(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	j := openWith(t, journal.Config{URL: n.url(), Logger: logger(t).Level(5)})
	heard := make(chan journal.Entry, 10)
	stop, err := j.Live("a:b", func(e journal.Entry) { heard <- e })
	if err != nil {
		t.Fatal(err)
	}
	defer stop()
	nc := n.Connect(t)
	for _, subject := range []string{"cast.a.b", "caster.beat.x", "caster.erased"} {
		for _, data := range []string{"", "text", strings.Repeat("more text", 10)} {
			must(t, nc.Publish(subject, []byte(data)))
		}
	}
	if err := nc.Flush(); err != nil {
		t.Fatal(err)
	}
	at := mustAppend(t, j, newEvent("a:b"))
	if e := receive(t, heard); e.Seq != at.Seq || len(e.Data) < 10 {
		t.Errorf("the first entry is %+v, want %d", e, at.Seq)
	}
}

// Acknowledgements made during an outage are saved once the server is back.
func TestAcknowledgementsOutliveAnOutage(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	j := openWith(t, journal.Config{URL: n.url(), Logger: logger(t).Level(5)})
	for i := range 3 {
		if err := j.Work.Enqueue(t.Context(), newDelivery(uint64(i+1), "crm")); err != nil {
			t.Fatal(err)
		}
	}
	works := deliveries(t, mustShard(t, j, j.ShardOf("crm")), 3)
	n.stop()
	removed := make(chan error, 1)
	go func() { removed <- ackAll(works) }()
	n.start()
	must(t, receive(t, removed))
	testkit.Eventually(t, "an empty work queue", func() (string, bool) {
		s, err := j.Status(t.Context())
		return fmt.Sprintf("%+v, error %v", s.Shards, err), err == nil && s.Shards[j.ShardOf("crm")].DeliveryLag == 0
	})
}

// Open rejects an old server, which would otherwise fail later.
func TestExternalTooOld(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer func() { _ = conn.Close() }()
				fmt.Fprint(conn, `INFO {"server_id":"old","version":"2.10.22","headers":true,"jetstream":true,"max_payload":1048576}`+"\r\n")
				for lines := bufio.NewScanner(conn); lines.Scan(); {
					if lines.Text() == "PING" {
						fmt.Fprint(conn, "PONG\r\n")
					}
				}
			}()
		}
	}()
	_, err = journal.Open(t.Context(), journal.Config{URL: "nats://" + l.Addr().String(), Logger: logger(t)})
	if !errors.Is(err, logerr.ErrForeign) || !strings.Contains(err.Error(), "2.10.22; use 2.12 or newer") {
		t.Errorf("%v", err)
	}
}

func TestExternalWithSmallMessages(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	n.stop()
	n.Options.MaxPayload = 1 << 20
	n.start()
	var said bytes.Buffer
	j := openWith(t, journal.Config{URL: n.url(), Logger: zerolog.New(zerolog.SyncWriter(&said))})
	closeJournal(t, j)
	if !strings.Contains(said.String(), `"max_payload":1048576`) {
		t.Errorf("it said %s", &said)
	}
}
