package e2e_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// TestJavaScriptStartsANode tests the JavaScript package's helper that starts a real node for its users' tests.
func TestJavaScriptStartsANode(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	testkit.Need(t, testkit.NodeJS)
	cmd := exec.CommandContext(t.Context(), "node", "--test", "--test-reporter=tap", "testing.test.js")
	cmd.Dir = filepath.Join("..", "..", "edge", "client", "js")
	cmd.Env = append(os.Environ(), "WEDSYNC_BINARY="+binary(t), "GOCOVERDIR="+coverageDir(t))
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, output)
	}
}
