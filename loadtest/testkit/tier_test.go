package testkit_test

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

// A name such as TestLongInputIsShortened would take an ordinary test out of "make test" by accident.
func TestOnlyIntegrationTestsAreCalledLong(t *testing.T) {
	t.Parallel()
	longTest := regexp.MustCompile(`(?ms)^func (TestLong\w*)\(.*?\n}`)
	repository := os.DirFS("../..")
	found := 0
	err := fs.WalkDir(repository, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == "." {
			return err
		}
		if entry.IsDir() && (strings.HasPrefix(path, ".") || entry.Name() == "node_modules") {
			return fs.SkipDir
		}
		if !strings.HasSuffix(path, "_test.go") {
			return nil
		}
		source, err := fs.ReadFile(repository, path)
		for _, test := range longTest.FindAllStringSubmatch(string(source), -1) {
			found++
			if !strings.Contains(test[0], "testkit.Integration(t)") {
				t.Errorf(`%s: "make test" leaves out %s; rename it, or call testkit.Integration if it is slow`, path, test[1])
			}
		}
		return err
	})
	if err != nil || found == 0 {
		t.Fatalf("found %d long tests: %v", found, err)
	}
}
