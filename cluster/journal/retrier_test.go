package journal_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// gauge reads one of the log's metrics.
func gauge(t *testing.T, reg *prometheus.Registry, name string) float64 {
	t.Helper()
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == name {
			sum := 0.0
			for _, m := range f.GetMetric() {
				sum += m.GetGauge().GetValue() + m.GetCounter().GetValue()
			}
			return sum
		}
	}
	t.Fatalf("there is no metric %s", name)
	return 0
}

// patientLog is a log in a server of its own that the test stops and starts again.
func patientLog(t *testing.T, patience time.Duration) (*natsServer, *journal.Journal, *prometheus.Registry) {
	t.Helper()
	n, reg := startNATS(t), prometheus.NewRegistry()
	j := openWith(t, journal.Config{URL: n.url(), Logger: logger(t).Level(5), Patience: patience, Metrics: reg})
	return n, j, reg
}

type appended struct {
	at  journal.Appended
	err error
}

// startWaitingAppend starts an Append and returns once it is waiting for the log.
func startWaitingAppend(ctx context.Context, t *testing.T, j *journal.Journal, reg *prometheus.Registry, ev *event.Event) <-chan appended {
	t.Helper()
	before := gauge(t, reg, "wedsync_log_waiting")
	done := make(chan appended, 1)
	go func() {
		at, err := j.Append(ctx, ev)
		done <- appended{at, err}
	}()
	testkit.Eventually(t, fmt.Sprint("more than ", before, " waiting writes"), func() (float64, bool) {
		got := gauge(t, reg, "wedsync_log_waiting")
		return got, got > before
	})
	return done
}

func awaitWaiting(t *testing.T, reg *prometheus.Registry, want float64) {
	t.Helper()
	testkit.EventuallyEqual(t, "waiting writes", want, func() float64 { return gauge(t, reg, "wedsync_log_waiting") })
}

// Calls that share a Patient context share one time limit.
func TestPatientContextSharesOneLimit(t *testing.T) {
	t.Parallel()
	const patience = 24 * time.Hour
	n, j, reg := patientLog(t, patience)
	seen, err := j.KV(t.Context(), "seen")
	if err != nil {
		t.Fatal(err)
	}
	n.stop()
	fresh, cancel := context.WithCancel(stream.Patient(t.Context()))
	defer cancel()
	waits := startWaitingAppend(fresh, t, j, reg, newEvent("a:b"))
	ctx := journal.PatientSince(t.Context(), time.Now().Add(-patience))
	if _, err := j.Append(ctx, newEvent("a:b")); !errors.Is(err, journal.ErrUnavailable) || !strings.Contains(err.Error(), patience.String()) {
		t.Errorf("appending: %v", err)
	}
	if _, err := seen.Patient().Get(ctx, "a"); !errors.Is(err, journal.ErrUnavailable) || !strings.Contains(err.Error(), patience.String()) {
		t.Errorf("reading: %v", err)
	}
	cancel()
	if got := receive(t, waits); !errors.Is(got.err, context.Canceled) {
		t.Errorf("the call with a fresh time limit: %v, want context.Canceled", got.err)
	}
}

// Publishers see a server restart only as a delay.
func TestAppendSurvivesServerRestart(t *testing.T) {
	t.Parallel()
	n, j, reg := patientLog(t, within)
	const publishers = 8
	ids := make([][]string, publishers)
	var wg sync.WaitGroup
	var over atomic.Bool
	busy := make(chan struct{}, publishers)
	for p := range publishers {
		wg.Go(func() {
			for i := 0; !over.Load(); i++ {
				ev := newEvent(fmt.Sprint("c:", p))
				ev.ID = fmt.Sprintf("%d-%d", p, i)
				if at, err := j.Append(t.Context(), ev); err != nil || at.Duplicate {
					t.Errorf("publisher %d, event %d: %+v, %v", p, i, at, err)
					return
				}
				ids[p] = append(ids[p], ev.ID)
				if i == 20 {
					busy <- struct{}{}
				}
			}
		})
	}
	for range publishers {
		receive(t, busy)
	}
	n.stop()
	awaitWaiting(t, reg, publishers)
	n.start()
	awaitWaiting(t, reg, 0)
	over.Store(true)
	wg.Wait()
	for p := range publishers {
		var got []string
		awaitSuccess(t, "History", func() error {
			h, err := j.History(t.Context(), fmt.Sprint("c:", p), 0, 1<<20)
			got = nil
			for _, e := range h {
				_, id, _ := strings.Cut(string(e.Data), `"id":"`)
				id, _, _ = strings.Cut(id, `"`)
				got = append(got, id)
			}
			return err
		})
		if !slices.Equal(got, ids[p]) {
			t.Errorf("publisher %d: the log has %v, want %v", p, got, ids[p])
		}
	}
	if gauge(t, reg, "wedsync_log_waiting") != 0 || gauge(t, reg, "wedsync_log_waiting_bytes") != 0 {
		t.Error("something waits still")
	}
	if got := gauge(t, reg, "wedsync_log_waited_total"); got < publishers {
		t.Errorf("%v have waited and were taken, want %d or more", got, publishers)
	}
}

