package job_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/job"
)

func explode() error { panic("boom") }

func TestBackoffDoublesAndStartsAgainAfterAQuietMinute(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := job.NewSupervisor(job.Config{Restart: job.RestartPolicy{Initial: time.Second, Max: 4 * time.Second}})
		var delays []time.Duration
		panicked := time.Now()
		err := s.Run(t.Context(), "a", func(context.Context) error {
			delays = append(delays, time.Since(panicked))
			switch len(delays) {
			case 5:
				<-time.After(time.Minute)
			case 6:
				return io.EOF
			}
			panicked = time.Now()
			return explode()
		})
		if !errors.Is(err, io.EOF) {
			t.Errorf("Run returned %v, want the job's error", err)
		}
		for i, seconds := range []int{0, 1, 2, 4, 4, 1} {
			if most := time.Duration(seconds) * time.Second; delays[i] < most/2 || delays[i] > most {
				t.Errorf("run %d began after %v, want %v to %v", i, delays[i], most/2, most)
			}
		}
	})
}

func TestJobCanBeStoppedDuringItsBackoff(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := job.NewSupervisor(job.Config{})
		ctx, cancel := context.WithCancel(t.Context())
		go s.ShardLoop(ctx, "a", 3, func(context.Context) { panic("boom") })
		synctest.Wait()
		if got := s.List()[0]; *got.Shard != 3 || got.Panic != "boom" || !got.RestartAt.After(time.Now()) {
			t.Errorf("during the backoff: %+v", got)
		}
		cancel()
		synctest.Wait()
		if got := s.List(); len(got) > 0 {
			t.Errorf("after the stop: %+v", got)
		}
	})
}

func TestRepeatedPanicsInTryMakeAJobFailWithoutARestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := job.NewSupervisor(job.Config{})
		s.Loop(t.Context(), "a", func(ctx context.Context) {
			for i, want := range [][]string{nil, nil, {"a"}, {"a"}} {
				if err := job.Try(ctx, explode); !errors.Is(err, job.ErrPanicked) {
					t.Errorf("Try returned %v", err)
				}
				if got := s.Failing(); !slices.Equal(got, want) {
					t.Errorf("failing after %d panics: %v, want %v", i+1, got, want)
				}
				<-time.After(10 * time.Minute)
			}
			if len(s.Failing()) > 0 || s.List()[0].Restarts > 0 {
				t.Errorf("after the panics: %v are failing, of %+v", s.Failing(), s.List())
			}
		})
	})
}

func TestPanicInAGroupRestartsTheJobAndKeepsItsStack(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		runs := 0
		job.NewSupervisor(job.Config{Logger: zerolog.New(&log)}).Loop(t.Context(), "a", func(ctx context.Context) {
			runs++
			g, ctx := job.WithContext(ctx)
			defer g.Stop()
			g.Go(func() error { <-ctx.Done(); return nil })
			if runs == 1 {
				g.Go(explode)
				<-ctx.Done()
			}
		})
		if runs != 2 || !strings.Contains(log.String(), `"panic":"boom"`) || !strings.Contains(log.String(), "job_test.explode") {
			t.Errorf("%d runs logged %s", runs, &log)
		}
	})
}

func TestGroupReturnsTheErrorThatCancelledIt(t *testing.T) {
	t.Parallel()
	g, ctx := job.WithContext(t.Context())
	g.Go(func() error { <-ctx.Done(); return ctx.Err() })
	g.Go(func() error { return io.EOF })
	if err := g.Wait(); !errors.Is(err, io.EOF) {
		t.Errorf("Wait returned %v", err)
	}
}

func TestOnlyFollowRetriesTheFirstLoad(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		jobs, runs := job.NewSupervisor(job.Config{}), 0
		load := func(context.Context) error {
			runs++
			if runs == 4 {
				cancel()
			}
			return io.EOF
		}
		watch := jobs.Watch("a", func(ctx context.Context, _ func()) error { return load(ctx) })
		if err := watch(ctx, func() { t.Error("the watch is ready") }); !errors.Is(err, io.EOF) || runs != 1 {
			t.Errorf("Watch made %d runs and returned %v", runs, err)
		}
		jobs.Follow(ctx, "b", load)
		if runs != 4 {
			t.Errorf("Follow returned after %d runs, want 3", runs-1)
		}
		jobs.Follow(t.Context(), "finished", func(context.Context) error {
			if runs++; runs > 5 {
				t.Fatal("a watch that has finished runs again")
			}
			return nil
		})
	})
}

func TestRestartedWatchOutlastsAFailedLoad(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		runs, readies := 0, 0
		watch := job.NewSupervisor(job.Config{}).Watch("a", func(_ context.Context, ready func()) error {
			runs++
			if runs == 2 {
				return io.EOF
			}
			ready()
			if runs == 1 {
				return explode()
			}
			cancel()
			return nil
		})
		if err := watch(ctx, func() { readies++ }); err != nil || runs != 3 || readies != 1 {
			t.Errorf("%d runs were ready %d times and returned %v", runs, readies, err)
		}
	})
}
