package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The printed example is a valid configuration, and checking it does not start a node.
func TestConfigIsCheckedByCommand(t *testing.T) {
	t.Parallel()
	example := wedsync(t, "config", "example")
	file := filepath.Join(t.TempDir(), "node.yaml")
	if err := os.WriteFile(file, []byte(example.out), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args   []string
		code   int
		stdout string
		stderr string
	}{
		{[]string{"-c", file}, 0, "valid: the node listens on 127.0.0.1:8080", ""},
		{[]string{"-c", file, "--addr", "127.0.0.1:9", "--data", "/srv/wedsync", "--json"}, 0, `"data": "/srv/wedsync"`, ""},
		{[]string{"-c", file, "--set", "log.eventAge=2m", "--log-level", "loud"}, exitUsage, "", "log.eventAge"},
		{[]string{"-c", file + ".yml"}, exitFailed, "", file + ".yml"},
	} {
		got := wedsync(t, append([]string{"config", "check"}, c.args...)...)
		if got.code != c.code || !strings.Contains(got.out, c.stdout) || !strings.Contains(got.errors, c.stderr) {
			t.Errorf("%v: %+v", c.args, got)
		}
	}
	if _, err := os.Stat("data"); err == nil {
		t.Error("checking made the node's folder")
	}
}
