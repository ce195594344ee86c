package clock_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/cluster/clock"
)

const week = 7 * 24 * time.Hour

var monday = time.Date(2031, 5, 5, 0, 0, 0, 0, time.UTC)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// elapsed returns how far the clock has been advanced.
func elapsed(c *clock.Clock) time.Duration { return c.Now().Sub(monday).Truncate(time.Second) }

// run runs a loop until the test ends.
func run(t *testing.T, loop *clock.Loop, body func()) {
	t.Helper()
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		defer loop.End()
		body()
	})
}

func TestReadingsIncrease(t *testing.T) {
	t.Parallel()
	c := clock.NewManual(monday)
	first := c.Now()
	must(t, c.AdvanceTo(t.Context(), monday.Add(-week)))
	if second := c.Now(); second.UnixMicro() != first.UnixMicro()+1 {
		t.Errorf("read %v, then %v", first, second)
	}
}

func TestAdvanceFinishesWorkBetweenTimers(t *testing.T) {
	t.Parallel()
	c := clock.NewManual(monday)
	var fired []time.Duration
	note := func() { fired = append(fired, elapsed(c)) }
	at := func(d time.Duration, f func()) clock.Timer { return c.At(monday.Add(d), c.Now(), f) }
	at(week+time.Second, note)
	at(week, note)
	at(time.Minute, note).Stop()
	at(time.Hour, func() { go c.Track("a worker", func() { at(2*time.Hour, note) })() })
	c.Linger(time.Hour, note)
	must(t, c.AdvanceTo(t.Context(), monday.Add(week)))
	if want := []time.Duration{0, 2 * time.Hour, week}; !slices.Equal(fired, want) {
		t.Errorf("fired after %v, want %v", fired, want)
	}
}

func TestAdvanceSkipsFruitlessPolls(t *testing.T) {
	t.Parallel()
	c := clock.NewManual(monday)
	due := monday.Add(time.Minute)
	loop := c.NewLoop("reminders")
	loop.Due = func() time.Time { return due }
	var polls []time.Duration
	run(t, loop, func() {
		for loop.Poll(t.Context(), time.Second) {
			polls = append(polls, elapsed(c))
			due = time.Time{}
		}
	})
	c.At(monday.Add(2*time.Hour), monday, func() {})
	c.At(monday.Add(2*time.Hour+time.Minute), monday, func() {})
	must(t, c.Advance(t.Context(), week))
	if want := []time.Duration{time.Minute, 2 * time.Hour, week}; !slices.Equal(polls, want) {
		t.Errorf("polled after %v, want %v", polls, want)
	}
}

func TestSettleSeesWorkThatArrivesDuringACheck(t *testing.T) {
	t.Parallel()
	c := clock.NewManual(monday)
	loop, signal := c.NewLoop("reader"), make(chan struct{}, 1)
	var handled atomic.Bool
	run(t, loop, func() {
		_, active := loop.Await(t.Context(), signal)
		handled.Store(active)
	})
	arrive := sync.OnceFunc(func() { signal <- struct{}{} })
	c.AddCheck(func(context.Context) error {
		arrive()
		return nil
	})
	must(t, c.Settle(t.Context()))
	if !handled.Load() {
		t.Error("settled before the loop handled its signal")
	}
}

func TestSettleSaysWhatIsBusy(t *testing.T) {
	t.Parallel()
	for want, begin := range map[string]func(*clock.Clock) (end func()){
		"still busy: a call": func(c *clock.Clock) func() { return c.Begin("a call") },
		"still busy: sweep":  func(c *clock.Clock) func() { return c.NewLoop("sweep").End },
		`"sweep" is not running`: func(c *clock.Clock) func() {
			return c.AddCheck(func(context.Context) error { return c.Running("sweep") })
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := clock.NewManual(monday)
			end := begin(c)
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			if err := c.Advance(ctx, week); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want a timeout with %q", err, want)
			}
			end()
			must(t, c.Settle(t.Context()))
		})
	}
}

func TestSignalsDoNotPutOffARealPoll(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var c *clock.Clock
		loop, signal, start := c.NewLoop("reader"), make(chan struct{}, 1), c.Now()
		defer loop.End()
		c.At(monday.Add(time.Second), monday, func() { signal <- struct{}{} })
		if received, _ := loop.Wait(t.Context(), time.Minute, signal); received != signal {
			t.Error("the signal did not end the wait")
		}
		if received, _ := loop.Wait(t.Context(), time.Minute, signal); received != nil || time.Since(start) != time.Minute {
			t.Errorf("the poll came after %v", time.Since(start))
		}
	})
}
