package analytics

import (
	"context"
	"testing"
	"testing/synctest"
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

// growingLog receives a number of records each second, until its load ends.
type growingLog struct {
	Source
	begun     time.Time
	perSecond float64
	lasts     time.Duration
}

func (l growingLog) RecordBounds(context.Context) (first, last uint64, err error) {
	return 1, uint64(l.perSecond * min(time.Since(l.begun), l.lasts).Seconds()), nil
}

func TestBatchWaitsLongestOnlyWhileLoadLasts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		batches     int
		perSecond   float64
		lasts, want time.Duration
	}{
		"steady load":    {10, 100, time.Hour, 10 * time.Second},
		"load that ends": {10, 100, 4 * time.Second, 5 * time.Second},
		"a trickle":      {10, 5, time.Hour, 3 * time.Second},
		"one burst":      {0, 5000, time.Hour, time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			log := growingLog{begun: time.Now(), perSecond: c.perSecond, lasts: c.lasts}
			r := &Recorder{source: log, cfg: RecorderConfig{BatchWait: time.Second}, pace: batchPace{batches: c.batches}, recordsPerSeq: 1}
			r.linger(t.Context(), r.pace.next(r.cfg.BatchWait), 0)
			if got := time.Since(log.begun); got != c.want {
				t.Errorf("%s: the batch has waited %v, want %v", name, got, c.want)
			}
		})
	}
}
