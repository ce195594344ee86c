package upgrade_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// release is the commit that counts as released.
const release = "c77197bcaf2ec403193110a5666e42d3284a7591"

// programs are what the tests run.
var programs struct {
	today, released string
	source          string // folder with what was released
	endToEnd        string // the tests of loadtest/e2e in it
	commands        string // those of cmd/wedsync
}

// startToday is added to the released tests of the command line: their binary stands for the program, and becomes
// today's where that is to be a node.
const startToday = `package main

import (
	"os"
	"syscall"
)

func init() {
	if os.Getenv(asCommand) != "" && len(os.Args) > 1 && os.Args[1] == "serve" {
		panic(syscall.Exec(os.Getenv("WEDSYNC_BINARY"), os.Args, os.Environ()))
	}
}
`

// prepare builds the programs in a folder.
func prepare(dir string) error {
	root, err := filepath.Abs(filepath.Join("..", ".."))
	if err != nil {
		return err
	}
	for _, commit := range []string{release, lenient} {
		if _, err := command(root, nil, "git", "cat-file", "-e", commit+"^{commit}"); err != nil {
			return fmt.Errorf("this clone lacks the commit; run: git fetch --depth=1 origin %s", commit)
		}
	}
	modules := filepath.Join(root, "loadtest", "js", "node_modules")
	if _, err := os.Stat(modules); err != nil {
		return fmt.Errorf("ClickHouse and the SDKs are not installed (%w); run: make deps", err)
	}
	named := os.Getenv("WEDSYNC_BINARY")
	if named != "" {
		if programs.today, err = filepath.Abs(named); err == nil {
			_, err = os.Stat(programs.today)
		}
		if err != nil {
			return fmt.Errorf("WEDSYNC_BINARY: %w; build it with: make build", err)
		}
	}

	programs.source = filepath.Join(dir, "source")
	if err := extract(root, programs.source, modules); err != nil {
		return err
	}
	build := func(from, name, verb string, args ...string) (path string) {
		path = filepath.Join(dir, name)
		if err == nil {
			_, err = command(from, nil, "go", append([]string{verb, "-trimpath", "-o", path}, args...)...)
		}
		return path
	}
	programs.released = build(programs.source, "wedsync-released", "build", "./cmd/wedsync")
	programs.endToEnd = build(programs.source, "e2e.test", "test", "-c", "./loadtest/e2e")
	programs.commands = build(programs.source, "wedsync.test", "test", "-c", "./cmd/wedsync")
	if named == "" {
		programs.today = build(root, "wedsync-today", "build", "./cmd/wedsync")
	}
	return err
}

// strict are the files of the released simulators that want null for what an event does not say, by which CRMs erase
// what they have. Those of a later commit, which take either, stand in for them.
var strict = []string{"photocrm.go", "clients.go"}

const lenient = "a167d72e050da699169bb94f5468f62c368abf9e"

// extract writes what was released into a folder, with today's npm modules.
func extract(root, to, modules string) error {
	files, err := command(root, nil, "git", "archive", "--format=tar", release)
	if err != nil {
		return err
	}
	if err := os.Mkdir(to, 0o750); err != nil {
		return err
	}
	if _, err := command(to, files, "tar", "-x"); err != nil {
		return err
	}
	if err := os.Symlink(modules, filepath.Join(to, "loadtest", "js", "node_modules")); err != nil {
		return err
	}
	for _, name := range strict {
		text, err := command(root, nil, "git", "show", lenient+":loadtest/vendors/"+name)
		if err == nil {
			err = os.WriteFile(filepath.Join(to, "loadtest", "vendors", name), text, 0o600)
		}
		if err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(to, "cmd", "wedsync", "today_test.go"), []byte(startToday), 0o600)
}

// command runs a command to its end, however long a build takes. What "make build" has compiled is used again.
func command(dir string, in []byte, name string, args ...string) (out []byte, err error) {
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Stdin = dir, bytes.NewReader(in)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	var said bytes.Buffer
	cmd.Stderr = &said
	if out, err = cmd.Output(); err != nil {
		return nil, fmt.Errorf("%s %s: %w\n%s", name, strings.Join(args, " "), err, &said)
	}
	return out, nil
}
