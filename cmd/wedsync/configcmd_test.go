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
		{[]string{"-c", file, "--set", "delivery.maxConcurrentWebhooks=100"}, 0, "valid", "maxConcurrentWebhooks is 100"},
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

func TestConfigCheckNamesItsSources(t *testing.T) {
	t.Parallel()
	for script, want := range map[string][]string{
		"": {"file read: none", "variables read: none"},
		"echo 'data: here' >wedsync.yaml; export WEDSYNC_LOGGING_LEVEL=warn": {"file read: wedsync.yaml", "variables read: WEDSYNC_LOGGING_LEVEL"},
		"echo 'data: here' >wedsync.yml":                                     {"wedsync.yml: rename it"},
		"echo 'data: here' >wedsync.yml; export WEDSYNC_CONFIG=wedsync.yml":  {"file read: wedsync.yml"},
		"export WEDSYNC_CLUSTR_KEY=hunter2":                                  {"WEDSYNC_CLUSTR_KEY: unknown variable; did you mean WEDSYNC_CLUSTER_KEY?"},
		"export WEDSYNC_CONFETTI=1":                                          {"WEDSYNC_CONFETTI: unknown variable"},
		"export WEDSYNC_PORT=9000":                                           {"WEDSYNC_PORT: unknown variable"},
		"export WEDSYNC_KEY=hunter2 WEDSYNC_EDGE_SERVICE_HOST=10.0.0.1 WEDSYNC_PORT=tcp://10.0.0.1:80 WEDSYNC_PORT_80_TCP_PROTO=tcp": {"variables read: none"},
		"printf 'ws:\\n  origins:\\n  - #a\\n' >wedsync.yaml":                                                                        {"wedsync.yaml:2: ws.origins has an item without a value"},
		"echo 'data: ! here' >wedsync.yaml":                                                                                          {"wedsync.yaml:1: text that begins with ! needs quotes"},
	} {
		got := newShell(t).run(script + "\nwedsync config check 2>&1 | cat")
		for _, part := range want {
			if !strings.Contains(got, part) {
				t.Errorf("after %q, the output lacks %q:\n%s", script, part, got)
			}
		}
		if strings.Contains(got, "valid:") != strings.Contains(want[0], " read: ") || strings.Contains(got, "hunter2") {
			t.Errorf("after %q, the output has the wrong verdict or a value:\n%s", script, got)
		}
	}
}
