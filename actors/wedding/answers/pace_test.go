package answers_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
)

func TestPaceDoublesTheWaitAfterABurst(t *testing.T) {
	t.Parallel()
	for urgent, want := range map[bool]string{false: "[0s 0s 30s 1m0s 2m0s]", true: "[0s 0s 30s 1m0s 1m0s]"} {
		var pace answers.Pace
		var waits []time.Duration
		for now := time.Unix(1_800_000_000, 0); len(waits) < 5; {
			pace.Add(now, 2, urgent)
			wait := max(pace.Until().Sub(now), 0)
			if wait > 0 && pace.Add(now, 2, urgent) {
				t.Errorf("urgent=%t: a further message does not join the waiting one", urgent)
			}
			waits = append(waits, wait)
			now = now.Add(wait)
		}
		if got := fmt.Sprint(waits); got != want {
			t.Errorf("urgent=%t: the waits are %s, want %s", urgent, got, want)
		}
	}
}
