// Package upgrade tests compatibility with the released commits: the current program must open their data, offer their
// commands, settings, routes and metrics, run in a cluster with the latest one, and pass their end-to-end tests.
//
// The releases are built from the repository's history. CI passes -latest, and opens the older releases' data from the
// archives in testdata.
//
// WEDSYNC_BINARY names the current program, which is built if
// the variable is not set. The tests compare what programs read, and not sentences for people.
package upgrade_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"testing"
	"time"
)

func TestMain(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) int {
	if flag.Parse(); testing.Short() {
		return 0 // every test here starts child processes
	}
	dir, err := os.MkdirTemp("", "wedsync-upgrade-*")
	if err == nil {
		defer func() { _ = os.RemoveAll(dir) }()
		err = buildPrograms(dir) // before the tests' timeouts start
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return m.Run()
}

// within returns a context that ends with the test or after limit, which only a failing test reaches.
func within(t *testing.T, limit time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	t.Cleanup(cancel)
	return ctx
}
