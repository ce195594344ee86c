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

// buildPrograms extracts and builds the latest release in dir, and finds or builds the current program.
func buildPrograms(dir string) error {
	modules, err := filepath.Abs(filepath.Join(root, "loadtest", "js", "node_modules"))
	if err == nil {
		_, err = os.Stat(modules)
	}
	if err != nil {
		return fmt.Errorf("ClickHouse and the SDKs are not installed (%w); run: make deps", err)
	}
	releasedSource, released = filepath.Join(dir, "source"), filepath.Join(dir, "wedsync-released")
	if err := extractRelease(); err != nil {
		return err
	}
	if err := build(releasedSource, released); err != nil {
		return err
	}
	if current = os.Getenv("WEDSYNC_BINARY"); current == "" {
		current = filepath.Join(dir, "wedsync")
		return build(root, current)
	}
	if current, err = filepath.Abs(current); err == nil {
		_, err = os.Stat(current)
	}
	if err != nil {
		return fmt.Errorf("WEDSYNC_BINARY: %w; build it with: make build", err)
	}
	return nil
}

func build(source, program string) error {
	_, err := command(source, nil, "go", "build", "-trimpath", "-ldflags=-w", "-o", program, "./cmd/wedsync")
	return err
}

// extractRelease writes the files of the commit that the Makefile names as RELEASED to releasedSource.
func extractRelease() error {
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
	if err := os.Mkdir(releasedSource, 0o750); err != nil {
		return err
	}
	_, err = command(releasedSource, files, "tar", "-x")
	return err
}

// command runs a command without a timeout and returns its standard output.
func command(dir string, in []byte, name string, args ...string) ([]byte, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Stdin = dir, bytes.NewReader(in)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // as in "make build", to share its cache
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w\n%s", name, strings.Join(args, " "), err, &stderr)
	}
	return out, nil
}
