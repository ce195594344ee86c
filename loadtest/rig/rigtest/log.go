package rigtest

import (
	"context"
	"strings"
	"syscall"
	"testing"

	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// stackDump begins the stacks that a Go program prints after SIGQUIT.
const stackDump = "SIGQUIT: quit"

// checkLog fails the test if the node panicked or had a data race. If the test has failed, it logs the node's last lines.
func checkLog(tb testing.TB, n *rig.Node) {
	tb.Helper()
	log, err := n.Log()
	if err != nil {
		tb.Error(err)
	}
	for _, alarm := range alarms(log) {
		tb.Errorf("%s wrote: %.6000s", n.Name, alarm)
	}
	if tb.Failed() {
		const shown = 60
		messages, _, _ := strings.Cut(log, stackDump)
		lines := strings.Split(strings.TrimSpace(messages), "\n")
		tb.Logf("the last lines of %s:\n%s", n.Name, strings.Join(lines[max(0, len(lines)-shown):], "\n"))
	}
}

// alarms returns the panics and the data races in a node's log. It ignores one race in nats-server 2.15, which stores a
// file store's sync timer after starting it. With our short sync interval, the timer can fire first.
func alarms(log string) (found []string) {
	log = "\n" + log
	for _, mark := range []string{"\npanic: ", "\nfatal error: ", `"panic":`} {
		if at := strings.Index(log, mark); at >= 0 {
			found = append(found, log[at:])
		}
	}
	for _, rest := range strings.Split(log, "WARNING: DATA RACE")[1:] {
		report, _, _ := strings.Cut(rest, "==================")
		if strings.Count(report, "(*fileStore).setSyncTimer()") < 2 {
			found = append(found, report)
		}
	}
	return found
}

// mainStack ends a node that hangs, and returns the stack of its main goroutine. It is empty if the node has already exited.
func mainStack(ctx context.Context, n *rig.Node) string {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), testkit.Timeout)
	defer cancel()
	_ = n.Process.StopBy(ctx, syscall.SIGQUIT) // the exit code is never 0
	log, _ := n.Log()                          // checkLog reports the error
	_, stacks, _ := strings.Cut(log, stackDump)
	_, stack, _ := strings.Cut(stacks, "\ngoroutine 1 ")
	stack, _, _ = strings.Cut(stack, "\n\n")
	return stack
}
