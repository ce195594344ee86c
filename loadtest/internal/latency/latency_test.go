package latency_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/latency"
)

func TestPercentiles(t *testing.T) {
	t.Parallel()
	var all latency.Samples
	if got := all.Percentile(50); got != 0 {
		t.Errorf("the median of no samples is %v", got)
	}
	for _, i := range rand.Perm(1000) {
		all = append(all, time.Duration(i+1)*time.Millisecond+time.Nanosecond)
	}
	for p, want := range map[float64]float64{0: 1, 50: 500, 99: 990, 99.9: 999, 100: 1000} {
		if got := all.Milliseconds(p); got != want {
			t.Errorf("p%v is %v ms, want %v", p, got, want)
		}
	}
}
