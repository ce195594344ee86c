package testkit

import "testing"

// cleanupSlots is more than the number of cleanups that a test with a few nodes registers.
const cleanupSlots = 128

// ForgetCleanups lets the garbage collector free what the test's later cleanups refer to, once they have run. Call it first
// in a fixture that starts something large.
//
// Package testing keeps each parallel test until all have finished, and the test's finished cleanups stay in the unused part
// of a slice. New cleanups overwrite them.
func ForgetCleanups(tb testing.TB) {
	tb.Helper()
	tb.Cleanup(func() {
		for range cleanupSlots {
			tb.Cleanup(func() {})
		}
	})
}
