package core_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
)

func TestRestoreKeepsTheLengthOfAWait(t *testing.T) {
	t.Parallel()
	now := start()
	for name, tc := range map[string]struct{ saved, want time.Duration }{
		"saved a moment ago":     {-10 * time.Second, 50 * time.Second},
		"saved by a clock ahead": {time.Hour, time.Minute},
	} {
		saved := now.Add(tc.saved)
		in := newHarness(core.Retries{Saved: saved, Throttled: saved.Add(time.Minute)})
		if got := in.Throttled().Sub(now); got != tc.want {
			t.Errorf("%s: the wait is %v, want %v", name, got, tc.want)
		}
	}
}
