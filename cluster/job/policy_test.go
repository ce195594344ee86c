package job_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/job"
)

func TestRestartWaitsGrowAreCappedAndSpread(t *testing.T) {
	t.Parallel()
	p := job.RestartPolicy{Initial: 100 * time.Millisecond, Max: time.Second}.WithDefaults()
	for _, c := range []struct {
		n    int
		rnd  float64
		want time.Duration
	}{
		{1, 0, 50 * time.Millisecond},
		{1, 0.999999999, 100 * time.Millisecond},
		{2, 0, 100 * time.Millisecond},
		{3, 0.5, 300 * time.Millisecond},
		{5, 0, 500 * time.Millisecond},
		{1000, 0.999999999, time.Second},
	} {
		if got := p.Delay(c.n, c.rnd).Round(time.Millisecond); got != c.want {
			t.Errorf("restart %d with %v: wait %v, want %v", c.n, c.rnd, got, c.want)
		}
	}
}
