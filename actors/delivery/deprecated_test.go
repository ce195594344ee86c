package delivery_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
)

func TestDeprecatedHoldPausesTheLane(t *testing.T) {
	t.Parallel()
	var l delivery.Lanes[int]
	l.Push("a", 1)
	until := t0.Add(time.Minute)
	l.Hold("a", until)
	if got := l.PausedUntil("a"); !got.Equal(until) {
		t.Errorf("paused until %v, want %v", got, until)
	}
}
