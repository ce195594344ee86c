//go:build linux && amd64 && !static

package embedded_test

import (
	"os"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/analytics/embedded"
)

func TestRunLibrary(t *testing.T) {
	t.Parallel()
	if err := embedded.RunLibrary("/no/libchdb.so", []string{"clickhouse"}); err == nil || !strings.Contains(err.Error(), "/no/libchdb.so") {
		t.Errorf("a missing library: %v", err)
	}
	if err := embedded.RunLibrary("libc.so.6", []string{"clickhouse"}); err == nil || !strings.Contains(err.Error(), embedded.InstallCommand) {
		t.Errorf("another library: %v", err)
	}
}

// The install command names the release that the tests use.
func TestInstallCommandBringsTheTestedRelease(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../loadtest/js/package.json")
	if err != nil {
		t.Fatal(err)
	}
	name, version, _ := strings.Cut(strings.TrimPrefix(embedded.InstallCommand, "npm install @chdb/"), "@")
	if !strings.Contains(string(text), `"@chdb/`+name+`": "`+version+`"`) {
		t.Errorf("package.json has another release than %q", embedded.InstallCommand)
	}
	if manual, err := os.ReadFile("../../docs/operate/install.md"); err != nil || !strings.Contains(string(manual), name+"@"+version) {
		t.Errorf("docs/operate/install.md has another release than %q: %v", embedded.InstallCommand, err)
	}
}
