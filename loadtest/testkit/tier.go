package testkit

import (
	"os"
	"strings"
	"testing"
)

// Integration skips the test under "go test -short". Call it from every test or fixture that
// needs ClickHouse, a browser, a child process or more than one node.
func Integration(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip(`integration test: run it without -short, or with "make test" and "make verify"`) //nolint:forbidigo // A later tier runs it.
	}
	dependOnRepository()
}

// WholeNode leaves the test to "make verify", unless its name begins with TestScene. Call it from every test or fixture that
// starts a whole node, or needs a database as one does.
func WholeNode(tb testing.TB) {
	tb.Helper()
	if !strings.HasPrefix(tb.Name(), "TestScene") {
		Variant(tb)
	}
}

// Variant leaves the test to "make verify". Call it from a costly test whose behavior another test covers in "make test".
func Variant(tb testing.TB) {
	tb.Helper()
	if os.Getenv("WEDSYNC_TEST_SCENES_ONLY") != "" {
		tb.Skip("left to make verify") //nolint:forbidigo // The report lists it for the later tier.
	}
}

// dependOnRepository keeps Go from using a cached result after a change to the built program, or to a file that only a child process
// reads. Go notices the variables that a test reads, and "make test" sets this one to a checksum of those files.
func dependOnRepository() { _ = os.Getenv("WEDSYNC_TEST_INPUTS") }
