package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/outbox"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// forgetfulLog is a log that detects no duplicates, like a real one after ten minutes.
type forgetfulLog struct {
	mu      sync.Mutex
	entries []journal.Entry
	// fault decides whether an event is stored, and which error its sender gets. It may be nil.
	fault func(ev *event.Event) (stored bool, err error)
}

func (l *forgetfulLog) Append(_ context.Context, ev *event.Event) (journal.Appended, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	stored, err := true, error(nil)
	if l.fault != nil {
		stored, err = l.fault(ev)
	}
	if data, _ := json.Marshal(ev); stored {
		l.entries = append(l.entries, journal.Entry{Seq: uint64(len(l.entries) + 1), Channel: ev.Channel, Data: data})
	}
	return journal.Appended{Seq: uint64(len(l.entries))}, err
}

func (l *forgetfulLog) AppendAll(ctx context.Context, events []*event.Event) ([]journal.Appended, error) {
	return appendEach(ctx, l, events)
}

// appendEach implements AppendAll with a fake log's Append.
func appendEach(ctx context.Context, log ingest.Appender, events []*event.Event) (stored []journal.Appended, err error) {
	for _, ev := range events {
		at, err := log.Append(ctx, ev)
		if err != nil {
			return stored, err
		}
		stored = append(stored, at)
	}
	return stored, nil
}

func (l *forgetfulLog) Bounds(context.Context) (first, last uint64, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return 1, uint64(len(l.entries)), nil
}

func (l *forgetfulLog) History(_ context.Context, channel string, after uint64, limit int) (found []journal.Entry, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.entries {
		if e.Channel == channel && e.Seq > after && len(found) < limit {
			found = append(found, e)
		}
	}
	return found, nil
}

func (l *forgetfulLog) numbers(channel string) (numbers []int) {
	entries, _ := l.History(context.Background(), channel, 0, 1<<30)
	for _, e := range entries {
		var ev struct{ Payload struct{ N int } }
		_ = json.Unmarshal(e.Data, &ev)
		numbers = append(numbers, ev.Payload.N)
	}
	return numbers
}

// readUntil runs a new reader until it is healthy and has drained the outbox or, if it should fail, until it reports trouble.
func (l *forgetfulLog) readUntil(t *testing.T, db *postgres, fails bool) {
	t.Helper()
	in, err := ingest.New(ingest.Config{Log: l})
	if err != nil {
		t.Fatal(err)
	}
	database, err := outbox.ParseDSN(db.nodeDSN())
	if err != nil {
		t.Fatal(err)
	}
	r := outbox.New(outbox.Config{Database: database, Log: l, Ingest: in})
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() { r.Run(ctx) })
	if fails {
		testkit.Eventually(t, "the reader to fail", func() (string, bool) { return "", r.Trouble(ctx) != "" })
	} else {
		db.waitDrained()
	}
}

