package testkit

import (
	"testing"
	"time"
)

// Timeout is how long a test waits for something that should happen. It only limits how long a
// failure takes to report, so it is far longer than a slow, busy machine needs.
const Timeout = time.Minute

const (
	firstPoll   = time.Millisecond
	longestPoll = 100 * time.Millisecond
)

// Eventually calls observe until it reports true, and returns the value of that call. After [Timeout]
// it fails the test and prints the last value, so observe should return whatever explains a failure.
// The description completes the sentence "timed out waiting for".
//
// Like [testing.TB.FailNow], it must be called from the goroutine that runs the test. It works
// inside a [testing/synctest] bubble.
func Eventually[T any](tb testing.TB, description string, observe func() (T, bool)) T {
	tb.Helper()
	return EventuallyWithin(tb, Timeout, description, observe)
}

// EventuallyWithin is like [Eventually], for the few conditions that can take longer than [Timeout].
func EventuallyWithin[T any](tb testing.TB, timeout time.Duration, description string, observe func() (T, bool)) T {
	tb.Helper()
	value, ok := poll(timeout, observe)
	if !ok {
		tb.Fatalf("timed out after %v waiting for %s; last value: %+v", timeout, description, value)
	}
	return value
}

// EventuallyEqual is like [Eventually], and waits until observe returns want.
func EventuallyEqual[T comparable](tb testing.TB, description string, want T, observe func() T) {
	tb.Helper()
	got, ok := poll(Timeout, func() (T, bool) {
		got := observe()
		return got, got == want
	})
	if !ok {
		tb.Fatalf("timed out after %v waiting for %s; last value: %+v, want %+v", Timeout, description, got, want)
	}
}

// poll observes once more after the deadline, so that a process that was stalled past it does not fail.
func poll[T any](timeout time.Duration, observe func() (T, bool)) (T, bool) {
	deadline := time.Now().Add(timeout)
	for pause := firstPoll; ; pause = min(pause+pause/4, longestPoll) {
		expired := !time.Now().Before(deadline)
		if value, ok := observe(); ok || expired {
			return value, ok
		}
		<-time.After(pause)
	}
}
