package e2e_test

import (
	"bufio"
	"errors"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// The cluster demo survives its crash, stays up for the commands that it suggests, and leaves nothing behind after Ctrl-C.
func TestClusterDemo(t *testing.T) {
	t.Parallel()
	temporary := t.TempDir()
	env := append(os.Environ(), "TMPDIR="+temporary, "GOCOVERDIR="+coverageDir(t))
	demo := exec.CommandContext(t.Context(), binary(t), "demo", "--cluster", "--serve", "--timeout=10m")
	demo.Env = append([]string{"WEDSYNC_LOG_SHARDS=invalid"}, env...) // the user's settings must not reach the nodes
	story := startUntil(t, demo, "Press Ctrl-C")

	for _, want := range []string{
		`(?s)sees 4 nodes up.*kill -9.*leads the log now.*has taken over.*sees 3 nodes up.*sees 4 nodes up`,
		`WebSocket +15:00 → 16:00 → 17:00\n`,
		`CRM +15:00 .*17:00[^→\n]*\n`, // each call writes the current wedding, so a repeated one may skip 16:00
		`system +15:00 .*17:00[^→\n]*\n`,
		`mailbox +15:00 .*16:00 .*17:00[^→\n]*\n`,
		`delivered +99.5 % +100.0 % .* met\n`,
		`within 5s .* (met\s+✓.*Both objectives are met|missed\s+✗.*An objective is missed)`, // a busy machine can miss it
	} {
		if !regexp.MustCompile(want).MatchString(story) {
			t.Errorf("the output does not match %s:\n%s", want, story)
		}
	}

	leader := regexp.MustCompile(`(node-\d) +up +\S+ +leader`).FindStringSubmatch(story)
	if len(leader) < 2 || !strings.Contains(story, leader[1]+", which led the log, is dead") {
		t.Errorf("the demo did not kill the node that it first listed as the leader:\n%s", story)
	}

	suggested := regexp.MustCompile(`(?m)^ +(export|wedsync members|wedsync analytics).*$`).FindAllString(story, -1)
	script := strings.ReplaceAll(strings.Join(suggested, "\n"), " wedsync ", ` "$0" `) // the binary may have another name
	testkit.Eventually(t, "the suggested commands to work", func() (string, bool) {
		shell := exec.CommandContext(t.Context(), "sh", "-ec", script, binary(t))
		shell.Env = env
		out, err := shell.CombinedOutput()
		return string(out), err == nil && regexp.MustCompile(`(?s)edge-1.*florist +delivered`).Match(out)
	})

	if err := errors.Join(demo.Process.Signal(os.Interrupt), demo.Wait()); err != nil {
		t.Errorf("after Ctrl-C: %v", err)
	}
	if files, err := os.ReadDir(temporary); err != nil || len(files) > 0 {
		t.Errorf("files left behind: %v, %v", files, err)
	}
	children := regexp.MustCompile(`\(pid (\d+)\)`).FindAllStringSubmatch(story, -1)
	if len(children) != 6 {
		t.Errorf("the demo started %v, want ClickHouse, four nodes and one restart", children)
	}
	for _, child := range children {
		if pid, _ := strconv.Atoi(child[1]); syscall.Kill(pid, 0) == nil {
			t.Errorf("process %d is still running", pid)
		}
	}
}

// startUntil starts a command, and returns its output up to the line that begins with last.
func startUntil(t *testing.T, cmd *exec.Cmd, last string) string {
	t.Helper()
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // in case the test ends early
	var text strings.Builder
	for lines := bufio.NewScanner(out); lines.Scan(); {
		text.WriteString(lines.Text() + "\n")
		if strings.HasPrefix(lines.Text(), last) {
			return text.String()
		}
	}
	t.Fatalf("the command ended early: %v\n%s", cmd.Wait(), &text)
	return ""
}
