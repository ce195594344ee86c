package main

import (
	"bufio"
	"encoding/json"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// On SIGHUP a node applies the settings that can change, logs those that need a restart, and ignores an invalid
// file.
func TestSIGHUPReloadsConfiguration(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "wedsync.yaml")
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const key, otherKey = "0f3c9a7d51e84b26a0c7d93e5b18f642", "7b2e60d94c1fa835e7d02b6c9f4a1385"
	secrets := func(key string) string { return "api: {key: " + key + "}\nws: {tokenKeys: [" + key + "]}\n" }
	write("logging: {level: info}\n" + secrets(key))
	signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP) // under nohup, the child would otherwise inherit an ignored SIGHUP
	node := exec.CommandContext(t.Context(), self, "serve", "-c", file, "--addr=127.0.0.1:0", "--clickhouse=off", "--data", t.TempDir())
	node.Env = append(os.Environ(), asCommand+"=1", "GOCOVERDIR="+t.TempDir())
	stderr, err := node.StderrPipe()
	if err == nil {
		err = node.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	type logLine struct {
		Message string
		Error   string
		Waits   []string `json:"wait_for_restart"`
	}
	lines := bufio.NewScanner(stderr)
	next := func(message string) logLine {
		t.Helper()
		for lines.Scan() {
			var line logLine
			if json.Unmarshal(lines.Bytes(), &line) == nil && line.Message == message {
				return line
			}
		}
		t.Fatalf("it never says %q", message)
		return logLine{}
	}
	next("serving")
	for _, step := range []struct {
		config, says string
		waits        []string
	}{
		{"logging: {level: info}\nalerts: {every: 1s}\nhttp: {publishRate: 5}\n" + secrets(key), "configuration reloaded", []string{"http.publishRate"}},
		{"loging: {level: info}\n", "configuration is invalid and was not reloaded", nil},
		{"logging: {level: info}\n" + secrets(key), "configuration reloaded", nil},
		{"logging: {level: info}\n" + secrets(otherKey), "configuration reloaded", []string{"api.key", "ws.tokenKeys"}},
	} {
		write(step.config)
		if err := node.Process.Signal(syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
		if got := next(step.says); !slices.Equal(got.Waits, step.waits) {
			t.Errorf("after %q these wait for a restart: %v", step.config, got.Waits)
		}
	}
	if err := node.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := node.Wait(); err != nil {
		t.Error(err)
	}
}
