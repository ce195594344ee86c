package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// asCommand is the environment variable that makes the test binary act as the wedsync command. See TestMain.
const asCommand = "WEDSYNC_TEST_AS_COMMAND"

// within is how long a test waits for a command or its effect.
const within = 2 * testkit.Timeout

// docCommand is a command from a documentation page, with its expected output.
type docCommand struct {
	line    int
	command string
	output  []string
}

// readDocCommands returns the commands in a page's console blocks. A command starts with "$ " and continues on
// lines that start with "> ". The other lines are its expected output.
func readDocCommands(t *testing.T, path string) []docCommand {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var all []docCommand
	inside := false
	for i, line := range strings.Split(string(text), "\n") {
		switch {
		case strings.HasPrefix(line, "```"):
			inside = line == "```console"
		case !inside:
		case strings.HasPrefix(line, "$ "):
			all = append(all, docCommand{line: i + 1, command: line[2:]})
		case strings.HasPrefix(line, "> "):
			all[len(all)-1].command += "\n" + line[2:]
		default:
			all[len(all)-1].output = append(all[len(all)-1].output, line)
		}
	}
	return all
}

// pattern returns a regular expression for the expected output. It ignores column widths.
func (c docCommand) pattern() *regexp.Regexp {
	text := regexp.QuoteMeta(normalizeSpace(strings.Join(c.output, "\n")))
	for name, form := range map[string]string{
		"<id>": `[A-Za-z0-9_-]+`, "<n>": `[0-9.]+`, "<time>": `[0-9][0-9:.TZ +-]*[0-9Z]`, regexp.QuoteMeta("..."): `[^\n]*`,
	} {
		text = strings.ReplaceAll(text, name, form)
	}
	return regexp.MustCompile("^" + text + "$")
}

var spaces = regexp.MustCompile(`[ \r]+`)

// normalizeSpace collapses runs of spaces and converts the CRLF line endings of emails to LF.
func normalizeSpace(text string) string {
	text = spaces.ReplaceAllString(text, " ")
	return strings.TrimSpace(strings.ReplaceAll(text, " \n", "\n"))
}

// readOnlyCommand matches commands that change nothing, so they can be repeated until their output matches.
var readOnlyCommand = regexp.MustCompile(`^(wedsync (tail .*|dead|integrations health .*)|curl -s( -H @auth)? '?http(\S|\$\(cat \w+\))+( \| .*)?)$`)

// shell runs commands in a temporary directory, with the test binary on the PATH as wedsync.
type shell struct {
	t       *testing.T
	dir     string
	environ []string
	replace []string // pairs of an address in the page and the address that the test uses instead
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
	s.environ = append(os.Environ(), "PATH="+s.dir+":"+os.Getenv("PATH"), asCommand+"=1", "GOCOVERDIR="+t.TempDir())
	return s
}

// start runs a command in the background until the test ends. It returns when the command prints a line for
// which ready returns true.
func (s *shell) start(from func(*exec.Cmd) (io.ReadCloser, error), ready func(line []byte) bool, command string, more ...string) {
	s.t.Helper()
	args := strings.Fields(strings.TrimSuffix(command, "&"))[1:]
	cmd := exec.Command(filepath.Join(s.dir, "wedsync"), append(args, more...)...)
	cmd.Dir, cmd.Env = s.dir, s.environ
	out, err := from(cmd)
	if err != nil {
		s.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	lines := bufio.NewScanner(out)
	read := make(chan struct{})
	s.t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		<-read
		if err := cmd.Wait(); err != nil {
			s.t.Errorf("%s: %v", command, err)
		}
	})
	found := false
	for !found && lines.Scan() {
		found = ready(lines.Bytes())
	}
	go func() { // drain the pipe so that the command does not block
		defer close(read)
		_, _ = io.Copy(io.Discard, out)
	}()
	if !found {
		s.t.Fatalf("%s: did not start: %v", command, lines.Err())
	}
}

