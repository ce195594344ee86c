package e2e_test

import (
	"bufio"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// The cluster demo survives its crash, stays up for the commands that it suggests, and leaves nothing behind after Ctrl-C.
func TestClusterDemo(t *testing.T) { //nolint:tparallel // The subtest must end before the cluster stops.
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

	t.Run("README", func(t *testing.T) { runReadmeClient(t, regexp.MustCompile(`WEDSYNC_ADDR=\S+`).FindString(story)) })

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

// runReadmeClient runs the README's client with the demo's address, and waits for the last line that the README shows.
func runReadmeClient(t *testing.T, addr string) {
	t.Helper()
	testkit.Need(t, testkit.NodeJS)
	root := must.Get(filepath.Abs("../.."))
	readme := string(must.Get(os.ReadFile(filepath.Join(root, "README.md"))))
	example := regexp.MustCompile("(?s)```js\n(.*?)```.*?\n([^\n]+)\n```\n").FindStringSubmatch(readme)
	if example == nil {
		t.Fatal("the README has no client")
	}

	dir := t.TempDir() // the links stand in for npm install
	must.Do(os.MkdirAll(filepath.Join(dir, "node_modules", "@wedsync"), 0o700))
	for name, source := range map[string]string{"centrifuge": "loadtest/js/node_modules/centrifuge", "@wedsync/client": "edge/client/js"} {
		must.Do(os.Symlink(filepath.Join(root, source), filepath.Join(dir, "node_modules", name)))
	}
	must.Do(os.WriteFile(filepath.Join(dir, "client.mjs"), []byte(example[1]), 0o600))

	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	client := exec.CommandContext(ctx, "node", "--no-webstorage", "client.mjs")
	client.Dir, client.Env = dir, append(os.Environ(), addr)
	startUntil(t, client, example[2])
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
