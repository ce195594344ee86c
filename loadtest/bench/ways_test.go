package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
)

func TestChangeCountsWhenAllSuppliersHaveItsValue(t *testing.T) {
	t.Parallel()
	err := must.InScope(t.Context(), func(s *must.Scope) {
		var a arrivals
		v := (&bench{Scope: s}).startVendor()
		url := must.Get(v.sink.Webhooks(func(c *rig.Call) int {
			a.observe(c)
			return 200
		}))
		conn := rig.Conn{Addr: strings.TrimPrefix(url, "http://")}
		defer conn.Close()
		c := weddingChange{suppliers: []string{"s1", "s2"}, start: time.Date(2031, 6, 14, 13, 0, 0, 0, time.UTC)}
		complete := a.expect(c)
		for _, call := range []struct{ supplier, payload, missing string }{
			{"s1", `"ceremonyTime":"2031-06-14T12:59:00Z"`, "[s1 s2]"},
			{"s1", `"previousCeremonyTime":"2031-06-14T13:00:00Z"`, "[s1 s2]"},
			{"s3", `"ceremonyTime":"2031-06-14T13:00:00Z"`, "[s1 s2]"},
			{"s1", `"ceremonyTime":"2031-06-14T13:00:00Z"`, "[s2]"},
			{"s1", `"ceremonyTime":"2031-06-14T13:00:00Z"`, "[s2]"},
			{"s2", `"notes":"` + strings.Repeat("x", 10_000) + `","ceremonyTime":"2031-06-14T15:00:00+02:00"`, "[]"},
		} {
			select {
			case <-complete:
				t.Fatalf("the change counts before the call %v", call)
			default:
			}
			must.Do(conn.Post("/"+call.supplier, "{"+call.payload+"}"))
			if got := fmt.Sprint(a.missing(c)); got != call.missing {
				t.Fatalf("after the call %v, %s are missing", call, got)
			}
		}
		receive(s.Ctx, complete)
	})
	if err != nil {
		t.Error(err)
	}
}

func TestChooseCases(t *testing.T) {
	t.Parallel()
	if groups, others := chooseCases(""); fmt.Sprint(groups) != "[[suppliers patch couple] [suppliers-3 patch-3 couple-3]]" || len(others) != len(comparisons) {
		t.Errorf("the defaults are %v and %d others", groups, len(others))
	}
	if groups, others := chooseCases("couple-3,burst,patch-3"); fmt.Sprint(groups) != "[[patch-3 couple-3]]" || len(others) != 1 {
		t.Errorf("chose %v and %d others", groups, len(others))
	}
	if err := must.Catch(func() { chooseCases("couple,couple-2") }); err == nil || !strings.Contains(err.Error(), `"couple-2"`) {
		t.Errorf("an unknown name gives %v", err)
	}
}

func TestBuildsAlternate(t *testing.T) {
	t.Parallel()
	turns := 0.0
	turn := func() []float64 {
		turns++
		return []float64{turns}
	}
	if got := fmt.Sprint(alternate(2, rivals{turn, turn}, rivals{turn, turn})); got != "[[{[1 6] [2 5]}] [{[3 8] [4 7]}]]" {
		t.Errorf("the turns were %s", got)
	}
}

func TestCouplesChannelIsComparedWithAPatch(t *testing.T) {
	t.Parallel()
	of := func(newer, older float64) series { return series{[]float64{newer}, []float64{older}} }
	patch := wayResult{rate: of(1, 1), cpu: of(8, 10), idle: of(4, 5)}
	couple := wayResult{rate: of(1, 1), cpu: of(11, 50), idle: of(6, 2600)}
	cases := wayCases()[1][1:]
	want := []row{
		{"couple-3: CPU time against the earlier build's PATCH, ms", "1.10 ±0.00 (11 against 10)", "<= 1.25"},
		{"couple-3: idle median against this build's PATCH, ms", "1.50 ±0.00 (6 against 4)", "<= 2"},
	}
	if got := wayRows(cases, []wayResult{patch, couple})[6:]; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := wayRows(cases[1:], []wayResult{couple}); len(got) != 3 {
		t.Errorf("without a PATCH, the rows are %v", got)
	}
}
