package upgrade_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// root is the root of the repository.
const root = "../.."

var (
	current        string // the program under test
	released       string // the latest release's program
	releasedSource string // the directory with that release's files
)

// findPrograms finds the current program and the latest release's, and extracts that release's files in dir.
func findPrograms(dir string) (err error) {
	if _, err := os.Stat(filepath.Join(root, "loadtest", "js", "node_modules")); err != nil {
		return fmt.Errorf("ClickHouse and the SDKs are not installed (%w); run: make deps", err)
	}
	if current, err = programIn("WEDSYNC_BINARY"); err != nil {
		return err
	}
	if released, err = programIn("WEDSYNC_TEST_RELEASED"); err != nil {
		return err
	}
	releasedSource = filepath.Join(dir, "source")
	return extractRelease(releasedSource)
}

// programIn returns the absolute path of the program that an environment variable names.
func programIn(variable string) (string, error) {
	path := os.Getenv(variable)
	if path == "" {
		return "", fmt.Errorf("%s is not set; run: make upgrade", variable)
	}
	if _, err := os.Stat(path); err != nil {
		return "", fmt.Errorf("%s: %w; run: make upgrade", variable, err)
	}
	return filepath.Abs(path)
}

// extractRelease creates dir, and fills it with the commit that the Makefile names as RELEASED.
func extractRelease(dir string) error {
	makefile, err := os.ReadFile(filepath.Join(root, "Makefile"))
	if err != nil {
		return err
	}
	_, rest, _ := strings.Cut(string(makefile), "\nRELEASED := ")
	commit, _, _ := strings.Cut(rest, "\n")
	files, err := command(root, nil, "git", "archive", "--format=tar", commit)
	if err != nil {
		return fmt.Errorf("%w\nif this clone lacks the commit, run: git fetch --unshallow", err)
	}
	if err := os.Mkdir(dir, 0o750); err != nil {
		return err
	}
	_, err = command(dir, files, "tar", "-x")
	return err
}

// command runs a command without a timeout and returns its standard output.
func command(dir string, in []byte, name string, args ...string) ([]byte, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Stdin = dir, bytes.NewReader(in)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w\n%s", name, strings.Join(args, " "), err, &stderr)
	}
	return out, nil
}