// startSims runs "wedsync sim" on free ports.
func (s *shell) startSims(command string) {
	s.t.Helper()
	var head struct{ Simulators map[string]string }
	s.start((*exec.Cmd).StdoutPipe, func(line []byte) bool {
		return json.Unmarshal(line, &head) == nil && len(head.Simulators) > 0
	}, command, "--port=0", "--json")
	for i, vendor := range []string{"studiocloud", "venuemaster", "whatsapp", "slack", "email"} {
		s.replace = append(s.replace, "http://127.0.0.1:910"+string(rune('0'+i)), head.Simulators[vendor])
	}
}

// startNode runs "wedsync serve" on a free port.
func (s *shell) startNode(command, clickhouse string) {
	s.t.Helper()
	var serving struct{ Addr string }
	s.start((*exec.Cmd).StderrPipe, func(line []byte) bool {
		return json.Unmarshal(line, &serving) == nil && serving.Addr != ""
	}, command, "--addr=127.0.0.1:0", "--clickhouse="+clickhouse, "--log-format=json")
	s.replace = append(s.replace, "http://127.0.0.1:8080", serving.Addr)
	s.environ = append(s.environ, "WEDSYNC_ADDR="+serving.Addr)
	waitReady(s.t, serving.Addr)
}

// run runs a command in bash and returns its combined output.
func (s *shell) run(command string) string {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), within)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", strings.NewReplacer(s.replace...).Replace(command))
	cmd.Dir, cmd.Env, cmd.WaitDelay = s.dir, s.environ, time.Second
	out, err := cmd.CombinedOutput()
	if err != nil && len(out) == 0 {
		return err.Error()
	}
	return normalizeSpace(string(out))
}

// expect runs a command and checks its output. Deliveries are asynchronous, so it polls a read-only command
// until the output matches.
func (s *shell) expect(c docCommand) {
	s.t.Helper()
	want := c.pattern()
	description := fmt.Sprintf("line %d, %s, to print\n%s\n", c.line, c.command, strings.Join(c.output, "\n"))
	if readOnlyCommand.MatchString(c.command) {
		testkit.Eventually(s.t, description, func() (string, bool) {
			got := s.run(c.command)
			return got, want.MatchString(got)
		})
	} else if got := s.run(c.command); !want.MatchString(got) {
		s.t.Fatalf("expected %sbut it printed\n%s", description, got)
	}
}

// TestDocumentsAsWritten runs the commands in the tutorials and compares their output with the pages.
func TestDocumentsAsWritten(t *testing.T) {
	t.Parallel()
	for name, clickhouse := range map[string]string{"workflows": node.ClickHouseOff, "api": node.ClickHouseEmbedded} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShell(t)
			commands := readDocCommands(t, "../../docs/"+name+".md")
			if len(commands) < 20 {
				t.Fatalf("found only %d commands in the page", len(commands))
			}
			for _, c := range commands {
				switch {
				case strings.HasPrefix(c.command, "wedsync sim "):
					s.startSims(c.command)
				case strings.HasPrefix(c.command, "wedsync serve "):
					s.startNode(c.command, clickhouse)
				default:
					s.expect(c)
				}
			}
		})
	}
}

// TestEmbeddingExamplesExist checks that every example listed in docs/embedding.md exists.
func TestEmbeddingExamplesExist(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../docs/embedding.md")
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

// TestEveryVendorHasAPage checks that each vendor's page documents all of its settings and secrets.
func TestEveryVendorHasAPage(t *testing.T) {
	t.Parallel()
	for _, vendor := range adapter.Vendors() {
		a, err := adapter.Lookup(vendor)
		if err != nil {
			t.Fatal(err)
		}
		d := a.Describe()
		name := vendor
		if d.Internal {
			name = "channels"
		}
		text, err := os.ReadFile("../../docs/vendors/" + name + ".md")
		if err != nil {
			t.Errorf("%s: %v", vendor, err)
			continue
		}
		for _, field := range append(d.Settings, d.Secrets...) {
			if !strings.Contains(string(text), "`"+field.Name+"`") {
				t.Errorf("docs/vendors/%s.md does not mention %s", name, field.Name)
			}
		}
	}
}
