package analytics_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	mathrand "math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// kills is how often each test kills.
const kills = 5

// madeUpLog is a generated log with one or two records at each of Size sequence numbers. It returns only Few at
// a time, so recording takes many batches. Every process generates the same records.
type madeUpLog struct {
	Name string    `json:"name"`
	Base time.Time `json:"base"`
	Size int       `json:"size"`
	Few  int       `json:"few"`
	DSN  string    `json:"dsn"`
}

var _ analytics.Source = madeUpLog{}

func (l madeUpLog) season() season {
	s := newSeason()
	s.base, s.days = l.Base, 3
	return s
}

func (l madeUpLog) Epoch() string { return l.Name }

func (l madeUpLog) Records(ctx context.Context, after uint64, limit int, wait time.Duration) ([]event.RecordEntry, error) {
	var entries []event.RecordEntry
	for seq := after + 1; seq <= uint64(l.Size) && len(entries) < min(limit, l.Few); seq++ {
		for i, r := range l.at(int(seq)) {
			data, err := json.Marshal(r)
			if err != nil {
				return nil, err
			}
			entries = append(entries, event.RecordEntry{Seq: seq, Data: data})
			if i > 0 {
				entries[len(entries)-1] = event.RecordEntry{Seq: seq, Record: r}
			}
		}
	}
	if len(entries) > 0 {
		return entries, nil
	}
	select {
	case <-time.After(wait):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return nil, nil
}

func (l madeUpLog) RecordBounds(context.Context) (first, last uint64, err error) {
	return 1, uint64(l.Size), nil
}

func (l madeUpLog) SettleRecords(context.Context) error { return nil }

func (l madeUpLog) PurgeRecords(context.Context, uint64) error { return nil }

func (l madeUpLog) wanted() analytics.Counts {
	var all []*event.Record
	for seq := range l.Size {
		all = append(all, l.at(seq+1)...)
	}
	return wanted(all)
}

// at returns the records at a place.
func (l madeUpLog) at(seq int) []*event.Record { return l.season().records(2*seq, 1+seq%2) }

// killConfig makes small batches with no pause between them, so that a kill nearly always interrupts an insert.
func killConfig() analytics.RecorderConfig {
	return analytics.RecorderConfig{BatchRecords: 40, BatchWait: time.Microsecond}
}

// The engine is killed with -9 at random moments while records go into it.
func TestCrashOfClickHouse(t *testing.T) {
	t.Parallel()
	server := ownEngine(t)
	store := openStore(t, server.DSN())
	log := madeUpLog{Name: name(), Base: newSeason().base, Size: 5000, Few: 40}
	r := run(t, store, log, killConfig())
	for n := range kills {
		target := r.Status().Position + mathrand.N(uint64(3*log.Few)) + 1
		r.reaches(t, min(target, uint64(log.Size)), time.Minute)
		soon()
		if err := syscall.Kill(server.PID(), syscall.SIGKILL); err != nil {
			t.Fatal(err)
		}
		testkit.EventuallyEqual(t, "the engine's restart count", n+1, server.Restarts)
	}
	t.Logf("%d kills up to record %d of %d", kills, r.Status().Position, log.Size)
	finish(t, server.DSN(), log, r.stop)
}

// A node that is killed with its engine during a migration leaves the schema lock behind.
func TestCrashReleasesSchemaLock(t *testing.T) {
	t.Parallel()
	server := ownEngine(t)
	execute(t, connect(t, server.DSN()), "CREATE TABLE schema_lock (x UInt8) ENGINE = Memory")
	if err := syscall.Kill(server.PID(), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	testkit.EventuallyEqual(t, "the engine's restart count", 1, server.Restarts)
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	store := openStore(t, server.DSN())
	store.StaleAfter(time.Hour) // Only the restart can release the lock.
	if err := store.Migrate(ctx); err != nil {
		t.Error(err)
	}
}

// soon waits for a random time, so that the next fault hits a random stage of a batch.
func soon() { <-time.After(mathrand.N(30 * time.Millisecond)) }

// finish stops the current recorder, records the rest of the log in large batches, and checks the tables.
func finish(t *testing.T, dsn string, log madeUpLog, stop func()) {
	t.Helper()
	stop()
	log.Few = log.Size
	r := run(t, openStore(t, dsn), log, analytics.RecorderConfig{BatchWait: time.Microsecond})
	r.reaches(t, uint64(log.Size), 2*time.Minute)
	conn := connect(t, dsn)
	exactly(t, conn, log.wanted())
	agree(t, conn)
}

// recorderEnv turns the test binary into a recorder. Its value is a madeUpLog as JSON.
const recorderEnv = "WEDSYNC_TEST_RECORDER"

// maybeRecord must be called at the start of TestMain. The recorder process prints its position after each
// batch, until it has recorded the whole log or is killed.
func maybeRecord() {
	text := os.Getenv(recorderEnv)
	if text == "" {
		return
	}
	err := func() error {
		var log madeUpLog
		if err := json.Unmarshal([]byte(text), &log); err != nil {
			return err
		}
		store, err := analytics.Open(log.DSN, "")
		if err != nil {
			return err
		}
		r := analytics.NewRecorder(store, log, killConfig())
		ctx, cancel := context.WithCancel(context.Background())
		go func() {
			defer cancel()
			for said := uint64(0); said < uint64(log.Size); <-time.After(time.Millisecond) {
				if p := r.Status().Position; p > said {
					said = p
					fmt.Println(p)
				}
			}
		}()
		return r.Run(ctx)
	}()
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	os.Exit(0)
}

// The recorder's process is killed with SIGKILL at random moments, and the next one resumes.
func TestCrashOfRecorder(t *testing.T) {
	t.Parallel()
	log := madeUpLog{Name: name(), Base: newSeason().base, Size: 5000, Few: 40, DSN: engine.MigratedDSN(t)}
	text, err := json.Marshal(log)
	if err != nil {
		t.Fatal(err)
	}
	begin := func() (*exec.Cmd, *bufio.Scanner) {
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), recorderEnv+"="+string(text))
		cmd.Stderr = os.Stderr
		out, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		return cmd, bufio.NewScanner(out)
	}
	position := 0
	for n := range kills {
		cmd, out := begin()
		if !out.Scan() { // it has recorded something
			t.Fatalf("recorder %d ended by itself: %v", n, cmd.Wait())
		}
		if p, err := strconv.Atoi(strings.TrimSpace(out.Text())); err != nil || p < position {
			t.Fatalf("recorder %d begins at %q, after %d", n, out.Text(), position)
		} else {
			position = p
		}
		soon()
		if err := cmd.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		_ = cmd.Wait()
	}
	t.Logf("%d kills up to record %d of %d", kills, position, log.Size)
	finish(t, log.DSN, log, func() {})
}
