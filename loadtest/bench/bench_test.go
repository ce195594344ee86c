package main

import (
	"errors"
	"io"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

func TestMain(m *testing.M) {
	serveBareIfAsked()
	m.Run()
}

func TestFailureStopsGoroutinesAndRunsCleanups(t *testing.T) {
	t.Parallel()
	var steps []string
	step := func(name string) func() { return func() { steps = append(steps, name) } }
	dir := ""
	err := inScope(t.Context(), func(s *scope) {
		dir = s.tempDir()
		s.cleanup(step("first"))
		end := s.section()
		s.cleanup(step("section"))
		end()
		s.cleanup(step("last"))
		s.together(func() { receive(s.ctx, make(chan int)) }, func() { must.Do(io.ErrShortWrite) })
		step("after the failure")()
	})
	if !errors.Is(err, io.ErrShortWrite) || !slices.Equal(steps, []string{"section", "last", "first"}) {
		t.Errorf("%v after %q", err, steps)
	}
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("%s is still there: %v", dir, err)
	}
}

func TestEachLoadReachesTheVendor(t *testing.T) {
	t.Parallel()
	err := inScope(t.Context(), func(s *scope) {
		b := &bench{scope: s}
		plain, broadcast := b.bare(false), broadcasting(b.bare(false), timelineBody)
		b.inTurns(10*turns, 4, plain)
		accept, deliver := b.pace(plain, "paced", 1000, 20*time.Millisecond)
		b.flow(broadcast, prefixOf(0), 7, 2, changeSuppliers)
		got := []int64{plain.vendor.taken.Load(), accept.TotalCount(), deliver.TotalCount(), broadcast.vendor.taken.Load()}
		if want := []int64{10*(1+turns) + 20, 20, 20, 7 * changeSuppliers}; !slices.Equal(got, want) {
			t.Errorf("counted %v, want %v", got, want)
		}
	})
	if err != nil {
		t.Error(err)
	}
}