func TestOutboxNeedsNoDeduplication(t *testing.T) {
	t.Parallel()
	db := startOutbox(t)
	const fails, drains = true, false
	want := func(l *forgetfulLog, channel, numbers string) {
		t.Helper()
		if got := fmt.Sprint(l.numbers(channel)); got != numbers {
			t.Errorf("%s has %s, want %s", channel, got, numbers)
		}
	}

	// Each of the six appends fails once, before or after the event is stored.
	for i := range 12 {
		for n := range 3 {
			db.exec(insertEvent, numberedEvent(n, "a:1", "b:1"))
		}
		appends := 0
		l := &forgetfulLog{fault: func(*event.Event) (bool, error) {
			if appends++; appends == i/2+1 {
				return i%2 == 1, journal.ErrUnavailable
			}
			return true, nil
		}}
		l.readUntil(t, db, drains)
		want(l, "a:1", "[0 1 2]")
		want(l, "b:1", "[0 1 2]")
	}

	// The node stops before it deletes a row. The row's position is from a longer log, and its event is not on the first page.
	l := &forgetfulLog{}
	db.exec(`INSERT INTO wedsync.outbox (event, log_position) VALUES ($1::text::jsonb, 5000)`, numberedEvent(7, "a:1"))
	db.exec(`REVOKE DELETE ON wedsync.outbox FROM wedsync`)
	l.fault = func(*event.Event) (bool, error) {
		for l.fault = nil; len(l.entries) < 600; {
			l.entries = append(l.entries, journal.Entry{Seq: uint64(len(l.entries) + 1), Channel: "a:1", Data: []byte(`{"id":"other"}`)})
		}
		return true, nil
	}
	l.readUntil(t, db, fails)
	db.exec(`GRANT DELETE ON wedsync.outbox TO wedsync`)
	l.readUntil(t, db, drains)
	if got := l.numbers("a:1"); len(got) != 601 || got[600] != 7 {
		t.Errorf("the row was published %d times", len(got)-600)
	}

	// A row that commits late does not pass one that is on only some of its channels.
	slow, err := db.connect().Begin(t.Context())
	if err == nil {
		_, err = slow.Exec(t.Context(), insertEvent, numberedEvent(2, "a:1", "b:1"))
	}
	db.exec(insertEvent, numberedEvent(1, "a:1", "b:1"))
	l = &forgetfulLog{fault: func(ev *event.Event) (bool, error) {
		if ev.Channel == "b:1" {
			return false, journal.ErrFull
		}
		return true, nil
	}}
	l.readUntil(t, db, fails)
	if err := errors.Join(err, slow.Commit(t.Context())); err != nil {
		t.Fatal(err)
	}
	l.fault = nil
	l.readUntil(t, db, drains)
	want(l, "a:1", "[1 2]")
	want(l, "b:1", "[1 2]")

	// After an unexpected error, a row is set aside only if later rows have passed it.
	db.exec(insertEvent, numberedEvent(1, "a:1"))
	l = &forgetfulLog{fault: func(ev *event.Event) (bool, error) {
		if string(ev.Payload) == `{"n":1}` {
			return false, errors.New("unexpected")
		}
		return true, nil
	}}
	l.readUntil(t, db, fails)
	db.exec(insertEvent, numberedEvent(2, "a:1"))
	l.readUntil(t, db, drains)
	want(l, "a:1", "[2]")
	if got := db.value(`SELECT error FROM wedsync.outbox`); !strings.Contains(got, "could not be appended") {
		t.Errorf("the row has the error %q", got)
	}
}

// counters is a product that increments counters concurrently, and reports each new value on two channels.
type counters struct {
	t       *testing.T
	db      *postgres
	commits atomic.Int64
	stop    func()
}

const counterCount = 5

func startCounters(t *testing.T, db *postgres) *counters {
	t.Helper()
	db.exec(`CREATE TABLE counters AS SELECT id, 0 AS n FROM generate_series(1, ` + fmt.Sprint(counterCount) + `) id`)
	ctx, cancel := context.WithCancel(t.Context())
	var writers sync.WaitGroup
	c := &counters{t: t, db: db, stop: func() { cancel(); writers.Wait() }}
	t.Cleanup(c.stop)
	for range 4 {
		writers.Go(func() {
			for nodeproc.Sleep(ctx, 20*time.Millisecond) == nil {
				c.write(ctx)
			}
		})
	}
	return c
}

// write commits until its connection fails. Each transaction waits a random time, so they commit out of order.
func (c *counters) write(ctx context.Context) {
	whole := context.WithoutCancel(ctx) // an interrupted statement could commit after the test has read the counters
	conn, err := pgx.Connect(whole, c.db.DSN("postgres", pgtest.ServerPort))
	if err != nil {
		return
	}
	defer conn.Close(whole)
	for ctx.Err() == nil {
		if _, err := conn.Exec(whole, fmt.Sprintf(`
			WITH changed AS (UPDATE counters SET n = n + 4 WHERE id = (SELECT 1 + floor(random() * %d)) RETURNING id, n)
			INSERT INTO wedsync.outbox (event)
			SELECT jsonb_build_object('channels', ARRAY['a:' || id, 'b:' || id], 'type', 'note.added', 'payload', jsonb_build_object('n', i))
			FROM changed, generate_series(n - 3, n) i ORDER BY i;
			SELECT pg_sleep(random() * 0.06)`, counterCount)); err != nil {
			return
		}
		c.commits.Add(1)
	}
}

