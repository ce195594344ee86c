package analytics

import (
	"testing"
	"time"
)

func TestOnlySteadyTrafficWaitsLonger(t *testing.T) {
	t.Parallel()
	var pace batchPace
	for _, c := range []struct{ configured, steady time.Duration }{{time.Second, 3 * time.Second}, {8 * time.Second, 10 * time.Second}} {
		for batch := range 12 {
			want := c.configured
			if batch >= 10 {
				want = c.steady
			}
			if got := pace.next(c.configured); got != want {
				t.Errorf("batch %d after a pause waits %v, want %v", batch+1, got, want)
			}
		}
		pace.idle()
	}
}
