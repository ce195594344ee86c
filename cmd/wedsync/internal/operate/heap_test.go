package operate

import "testing"

func TestGCRatio(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		live, garbage uint64 // MB
		want          int
	}{
		{0, 500, 400},
		{20, 500, 400},
		{24, 500, 400},
		{25, 500, 375},
		{40, 500, 200},
		{60, 500, 150},
		{120, 500, 150},
		{120, 60, 50},
		{300, 500, 75},
		{300, 100, 50},
		{8 << 10, 500, 50},
		{20, 1, 50},
		{20, 30, 150},
		{20, 50, 250},
		{40, 60, 150},
		{0, 0, 50},
	} {
		if got := gcRatio(tc.live<<20, tc.garbage<<20); got != tc.want {
			t.Errorf("with %d MB that live and %d MB of garbage: %d %%, want %d %%", tc.live, tc.garbage, got, tc.want)
		}
	}
}

func TestPaceRisesImmediatelyAndFallsSlowly(t *testing.T) {
	t.Parallel()
	p, total := pace{}, uint64(0)
	for _, step := range []struct{ more, want uint64 }{{100, 100}, {3200, 3200}, {0, 3100}, {4000, 4000}} {
		total += step.more
		if got := p.update(total); got != step.want {
			t.Fatalf("after %d more: %d, want %d", step.more, got, step.want)
		}
	}
	for range 30 {
		p.update(total)
	}
	if got := p.update(total); got < 1000 || got > 2000 {
		t.Errorf("half a minute without any: %d, want a good third of 4000", got)
	}
}
