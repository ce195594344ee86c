package testkit_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// failureRecorder keeps the message of a failure instead of failing the test.
type failureRecorder struct {
	testing.TB
	message string
}

func (r *failureRecorder) Fatalf(format string, args ...any) {
	r.message = fmt.Sprintf(format, args...)
}

func TestEventuallyReturnsTheAcceptedValue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		calls := 0
		got := testkit.Eventually(t, "the third call", func() (int, bool) {
			calls++
			return calls, calls == 3
		})
		if got != 3 {
			t.Errorf("Eventually returned %d, want 3", got)
		}
	})
}

func TestTimeoutPrintsTheLastValue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := &failureRecorder{TB: t}
		testkit.Eventually(r, "a leader", func() ([]string, bool) { return []string{"n1", "n2"}, false })
		if want := "timed out after 1m0s waiting for a leader; last value: [n1 n2]"; r.message != want {
			t.Errorf("got %q, want %q", r.message, want)
		}
		testkit.EventuallyEqual(r, "all deliveries", 5, func() int { return 4 })
		if want := "timed out after 1m0s waiting for all deliveries; last value: 4, want 5"; r.message != want {
			t.Errorf("got %q, want %q", r.message, want)
		}
	})
}

func TestEventuallyObservesAgainAfterAStall(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		stalled := false
		testkit.EventuallyEqual(t, "the call after the stall", true, func() bool {
			if stalled {
				return true
			}
			stalled = true
			<-time.After(2 * testkit.Timeout)
			return false
		})
	})
}
