package e2e_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// testNode is a node that can be restarted. Each of its processes uses the same data directory and address.
type testNode struct {
	t          *testing.T
	cfg        nodeproc.Config
	proc       *nodeproc.Node // the most recently started process
	api        *nodeproc.Client
	stderrPath string // file that collects the standard error of all processes
}

// newTestNode prepares a node with the given "wedsync serve" flags, but does not start it.
func newTestNode(t *testing.T, flags ...string) *testNode {
	t.Helper()
	dir := t.TempDir()
	addr, err := nodeproc.FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	s := &testNode{t: t, stderrPath: filepath.Join(t.TempDir(), "stderr")}
	file, err := os.OpenFile(s.stderrPath, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	s.cfg = nodeproc.Config{
		Binary: binary(t), Dir: filepath.Join(dir, "data"), Addr: addr, Stderr: file,
		// checkStderr reports data races, so they need not change the exit code.
		Env: []string{"GOCOVERDIR=" + coverageDir(t), "GORACE=exitcode=0"},
		Flags: append([]string{
			"--insecure", "--name", "e2e", "--log-format", "json", "--set", "delivery.allowPrivate=127.0.0.0/8",
		}, flags...),
	}
	t.Cleanup(func() {
		if s.proc != nil {
			s.proc.Kill()
		}
		if s.api != nil {
			s.api.Close()
		}
		_ = file.Close()
		s.checkStderr()
	})
	return s
}

// start starts the node and waits until it is ready.
func (s *testNode) start(ctx context.Context) {
	s.t.Helper()
	s.launch()
	s.ready(ctx)
}

// launch starts the node without waiting for it.
func (s *testNode) launch() {
	s.t.Helper()
	var err error
	if s.proc, err = nodeproc.Start(s.cfg); err != nil {
		s.t.Fatal(err)
	}
}

func (s *testNode) ready(ctx context.Context) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(ctx, testkit.Timeout)
	defer cancel()
	err := s.proc.Ready(ctx)
	if err == nil && s.api == nil {
		if s.api, err = s.proc.Client(); err == nil {
			s.api.HTTP.Timeout = testkit.Timeout
			responses.Watch(s.api.HTTP.Transport)
		}
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// stop shuts the node down gracefully and checks that it exits with code 0.
func (s *testNode) stop(ctx context.Context) {
	s.t.Helper()
	s.stopBy(ctx, syscall.SIGTERM)
}

func (s *testNode) stopBy(ctx context.Context, signal syscall.Signal) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(ctx, testkit.Timeout)
	defer cancel()
	if err := s.proc.StopBy(ctx, signal); err != nil {
		s.t.Fatalf("%v: the node exited with %v, want exit code 0", signal, err)
	}
}

// checkStderr fails the test if the node panicked or had a data race. If the test failed, it logs the node's
// last lines of output.
func (s *testNode) checkStderr() {
	text, err := os.ReadFile(s.stderrPath)
	if err != nil {
		s.t.Error(err)
		return
	}
	for _, alarm := range []string{"\npanic: ", "\nfatal error: ", `"panic":`} {
		if at := bytes.Index(text, []byte(alarm)); at >= 0 {
			s.t.Errorf("the node wrote: %.6000s", text[at:])
		}
	}
	for _, race := range races(text) {
		s.t.Errorf("the node wrote: %.6000s", race)
	}
	if s.t.Failed() {
		lines := strings.Split(strings.TrimSpace(string(text)), "\n")
		s.t.Logf("the node's last lines of output:\n%s", strings.Join(lines[max(0, len(lines)-60):], "\n"))
	}
}

// races returns the data race reports in text. It ignores one race in nats-server 2.15, which stores a file
// store's sync timer after starting it. With our short sync interval, the timer can fire first.
func races(text []byte) [][]byte {
	var found [][]byte
	for {
		_, rest, ok := bytes.Cut(text, []byte("WARNING: DATA RACE"))
		if !ok {
			return found
		}
		report, after, _ := bytes.Cut(rest, []byte("=================="))
		if bytes.Count(report, []byte("(*fileStore).setSyncTimer()")) < 2 {
			found = append(found, report)
		}
		text = after
	}
}

// readiness is the body of /readyz.
type readiness struct {
	Status     string `json:"status"`
	Components map[string]struct {
		Status string `json:"status"`
		Detail string `json:"detail"`
	} `json:"components"`
}

func (s *testNode) readiness(ctx context.Context) (readiness, error) {
	var r readiness
	err := s.api.Call(ctx, http.MethodGet, "/readyz", nil, &r)
	return r, err
}

// awaitComponent waits until /readyz reports the given status for a component, and returns that response.
func (s *testNode) awaitComponent(ctx context.Context, name, status string) readiness {
	s.t.Helper()
	var r readiness
	testkit.Eventually(s.t, name+" to be "+status, func() (string, bool) {
		var err error
		r, err = s.readiness(ctx)
		return fmt.Sprintf("%+v, %v", r, err), err == nil && r.Components[name].Status == status
	})
	return r
}

// metric returns the value of a metric, or 0 if it is absent. The name includes the labels, as in /metrics.
func (s *testNode) metric(ctx context.Context, name string) float64 {
	s.t.Helper()
	text, err := s.api.Send(ctx, http.MethodGet, "/metrics", nil)
	if err != nil {
		s.t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if value, ok := strings.CutPrefix(line, name+" "); ok {
			n, err := strconv.ParseFloat(strings.TrimSpace(value), 64)
			if err != nil {
				s.t.Fatal(err)
			}
			return n
		}
	}
	return 0
}

// checkNoDeadLetters fails the test if any delivery was dead-lettered.
func checkNoDeadLetters(ctx context.Context, t *testing.T, s *testNode) {
	t.Helper()
	var letters struct{ Items []json.RawMessage }
	if err := s.api.Call(ctx, http.MethodGet, "/api/dead-letters", nil, &letters); err != nil || len(letters.Items) > 0 {
		t.Errorf("%d dead letters %.500s, %v", len(letters.Items), letters.Items, err)
	}
}

// addFlags adds flags for the following starts. If a flag is repeated, the last value wins.
func (s *testNode) addFlags(flags ...string) {
	s.cfg.Flags = append(slices.Clone(s.cfg.Flags), flags...)
}
