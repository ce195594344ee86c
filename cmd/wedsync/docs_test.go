package main

import (
	"context"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// asCommand is the environment variable that makes the test binary act as the wedsync command. See TestMain.
const asCommand = "WEDSYNC_TEST_AS_COMMAND"

// within is how long a test waits for a command or its effect.
const within = 2 * testkit.Timeout

var spaces = regexp.MustCompile(`[ \r]+`)

// normalizeSpace collapses runs of spaces and converts the CRLF line endings of emails to LF.
func normalizeSpace(text string) string {
	text = spaces.ReplaceAllString(text, " ")
	return strings.TrimSpace(strings.ReplaceAll(text, " \n", "\n"))
}

// shell runs commands in a temporary directory, with the test binary on the PATH as wedsync.
type shell struct {
	t       *testing.T
	dir     string
	environ []string
}

func newShell(t *testing.T) *shell {
	t.Helper()
	testkit.Integration(t)
	s := &shell{t: t, dir: t.TempDir()}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(self, filepath.Join(s.dir, "wedsync")); err != nil {
		t.Fatal(err)
	}
	modules, err := filepath.Abs("../../loadtest/js/node_modules") // contains the ClickHouse engine
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(modules, filepath.Join(s.dir, "node_modules")); err != nil {
		t.Fatal(err)
	}
	s.environ = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "WEDSYNC_") })
	s.environ = append(s.environ, "PATH="+s.dir+":"+os.Getenv("PATH"), asCommand+"=1", "GOCOVERDIR="+t.TempDir())
	return s
}

// run runs a command in bash and returns its combined output.
func (s *shell) run(command string) string {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), within)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", command)
	cmd.Dir, cmd.Env, cmd.WaitDelay = s.dir, s.environ, time.Second
	out, err := cmd.CombinedOutput()
	if err != nil && len(out) == 0 {
		return err.Error()
	}
	return normalizeSpace(string(out))
}

// TestEmbeddingExamplesExist checks that every example listed in docs/build/embedding.md exists.
func TestEmbeddingExamplesExist(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../docs/build/embedding.md")
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for row := range strings.Lines(string(text)) {
		cells := strings.Split(row, "|")
		for _, named := range regexp.MustCompile("`([a-z/]+)`, `(Example[A-Za-z_]+)`").FindAllStringSubmatch(cells[len(cells)-min(2, len(cells))], -1) {
			found++
			code, err := os.ReadFile("../../" + named[1] + "/example_test.go")
			if err != nil || !strings.Contains(string(code), "func "+named[2]+"()") {
				t.Errorf("%s has no %s: %v", named[1], named[2], err)
			}
		}
	}
	if found < 10 {
		t.Errorf("found only %d examples in the page", found)
	}
}

func TestTheIndexListsEveryPage(t *testing.T) {
	t.Parallel()
	docs := os.DirFS("../../docs")
	index, err := fs.ReadFile(docs, "README.md")
	if err != nil {
		t.Fatal(err)
	}
	pages, err := fs.Glob(docs, "*/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("found %d pages: %v", len(pages), err)
	}
	for _, page := range pages {
		if !strings.Contains(string(index), "("+page+")") {
			t.Errorf("docs/README.md does not list %s", page)
		}
	}
}