// Waiting events are stored in arrival order.
func TestRetrierKeepsTheOrder(t *testing.T) {
	t.Parallel()
	n, j, reg := patientLog(t, within)
	n.stop()
	var waiting []<-chan appended
	for i := range 30 {
		waiting = append(waiting, startWaitingAppend(t.Context(), t, j, reg, newEvent(fmt.Sprint("c:", i%3))))
	}
	ctx, cancel := context.WithCancel(t.Context())
	gone := startWaitingAppend(ctx, t, j, reg, newEvent("c:0"))
	waiting = append(waiting, startWaitingAppend(t.Context(), t, j, reg, newEvent("c:0")))
	cancel()
	if a := receive(t, gone); !errors.Is(a.err, context.Canceled) {
		t.Errorf("the cancelled call returned %v", a.err)
	}
	n.start()
	for i, w := range waiting {
		if a := receive(t, w); a.err != nil || a.at.Seq != uint64(i+1) {
			t.Errorf("number %d: %+v, %v", i+1, a.at, a.err)
		}
	}
}

func TestRetrierGivesUpAfterPatience(t *testing.T) {
	t.Parallel()
	n, j, reg := patientLog(t, 300*time.Millisecond)
	seen, err := j.KV(t.Context(), "seen")
	if err != nil {
		t.Fatal(err)
	}
	n.stop()
	begun := time.Now()
	for name, write := range map[string]func() error{
		"event":  func() error { _, err := j.Append(t.Context(), newEvent("a:b")); return err },
		"bucket": func() error { _, err := seen.Patient().Create(t.Context(), "k", nil); return err },
	} {
		if err := write(); !errors.Is(err, journal.ErrUnavailable) || !strings.Contains(err.Error(), "300ms") {
			t.Errorf("%s: %v, want ErrUnavailable and how long was waited", name, err)
		}
	}
	if took := time.Since(begun); took < 600*time.Millisecond {
		t.Errorf("it took %v, want twice 300ms at least", took)
	}
	if gauge(t, reg, "wedsync_log_waiting") != 0 {
		t.Error("something waits still")
	}
	n.start()
	awaitAppend(t, j)
}

// Waiting writes are limited in number and in bytes.
func TestRetrierIsBounded(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	const beyond = 20
	for name, c := range map[string]struct{ size, room int }{
		"number": {1, journal.MaxWaiting},
		"bytes":  {200 << 10, journal.MaxWaitingBytes / (200<<10 + 500)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, j, reg := patientLog(t, within)
			n.stop()
			ev := newEvent("a:b")
			ev.Payload = []byte(`{"x":"` + strings.Repeat("x", c.size) + `"}`)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			refused := make(chan error, beyond)
			var wg sync.WaitGroup
			for range c.room + beyond {
				wg.Go(func() {
					if _, err := j.Append(ctx, ev); !errors.Is(err, context.Canceled) {
						refused <- err
					}
				})
			}
			testkit.EventuallyEqual(t, "waiting plus refused writes", c.room+beyond, func() int {
				return int(gauge(t, reg, "wedsync_log_waiting")) + len(refused)
			})
			if got := len(refused); got < beyond-1 || got > beyond {
				t.Errorf("%d are refused, want %d or one less", got, beyond)
			}
			if bytes := gauge(t, reg, "wedsync_log_waiting_bytes"); bytes < float64(c.size*c.room) || bytes > journal.MaxWaitingBytes {
				t.Errorf("%v bytes wait", bytes)
			}
			if err := receive(t, refused); !errors.Is(err, journal.ErrUnavailable) || !strings.Contains(err.Error(), "already waiting") {
				t.Errorf("one too many: %v, want ErrUnavailable", err)
			}
			cancel()
			wg.Wait()
		})
	}
}

