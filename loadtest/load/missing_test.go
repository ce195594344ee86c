package load_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/load"
)

func TestMissing(t *testing.T) {
	t.Parallel()
	p := profile(t, strings.Replace(small, "{timeline.updated: 3, capacity.changed: 1}", "{timeline.updated: 1}", 1))
	if found := p.Missing(1, func(int) string { return "taken" }); len(found) > 0 {
		t.Errorf("all was taken, and missing are %+v", found)
	}
	// Of every eight deliveries, one is pending, one is lost, one is dead-lettered and the rest are delivered.
	waiting, lost, dead := 0, 0, 0
	found := p.Missing(1, func(n int) string {
		switch n % 8 {
		case 0:
			waiting++
			return ""
		case 2:
			lost++
			return "lost"
		case 4:
			dead++
			return "rejected"
		}
		return "taken"
	})
	last := math.MaxInt
	for _, m := range found {
		waiting, lost, dead = waiting-m.Waiting, lost-m.Lost, dead-m.Dead
		if !strings.HasSuffix(m.Integration, "-"+m.Vendor) || m.Waiting+m.Lost+m.Dead > last || m.Waiting+m.Lost+m.Dead == 0 {
			t.Errorf("%+v, after one that misses %d", m, last)
		}
		last = m.Waiting + m.Lost + m.Dead
		if (m.Dead > 0) != (m.Why == "rejected") {
			t.Errorf("%+v has the wrong reason", m)
		}
	}
	if len(found) == 0 || waiting != 0 || lost != 0 || dead != 0 {
		t.Errorf("%+v omits %d pending, %d lost and %d dead deliveries", found, waiting, lost, dead)
	}
}

// A duplicate at one client must not count for another client.
func TestDuplicateSightingsCountOnce(t *testing.T) {
	t.Parallel()
	p := profile(t, small)
	if p.Unseen(1, 0, true) == 0 {
		t.Error("nobody is to see anything")
	}
	for _, before := range []bool{true, false} {
		for sightings := 1; sightings < 3; sightings++ {
			if got := p.Unseen(1, sightings, before); got != 0 {
				t.Errorf("%d sightings of each, before it is accepted %t: %d are waited for", sightings, before, got)
			}
		}
	}
}

func TestVictim(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		edges   []bool
		clients []int
		want    int
	}{
		{[]bool{false, false, false, true}, []int{5, 5, 5, 1}, 3},
		{[]bool{false, false, false, true}, []int{5, 8, 5, 0}, 1}, // the edge has no clients since its last crash
		{[]bool{false}, []int{0}, 0},
	} {
		if got := load.Victim(c.edges, c.clients); got != c.want {
			t.Errorf("of %v with %v clients number %d dies", c.edges, c.clients, got)
		}
	}
}

func TestClientsNeedOpenFiles(t *testing.T) {
	t.Parallel()
	p := profile(t, strings.Replace(small, "clients: 20", "clients: 4000", 1))
	if err := p.Fits(5000); err != nil {
		t.Error(err)
	}
	if err := p.Fits(4096); err == nil || !strings.Contains(err.Error(), "ulimit -n 4500") {
		t.Errorf("%v", err)
	}
	if err := profile(t, small).CheckFiles(); err != nil {
		t.Error(err)
	}
}

func TestLateSamplesAreResampled(t *testing.T) {
	t.Parallel()
	got := load.Evenly([]float64{-0.1, 1.02, 1.98, 4.5, 5.01}, []float64{1, 2, 3, 4, 5}, 6)
	if want := []float64{1, 3, 3, 3, 4, 5}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestBusyProcessors(t *testing.T) {
	t.Parallel()
	if got, ok := load.BusyIn([]byte("cpu  100 10 200 9000 50 1 2 37 400 0\ncpu0 1 2\n")); !ok || got != 3.5 {
		t.Errorf("%v, %v", got, ok)
	}
	for _, text := range []string{"", "cpu 1 2 3", "intr 1 2 3 4 5 6 7 8", "cpu 1 2 3 4 5 6 7 x"} {
		if got, ok := load.BusyIn([]byte(text)); ok {
			t.Errorf("%q is read as %v", text, got)
		}
	}
}

func FuzzBusyProcessors(f *testing.F) {
	f.Add([]byte("cpu  100 10 200 9000 50 1 2 37 400 0\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		if seconds, ok := load.BusyIn(text); ok && seconds < 0 {
			t.Errorf("%v", seconds)
		}
	})
}
