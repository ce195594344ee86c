package e2e_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// TestJavaScriptStartsANode tests the JavaScript package's helper that starts a real node for its users' tests.
func TestJavaScriptStartsANode(t *testing.T) {
	t.Parallel()
	runNodeTest(t, filepath.Join("..", "..", "edge", "client", "js"), "testing.test.js")
}

// TestCrashOfAnAppWithAnOutbox runs the outbox example of docs/backend.md, and kills it between its steps.
func TestCrashOfAnAppWithAnOutbox(t *testing.T) {
	t.Parallel()
	runNodeTest(t, filepath.Join("..", "js"), "outbox.test.mjs")
}

func runNodeTest(t *testing.T, dir, file string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "node", "--test", "--test-reporter=tap", file)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "WEDSYNC_BINARY="+binary(t), "GOCOVERDIR="+coverageDir(t))
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, output)
	}
}
