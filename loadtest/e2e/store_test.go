package e2e_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// outcome is the output and exit code of a command.
type outcome struct {
	stdout, stderr string
	code           int
}

// wedsync runs a command and waits for it to exit.
func wedsync(ctx context.Context, t *testing.T, args ...string) outcome {
	t.Helper()
	cmd := exec.CommandContext(ctx, binary(t), args...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	cmd.Env = append(os.Environ(), "GOCOVERDIR="+coverageDir(t))
	err := cmd.Run()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatalf("wedsync %v: %v", args, err)
	}
	return outcome{stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()}
}

// errorLines returns the command's error messages, without its log lines.
func (o outcome) errorLines() string {
	var output []string
	for line := range strings.Lines(o.stderr) {
		if strings.HasPrefix(line, "wedsync: ") {
			output = append(output, strings.TrimSpace(line))
		}
	}
	return strings.Join(output, "\n")
}

// TestStoreRefused starts nodes on data directories that they must not use. Each must exit with code 1 and a
// one-line error that names the cause.
func TestStoreRefused(t *testing.T) {
	t.Parallel()
	serve := func(ctx context.Context, t *testing.T, dir string, flags ...string) outcome {
		t.Helper()
		addr, err := nodeproc.FreeAddress()
		if err != nil {
			t.Fatal(err)
		}
		return wedsync(ctx, t, append([]string{"serve", "--addr", addr, "--data", dir, "--clickhouse", "off", "--log-format", "json"}, flags...)...)
	}
	refused := func(t *testing.T, o outcome, words ...string) {
		t.Helper()
		if o.code != 1 || strings.Count(o.errorLines(), "\n") > 0 {
			t.Errorf("exit code %d, want 1 and one line: %s", o.code, o.stderr)
		}
		for _, w := range words {
			if !strings.Contains(o.errorLines(), w) {
				t.Errorf("the error %q does not contain %q", o.errorLines(), w)
			}
		}
	}
	write := func(t *testing.T, path, text string) {
		t.Helper()
		if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	t.Run("locked", func(t *testing.T) {
		t.Parallel()
		ctx := within(t, 2*time.Minute)
		node := newTestNode(t, "--clickhouse", "off")
		node.start(ctx)
		refused(t, serve(ctx, t, node.Dir), logerr.ErrLocked.Error(), "pid "+strconv.Itoa(node.PID()), filepath.Join(node.Dir, "log"))
		if _, err := node.readiness(ctx); err != nil {
			t.Errorf("the node that owns the directory: %v", err)
		}
		node.stop(ctx)
		// The leftover lock file does not block the next start.
		node.start(ctx)
		node.stop(ctx)
	})
	t.Run("foreign", func(t *testing.T) {
		t.Parallel()
		ctx := within(t, 2*time.Minute)
		dir := t.TempDir()
		write(t, filepath.Join(dir, "log", "holiday.jpg"), "not a log")
		refused(t, serve(ctx, t, dir), "holiday.jpg", logerr.ErrForeign.Error())
		if entries, err := os.ReadDir(filepath.Join(dir, "log")); err != nil || len(entries) != 1 {
			t.Errorf("the foreign directory was modified: %v, %v", entries, err)
		}
	})
	t.Run("newer", func(t *testing.T) {
		t.Parallel()
		ctx := within(t, 2*time.Minute)
		dir := t.TempDir()
		marker := filepath.Join(dir, "log", "wedsync.json")
		write(t, marker, `{"format":3,"mode":"standalone","shards":8,"epoch":"6f2b"}`)
		refused(t, serve(ctx, t, dir), logerr.ErrNewer.Error(), "format 3")
		if text, err := os.ReadFile(marker); err != nil || !strings.Contains(string(text), `"format":3`) {
			t.Errorf("the newer store was modified: %s, %v", text, err)
		}
	})
	t.Run("other mode", func(t *testing.T) {
		t.Parallel()
		ctx := within(t, 2*time.Minute)
		dir := t.TempDir()
		write(t, filepath.Join(dir, "log", "wedsync.json"), `{"format":1,"mode":"cluster","shards":8,"epoch":"6f2b"}`)
		refused(t, serve(ctx, t, dir), `"cluster"`, `"standalone"`)
	})
	t.Run("other shard count", func(t *testing.T) {
		t.Parallel()
		ctx := within(t, 2*time.Minute)
		node := newTestNode(t, "--clickhouse", "off")
		node.start(ctx)
		node.stop(ctx)
		want := &logerr.ShardCountError{Path: filepath.Join(node.Dir, "log"), Stored: 8, Wanted: 4}
		refused(t, serve(ctx, t, node.Dir, "--set", "log.shards=4"), want.Error())
	})
	t.Run("not writable", func(t *testing.T) {
		t.Parallel()
		ctx := within(t, 2*time.Minute)
		dir := t.TempDir()
		write(t, filepath.Join(dir, "log"), "a file where the folder should be")
		refused(t, serve(ctx, t, dir), filepath.Join(dir, "log"))
	})
}
