// Package upgrade tests the upgrade to the current program. It must open the archived data of every release, continue the work of
// the latest release, run in a cluster with it, and offer its commands, settings, routes and metrics.
//
// WEDSYNC_BINARY names the current program, and WEDSYNC_TEST_RELEASED the latest release's. "make upgrade" builds both,
// and sets the variables. The tests compare what programs read, and not sentences for people.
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
		err = findPrograms(dir)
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