// StopWaiting fails all waiting writes.
func TestStopWaiting(t *testing.T) {
	t.Parallel()
	n, j, reg := patientLog(t, within)
	answers, err := j.KV(t.Context(), "answers")
	if err != nil {
		t.Fatal(err)
	}
	n.stop()
	waiting := startWaitingAppend(t.Context(), t, j, reg, newEvent("a:b"))
	put := make(chan error, 1)
	go func() { _, err := answers.Patient().Put(t.Context(), "k", nil); put <- err }()
	awaitWaiting(t, reg, 2)
	j.StopWaiting()
	j.StopWaiting()
	if a := receive(t, waiting); !errors.Is(a.err, journal.ErrClosed) {
		t.Errorf("the event that waits: %v, want ErrClosed", a.err)
	}
	if err := receive(t, put); !errors.Is(err, journal.ErrClosed) {
		t.Errorf("the value that waits: %v, want ErrClosed", err)
	}
	if _, err := j.Append(t.Context(), newEvent("a:b")); !errors.Is(err, journal.ErrClosed) {
		t.Errorf("later: %v, want ErrClosed", err)
	}
	n.start()
	awaitAppend(t, j)
}

// Reads and writes on a Patient bucket survive a server restart.
func TestPatientBucket(t *testing.T) {
	t.Parallel()
	n, j, reg := patientLog(t, within)
	b, err := j.KV(t.Context(), "answers")
	if err != nil {
		t.Fatal(err)
	}
	revision, err := b.Create(t.Context(), "k", []byte("1"))
	if err != nil {
		t.Fatal(err)
	}
	b = b.Patient()
	n.stop()
	var wg sync.WaitGroup
	wg.Go(func() {
		if v, err := b.Get(t.Context(), "k"); err != nil || string(v.Data) != "1" {
			t.Errorf("Get: %+v, %v", v, err)
		}
	})
	wg.Go(func() {
		if _, err := b.Put(t.Context(), "other", []byte("2")); err != nil {
			t.Errorf("Put: %v", err)
		}
	})
	wg.Go(func() {
		if err := b.Delete(t.Context(), "third"); err != nil {
			t.Errorf("Delete: %v", err)
		}
	})
	awaitWaiting(t, reg, 3)
	n.start()
	wg.Wait()
	// A retry conflicts with its own first attempt if only the acknowledgement was lost.
	if _, err := b.Update(t.Context(), "k", []byte("3"), revision); err != nil && !errors.Is(err, journal.ErrConflict) {
		t.Errorf("Update: %v", err)
	}
	if _, err := b.Update(t.Context(), "k", nil, revision); !errors.Is(err, journal.ErrConflict) {
		t.Errorf("Update of what has changed: %v, want ErrConflict", err)
	}
	if v, err := b.Get(t.Context(), "k"); err != nil || string(v.Data) != "3" {
		t.Errorf("Get after the updates: %+v, %v, want the first update's value", v, err)
	}
	if _, err := b.Get(t.Context(), "none"); !errors.Is(err, journal.ErrNotFound) {
		t.Errorf("Get of nothing: %v, want ErrNotFound", err)
	}
}

// An event whose acknowledgement is lost is stored once and is not reported as a duplicate.
func TestAcknowledgementLost(t *testing.T) {
	t.Parallel()
	n, reg := startNATS(t), prometheus.NewRegistry()
	relay := natstest.Between(t, n.Addr())
	j := openWith(t, journal.Config{URL: relay.URL(), Logger: logger(t).Level(5), Patience: within, Metrics: reg})
	before := newEvent("a:b")
	mustAppend(t, j, before)
	relay.Mute(true)
	lost := make(chan appended, 1)
	ev := newEvent("a:b")
	go func() {
		at, err := j.Append(t.Context(), ev)
		lost <- appended{at, err}
	}()
	js := n.jetStream()
	testkit.EventuallyEqual(t, "the last sequence", 2, func() uint64 {
		s, err := js.Stream(t.Context(), "EV")
		must(t, err)
		return s.CachedInfo().State.LastSeq
	})
	relay.Cut()
	other := *before
	other.AcceptedAt = other.AcceptedAt.Add(time.Second)
	again := startWaitingAppend(t.Context(), t, j, reg, &other)
	relay.Mute(false)
	relay.Cut()
	if a := receive(t, lost); a.err != nil || a.at != (journal.Appended{Seq: 2}) {
		t.Errorf("stored by a try whose answer was lost: %+v, %v; want 2 and no duplicate", a.at, a.err)
	}
	if a := receive(t, again); a.err != nil || a.at != (journal.Appended{Seq: 1, Duplicate: true}) {
		t.Errorf("another one of an id that was there: %+v, %v; want a duplicate of 1", a.at, a.err)
	}
	if at := mustAppend(t, j, newEvent("a:b")); at.Seq != 3 {
		t.Errorf("the next one is %d, want 3", at.Seq)
	}
}

func TestAScanOutlastsAnElection(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j := open(t)
	var want []uint64
	for range 5 {
		want = append(want, mustAppend(t, j, newEvent("a:1")).Seq)
	}
	if got, err := j.ScanDuringElection(t.Context(), "a:1"); err != nil || !slices.Equal(got, want) {
		t.Errorf("got the events %v and error %v, want %v", got, err, want)
	}
}
