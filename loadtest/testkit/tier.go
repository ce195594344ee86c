package testkit

import "testing"

// Integration skips the test under "go test -short". Call it from every test or fixture that
// needs ClickHouse, a browser, a child process or more than one node.
func Integration(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip(`integration test: run it without -short, or with "make test" and "make verify"`) //nolint:forbidigo // A later tier runs it.
	}
}
