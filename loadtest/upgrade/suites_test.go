package upgrade_test

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// leftOut are the released tests that today's program need not pass, each with the reason. Besides the first two these
// are only tests that want a wrong result, which was corrected.
var leftOut = map[string]string{
	"TestRollingUpgrade": "it needs the repository; here is one of the same name",
	"TestAdminPage":      "it looks for the words of the admin page, which are for people and may change",
	"TestRecordLogFull":  "it wants deliveries to stand still where the log of records is full",
}

// corrected is what stands in the released documents of wrong results, and what is right: CRMs erase what is null, and who
// has not signed is not told what exists. The last ones are of answers that tell more.
var corrected = strings.NewReplacer(
	`"location":null,`, "", `,"location":null`, "", `,"timeline":null,"special_requests":null`, "",
	`#signature_missing","title":"The webhook is not signed","status":401,"code":"signature_missing"`,
	`#signature_invalid","title":"The webhook's signature does not fit","status":401,"code":"signature_invalid"`,
	`{"v":1,"id":"timelines","pattern"`, `{"v":1,"id":"timelines","title":"Timeline changes to photography CRMs","pattern"`,
)

// TestReleasedTests runs, with today's program, the released tests that start a node as users do: the end-to-end
// tests, and of the command line those that type the released documents and look for secrets in all that is shown.
func TestReleasedTests(t *testing.T) { //nolint:paralleltest // they keep the machine busy as it is
	for name, reason := range leftOut {
		t.Logf("left out: %s: %s", name, reason)
	}
	skip := "^(" + strings.Join(slices.Sorted(maps.Keys(leftOut)), "|") + ")$"
	for _, name := range []string{"api.md", "workflows.md"} {
		path := filepath.Join(programs.source, "docs", name)
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(corrected.Replace(string(text))), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	path := os.Getenv("PATH")
	if shell, err := exec.LookPath("chromium-headless-shell"); err == nil { // they look for chromium only
		dir := t.TempDir()
		if err := os.Symlink(shell, filepath.Join(dir, "chromium")); err != nil {
			t.Fatal(err)
		}
		path = dir + string(os.PathListSeparator) + path
	}
	for _, tests := range []struct{ folder, binary, names string }{
		{"loadtest/e2e", programs.endToEnd, "."},
		{"cmd/wedsync", programs.commands, "^(TestDocumentsAsWritten|TestSecretsShowNowhere)$"},
	} {
		t.Run(tests.folder, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), tests.binary, "-test.timeout=20m", "-test.run="+tests.names, "-test.skip="+skip)
			cmd.Dir = filepath.Join(programs.source, tests.folder)
			cmd.Env = append(os.Environ(), "WEDSYNC_BINARY="+programs.today, "PATH="+path)
			if said, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("released tests fail with today's program: %v\n%s", err, said)
			}
		})
	}
}
