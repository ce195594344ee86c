package main

import (
	"context"
	"errors"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// TestDocumentsAsWritten pastes each tutorial into one shell, and compares the output with the page. It changes only the
// ports, and adds no waits or retries.
func TestDocumentsAsWritten(t *testing.T) {
	t.Parallel()
	for name, page := range map[string]struct {
		path  string
		needs []testkit.Part
	}{
		"tutorial": {"../../docs/start/tutorial.md", []testkit.Part{"curl", testkit.ClickHouse}},
		"api":      {"../../docs/build/api.md", []testkit.Part{"curl", "openssl", testkit.ClickHouse}},
		"channels": {"../../docs/build/channels.md", []testkit.Part{testkit.NodeJS}},
		"connect":  {"../../docs/integrate/connect.md", []testkit.Part{"curl"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testkit.Integration(t)
			testkit.Need(t, page.needs...)
			commands := readDocCommands(t, page.path)
			if len(commands) < 7 {
				t.Fatalf("found only %d commands in the page", len(commands))
			}
			s := newShell(t)
			s.installLibrary()
			for i, got := range s.paste(commands) {
				if c := commands[i]; !c.pattern().MatchString(normalizeSpace(got)) {
					t.Errorf("line %d:\n%s\nprinted\n%s\nwant\n%s", c.line, c.command, got, strings.Join(c.output, "\n"))
				}
			}
		})
	}
}

// installLibrary makes the package @wedsync/client available. The shell's node_modules is shared, but Node.js also searches the parent
// directory.
func (s *shell) installLibrary() {
	s.t.Helper()
	scope := filepath.Join(filepath.Dir(s.dir), "node_modules", "@wedsync")
	source, err := filepath.Abs("../../edge/client/js")
	if err := errors.Join(err, os.MkdirAll(scope, 0o700), os.Symlink(source, filepath.Join(scope, "client"))); err != nil {
		s.t.Fatal(err)
	}
}

// paste runs commands in one session of bash, and returns the output of each that has started.
func (s *shell) paste(commands []docCommand) []string {
	s.t.Helper()
	const separator = "@@@"
	var script []string
	for _, c := range commands {
		script = append(script, c.command)
	}
	ports := freeTutorialPorts(s.t)
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*within)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", ports.Replace(strings.Join(script, "\necho "+separator+"\n")))
	cmd.Dir = s.dir
	cmd.Env = append([]string{ports.Replace("WEDSYNC_HTTP_ADDR=127.0.0.1:8080"), ports.Replace("WEDSYNC_ADDR=http://127.0.0.1:8080")}, s.environ...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) } // with its background jobs
	out, err := cmd.CombinedOutput()
	outputs := strings.Split(string(out), separator)
	if err != nil || len(outputs) < len(commands) {
		s.t.Errorf("the shell ended at line %d: %v", commands[len(outputs)-1].line, err)
	}
	return outputs
}

// freeTutorialPorts replaces the default ports of the node and the simulators with free ones.
func freeTutorialPorts(t *testing.T) *strings.Replacer {
	t.Helper()
	const simulators = 20
	addr, err := nodeproc.FreeRange(simulators + 1)
	if err != nil {
		t.Fatal(err)
	}
	first := int(netip.MustParseAddrPort(addr).Port())
	pairs := []string{"8080", strconv.Itoa(first + simulators)}
	for i := range simulators {
		pairs = append(pairs, strconv.Itoa(9100+i), strconv.Itoa(first+i))
	}
	return strings.NewReplacer(pairs...)
}

// docCommand is a command from a documentation page, with its expected output.
type docCommand struct {
	line    int
	command string
	output  []string
}

// readDocCommands returns the commands in a page. An sh block is one command, and a following text block is its output.
func readDocCommands(t *testing.T, path string) []docCommand {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var all []docCommand
	language := ""
	for i, line := range strings.Split(string(text), "\n") {
		switch {
		case strings.HasPrefix(line, "```"):
			language = line[3:]
			if language == "sh" {
				all = append(all, docCommand{line: i + 1})
			}
		case language == "sh":
			all[len(all)-1].command += line + "\n"
		case language == "text":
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
