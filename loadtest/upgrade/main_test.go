// Package upgrade tests the upgrade to the current program. It must open the archived data of every release, continue the work of
// the latest release, run in a cluster with it, and offer its commands, settings, routes and metrics.
//
// The latest release is built from the repository's history. WEDSYNC_BINARY names the current program, which is built if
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
