package testkit_test

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// needyTest records what Need does to a test.
type needyTest struct {
	testing.TB
	log strings.Builder
}

func (n *needyTest) Logf(format string, args ...any) { fmt.Fprintf(&n.log, format+"\n", args...) }
func (n *needyTest) Fatal(...any)                    { n.end("failed") }
func (n *needyTest) SkipNow()                        { n.end("skipped") }

func (n *needyTest) end(outcome string) {
	n.log.WriteString(outcome)
	runtime.Goexit()
}

func TestMissingPartFailsOnlyInCI(t *testing.T) {
	const notice = "missing part: no-such-program; install it, and put it on the PATH\n"
	check := func(part testkit.Part, want string) {
		t.Helper()
		test := &needyTest{TB: t}
		var running sync.WaitGroup
		running.Go(func() {
			testkit.Need(test, part, "sh")
			test.end("ran")
		})
		running.Wait()
		if got := test.log.String(); got != want {
			t.Errorf("%s: got %q, want %q", part, got, want)
		}
	}

	t.Setenv("CI", "")
	check("sh", "ran")
	check("no-such-program", notice+"skipped")

	t.Setenv("CI", "true")
	check("sh", "ran")
	check("no-such-program", notice+"failed")
}