// waitPublishing waits until new rows are committed, the older ones are published, and a node is in the middle of a batch.
func (c *counters) waitPublishing() {
	c.t.Helper()
	commits := c.commits.Load()
	testkit.Eventually(c.t, "more commits", func() (int64, bool) { return c.commits.Load(), c.commits.Load() > commits+10 })
	newest := c.db.value(`SELECT last_value FROM wedsync.outbox_seq_seq`)
	testkit.EventuallyEqual(c.t, "the backlog to be published", "0", func() string {
		return c.db.value(`SELECT count(*) FROM wedsync.outbox WHERE seq <= ` + newest)
	})
	ctx, cancel := context.WithTimeout(c.t.Context(), testkit.Timeout)
	defer cancel()
	conn := c.db.connect()
	for claimed := false; !claimed; { // a batch is too short for a pause between queries
		if err := conn.QueryRow(ctx, `SELECT EXISTS (SELECT FROM wedsync.outbox WHERE log_position IS NOT NULL)`).Scan(&claimed); err != nil {
			c.t.Fatalf("waiting for a batch: %v", err)
		}
	}
}

// check stops the product, and verifies that each channel has every value of its counter once and in order.
func (c *counters) check(n *testnode.Node) {
	c.t.Helper()
	c.stop()
	c.db.waitDrained()
	for id := 1; id <= counterCount; id++ {
		last := c.db.value(fmt.Sprint("SELECT n FROM counters WHERE id = ", id))
		for _, channel := range []string{fmt.Sprint("a:", id), fmt.Sprint("b:", id)} {
			numbers := numbersOn(c.t, n, channel)
			for i, number := range numbers {
				if number != i+1 {
					c.t.Fatalf("event %d of %s has the number %d", i+1, channel, number)
				}
			}
			if fmt.Sprint(len(numbers)) != last {
				c.t.Errorf("%s has %d events, want %s", channel, len(numbers), last)
			}
		}
	}
	c.t.Logf("%d transactions", c.commits.Load())
}

// serveOutboxNode runs a node that reads the outbox in a child process.
func serveOutboxNode(t *testing.T, c node.Config, db *postgres) *childNode {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	flags := []string{"--name", c.Node.Name, "--clickhouse", node.ClickHouseOff, "--log-level", "error"}
	if c.Cluster.Enabled() {
		flags = append(flags, "--bind", c.Cluster.Bind, "--join", strings.Join(c.Cluster.Join, ","), "--cluster-key", c.Cluster.Key.Reveal())
	}
	n, err := nodeproc.Start(nodeproc.Config{
		Binary: self, Dir: c.Data, Flags: flags, Stderr: t.Output(),
		Env: []string{asCommand + "=1", "GOCOVERDIR=" + t.TempDir(), "WEDSYNC_OUTBOX_DSN=" + db.nodeDSN()},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Kill)
	return &childNode{t, c, n}
}

func TestCrashOfEitherSideOfTheOutbox(t *testing.T) {
	t.Parallel()
	db, cfg := startOutbox(t), testConfig(t, postgresTime, defaultShards)
	product, child := startCounters(t, db), serveOutboxNode(t, cfg, db)
	for range 3 {
		product.waitPublishing()
		child.Kill()
		child = serveOutboxNode(t, cfg, db)

		product.waitPublishing()
		db.CrashServer()
		db.startServer()

		product.waitPublishing()
		db.KillPooler()
		db.startPooler()
	}
	product.waitPublishing()
	child.Kill()
	cfg.Outbox.DSN = node.Credential(db.nodeDSN())
	product.check(startNode(t, cfg))
}

func TestClusterPublishesTheOutboxOnce(t *testing.T) {
	t.Parallel()
	db, configs := startOutbox(t), cores(t)
	children := []*childNode{serveOutboxNode(t, configs[1], db), serveOutboxNode(t, configs[2], db)}
	observer := startAll(t, configs[0])[0] // it does not have the setting
	product := startCounters(t, db)
	reader := func() int {
		t.Helper()
		return testkit.Eventually(t, "exactly one reader", func() (int, bool) {
			reads := make([]bool, len(children))
			for i, child := range children {
				child.ready()
				_, metrics := get(t, child.URL()+"/metrics")
				reads[i] = !strings.Contains(metrics, "\nwedsync_outbox_lag_seconds 0\n")
			}
			return slices.Index(reads, true), reads[0] != reads[1]
		})
	}

	i := reader()
	product.waitPublishing()
	children[i].Kill()
	product.waitPublishing()
	children[i] = serveOutboxNode(t, children[i].cfg, db)

	i = reader()
	product.waitPublishing()
	if err := syscall.Kill(children[i].PID(), syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	product.waitPublishing()
	if err := syscall.Kill(children[i].PID(), syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	reader()
	product.waitPublishing()
	product.check(observer)

	db.exec(insertEvent, `{}`)
	waitOutboxIncident(t, observer, "1 set aside")
}
