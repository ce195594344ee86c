package analytics

import (
	"testing"
	"time"
)

func TestRecorderWaitsLongerAfterASlowInsert(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	for _, tc := range []struct{ batchWait, insert, want time.Duration }{
		{time.Second, 20 * ms, time.Second},
		{time.Second, 200 * ms, 4 * time.Second},
		{5 * time.Second, time.Minute, maxBatchWait},
		{ms, 200 * ms, 10 * ms},
	} {
		if got := (RecorderConfig{BatchWait: tc.batchWait}).waitAfter(tc.insert); got != tc.want {
			t.Errorf("with BatchWait %v, the wait after an insert of %v is %v, want %v", tc.batchWait, tc.insert, got, tc.want)
		}
	}
}
