package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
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
	err := must.InScope(t.Context(), func(s *must.Scope) {
		dir = (&bench{Scope: s}).tempDir()
		s.Cleanup(step("first"))
		end := s.Section()
		s.Cleanup(step("section"))
		end()
		s.Cleanup(step("last"))
		s.Together(func() { receive(s.Ctx, make(chan int)) }, func() { must.Do(io.ErrShortWrite) })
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
	err := must.InScope(t.Context(), func(s *must.Scope) {
		b := &bench{Scope: s}
		plain, broadcast := b.bare(false), broadcasting(b.bare(false), timelineBody)
		b.inTurns(10*turns, 4, plain)
		accept, deliver := b.pace(plain, "paced", 1000, 20*time.Millisecond)
		b.flow(broadcast, prefixOf(0), 7, 2, changeSuppliers)
		got := []int64{plain.vendor.taken.Load(), int64(len(accept)), int64(len(deliver)), broadcast.vendor.taken.Load()}
		if want := []int64{10*(1+turns) + 20, 20, 20, 7 * changeSuppliers}; !slices.Equal(got, want) {
			t.Errorf("counted %v, want %v", got, want)
		}
	})
	if err != nil {
		t.Error(err)
	}
}

func TestChoose(t *testing.T) {
	t.Parallel()
	if all, two := choose(""), choose("idle,lasting"); len(all) != len(measurements)-len(slow) || len(two) != 2 || two[1].name != "lasting" {
		t.Errorf("%d measurements run by default, and -only chooses %v", len(all), two)
	}
	if err := must.Catch(func() { choose("idle,lost") }); err == nil || !strings.Contains(err.Error(), `"lost"`) {
		t.Errorf("an unknown name gives %v", err)
	}
}

func TestChooseSurgeCases(t *testing.T) {
	t.Parallel()
	if got := fmt.Sprint(chooseSurgeCases("kill/0ms,1/3x")); got != "[1/300ms/3x 1/0ms/3x 3/0ms/kill]" {
		t.Errorf("chose %s", got)
	}
	if all := chooseSurgeCases(""); len(all) != 10 {
		t.Errorf("the defaults are %v", all)
	}
	for _, filter := range []string{"1/kill", "5"} {
		if err := must.Catch(func() { chooseSurgeCases("3x," + filter) }); err == nil || !strings.Contains(err.Error(), `"`+filter+`"`) {
			t.Errorf("%s gives %v", filter, err)
		}
	}
}

func TestRatioOfTurns(t *testing.T) {
	t.Parallel()
	got := ratioOf([]float64{20, 66, 36}, []float64{10, 30, 20})
	if want := "2.00 ±0.20 (36 against 20)"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	got = ratioOf([]float64{5, 7}, []float64{9000, 9000})
	if want := "0.00067 ±0.00011 (6 against 9000)"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
