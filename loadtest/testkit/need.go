package testkit

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
)

// Part is something besides Go that a test needs. Any value other than these constants names a program on the PATH.
type Part string

// The parts that are more than one program on the PATH.
const (
	Chromium          Part = "Chromium"
	ClickHouse        Part = "ClickHouse" // a binary or the library
	ClickHouseLibrary Part = "ClickHouse's library"
	Dovecot           Part = "Dovecot"
	Linux             Part = "Linux"
	NodeJS            Part = "Node.js with the npm packages"
	PostgreSQL        Part = "PostgreSQL"
	Radicale          Part = "Radicale"
	SecondLoopback    Part = "the loopback address 127.0.0.2"
	Tinyproxy         Part = "tinyproxy"
)

// Need skips the test if this machine lacks any of the parts. If the environment variable CI is set, the test fails instead.
// "make test" ends with a list of the missing parts, which it takes from the lines that Need logs.
func Need(tb testing.TB, parts ...Part) {
	tb.Helper()
	dependOnRepository()
	complete := true
	for _, part := range parts {
		if found, remedy := part.find(); !found {
			tb.Logf("missing part: %s; %s", part, remedy)
			complete = false
		}
	}
	if complete {
		return
	}
	if os.Getenv("CI") != "" {
		tb.Fatal("CI is set, so a missing part is a failure")
	}
	tb.SkipNow() //nolint:forbidigo // The report lists it, and CI never gets here.
}

// find reports whether this machine has the part, and how to get it.
func (p Part) find() (found bool, remedy string) {
	switch p {
	case Chromium:
		found = onPath("chromium-headless-shell") || onPath("chromium")
		return found, "put chromium-headless-shell or chromium on the PATH (Debian: apt-get install chromium-headless-shell)"
	case ClickHouse:
		library, _ := ClickHouseLibrary.find()
		found = library || onPath("clickhouse") || os.Getenv("WEDSYNC_CHDB") != ""
		return found, `put clickhouse 26 or newer (from clickhouse.com) on the PATH, or, on x86-64 Linux, install Node.js 26 or newer and run "make test"`
	case ClickHouseLibrary:
		found = inRepository("loadtest/js/node_modules/@chdb/lib-linux-x64-gnu/libchdb.so")
		return found, `on x86-64 Linux, install Node.js 26 or newer and run "make test"`
	case Dovecot:
		return inRepository(".tools/dovecot"), `run "make test" on a system whose apt has Dovecot 2.3, such as a Debian 12 container`
	case Linux:
		return runtime.GOOS == "linux", "run the tests in a Linux container or virtual machine"
	case NodeJS:
		found = onPath("node") && inRepository("loadtest/js/node_modules/centrifuge")
		return found, `install Node.js 26 or newer, and run "make test"`
	case PostgreSQL:
		unpacked := inRepository(".tools/postgres") || exists(os.Getenv("WEDSYNC_TEST_POSTGRES"))
		installed := onPath("initdb") && onPath("pgbouncer")
		return unpacked || installed, `put initdb, postgres and pgbouncer on the PATH, or run "make test" on a system with apt`
	case Radicale:
		return onPath("radicale") || inRepository(".tools/radicale"), `put radicale on the PATH, or run "make test" on a system with apt`
	case SecondLoopback:
		return canListen("127.0.0.2:0"), `on macOS, run "sudo ifconfig lo0 alias 127.0.0.2"`
	case Tinyproxy:
		return onPath("tinyproxy") || inRepository(".tools/tinyproxy"), `put tinyproxy on the PATH, or run "make test" on a system with apt`
	default:
		return onPath(string(p)), "install it, and put it on the PATH"
	}
}

func onPath(program string) bool {
	_, err := exec.LookPath(program)
	return err == nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// inRepository reports whether a path exists in the module that contains the working directory.
func inRepository(path string) bool {
	root, err := os.Getwd()
	if err != nil {
		return false
	}
	for !exists(filepath.Join(root, "go.mod")) && root != filepath.Dir(root) {
		root = filepath.Dir(root)
	}
	return exists(filepath.Join(root, path))
}

func canListen(address string) bool {
	listener, err := new(net.ListenConfig).Listen(context.Background(), "tcp", address)
	return err == nil && listener.Close() == nil
}
