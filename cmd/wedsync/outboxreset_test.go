package main

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/outbox"
	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// haltingLog calls halt before each call of one of its methods.
type haltingLog struct {
	forgetfulLog
	method string
	halt   func()
}

func (l *haltingLog) Bounds(ctx context.Context) (first, last uint64, err error) {
	if l.method == "Bounds" {
		l.halt()
	}
	return l.forgetfulLog.Bounds(ctx)
}

func (l *haltingLog) Append(ctx context.Context, ev *event.Event) (journal.Appended, error) {
	if l.method == "Append" {
		l.halt()
	}
	return l.forgetfulLog.Append(ctx, ev)
}

func (l *haltingLog) AppendAll(ctx context.Context, events []*event.Event) ([]journal.Appended, error) {
	return appendEach(ctx, l, events)
}

// readAround drains the outbox, and calls interrupt while the reader is halted.
func (l *haltingLog) readAround(t *testing.T, db *postgres, interrupt func()) {
	t.Helper()
	in, err := ingest.New(ingest.Config{Log: l})
	if err != nil {
		t.Fatal(err)
	}
	database, err := outbox.ParseDSN(db.DSN("wedsync", pgtest.ServerPort))
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	pause, resume := context.WithCancel(ctx)
	defer resume()
	var halted atomic.Bool
	l.halt = func() {
		halted.Store(true)
		<-pause.Done()
	}
	running.Go(func() { outbox.New(outbox.Config{Database: database, Log: l, Ingest: in}).Run(ctx) })
	testkit.EventuallyEqual(t, "the reader to halt", true, halted.Load)
	interrupt()
	resume()
	db.waitDrained()
}

func TestOutboxPublishesRowsThatReuseNumbers(t *testing.T) {
	t.Parallel()
	db := startOutbox(t)
	data, older := filepath.Join(db.Dir, "data"), filepath.Join(db.Dir, "older")
	db.CrashServer()
	db.run(exec.Command("cp", "-Rp", data, older))
	db.startServer()
	reset := func() { db.exec(`TRUNCATE wedsync.outbox RESTART IDENTITY`) }
	failOver := func() {
		db.CrashServer()
		db.run(exec.Command("rm", "-r", data))
		db.run(exec.Command("mv", older, data))
		db.startServer()
	}
	for _, c := range []struct {
		name, method string
		replace      func()
		want         string
	}{
		{"a reset before the claim", "Bounds", reset, "[10 11 12 13]"},
		{"a reset before the deletion", "Append", reset, "[1 3 10 11 12 13]"},
		{"a failover before the deletion", "Append", failOver, "[1 3 10 11 12 13]"},
	} {
		reset()
		for _, row := range []string{numberedEvent(1, "a:1"), `{"invalid":true}`, numberedEvent(3, "a:1")} {
			db.exec(insertEvent, row)
		}
		l := &haltingLog{method: c.method}
		l.readAround(t, db, func() {
			c.replace()
			for n := range 4 {
				db.exec(insertEvent, numberedEvent(10+n, "a:1"))
			}
			if first := db.value(`SELECT min(seq) FROM wedsync.outbox`); first != "1" {
				t.Fatalf("%s: the new rows start at %s, so no number is reused", c.name, first)
			}
		})
		if got := fmt.Sprint(l.numbers("a:1")); got != c.want {
			t.Errorf("%s: published %s, want %s", c.name, got, c.want)
		}
	}
}
