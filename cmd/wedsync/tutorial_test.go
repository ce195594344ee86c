package main

import (
	"context"
	"errors"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// TestDocumentsAsWritten pastes the sh blocks of each hand-written page into one shell, and compares the output with the page's
// text blocks. It changes only the ports, and adds no waits or retries. To run one page, use -run TestDocumentsAsWritten/start/tutorial.
func TestDocumentsAsWritten(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	const docs = "../../docs/"
	pages, err := filepath.Glob(docs + "*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for _, path := range append(pages, docs+"README.md") {
		commands := readDocCommands(t, path)
		if len(commands) == 0 {
			continue
		}
		found++
		t.Run(strings.TrimSuffix(strings.TrimPrefix(path, docs), ".md"), func(t *testing.T) {
			t.Parallel()
			checkDocCommands(t, commands)
		})
	}
	if found == 0 {
		t.Errorf("none of %d pages has an sh block", len(pages))
	}
}

// partsOfCommands says how to recognize the commands that need more than wedsync and bash.
var partsOfCommands = map[testkit.Part]*regexp.Regexp{
	"curl":             regexp.MustCompile(`\bcurl `),
	"jq":               regexp.MustCompile(`\bjq `),
	"openssl":          regexp.MustCompile(`\bopenssl `),
	testkit.NodeJS:     regexp.MustCompile(`(?m)(^|[|;&(] *)node `),
	testkit.ClickHouse: regexp.MustCompile(`(?i)clickhouse|(wedsync |/api/)(slo|analytics|load|audit|erase|export-data|deliveries list)\b`),
}

// leavesTheShell matches the programs that need the repository, or would change the machine on which the test runs.
var leavesTheShell = regexp.MustCompile(`(?m)(?:^|[|;&(] *)(sudo|systemctl|apt|apt-get|dpkg|docker|helm|kubectl|ssh|scp|make|go|npm) `)

// checkDocCommands runs a page's commands, and compares their output. Nodes start ClickHouse only if a command needs or mentions it.
func checkDocCommands(t *testing.T, commands []docCommand) {
	t.Helper()
	testkit.Integration(t)
	var needs []testkit.Part
	for part, use := range partsOfCommands {
		if slices.ContainsFunc(commands, func(c docCommand) bool { return use.MatchString(c.command) }) {
			needs = append(needs, part)
		}
	}
	for _, c := range commands {
		if m := leavesTheShell.FindStringSubmatch(c.command); m != nil {
			t.Fatalf("line %d: this test cannot run %s; use a console block", c.line, m[1])
		}
	}
	testkit.Need(t, needs...)

	s := newShell(t)
	s.installLibrary()
	if !slices.Contains(needs, testkit.ClickHouse) {
		t.Log("ClickHouse is off, because no command matches", partsOfCommands[testkit.ClickHouse])
		s.environ = append(s.environ, "WEDSYNC_CLICKHOUSE_DSN=off")
	}
	for i, got := range s.paste(commands) {
		if c := commands[i]; !c.pattern().MatchString(normalizeSpace(got)) {
			t.Errorf("line %d:\n%s\nprinted\n%s\nwant\n%s", c.line, c.command, got, strings.Join(c.output, "\n"))
		}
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
	script[len(script)-1] += "\njobs -r" // whatever the page leaves running is unexpected output
	ports := freeTutorialPorts(s.t)
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*within)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", ports.Replace(strings.Join(script, "\necho "+separator+"\n")))
	cmd.Dir = s.dir
	cmd.Env = append([]string{ports.Replace("WEDSYNC_HTTP_ADDR=127.0.0.1:8080"), ports.Replace("WEDSYNC_ADDR=http://127.0.0.1:8080")}, s.environ...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) } // with its background jobs
	out, err := cmd.CombinedOutput()
	if cmd.Process != nil {
		_ = cmd.Cancel() // it fails if no job is left
	}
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

// readDocCommands returns the commands in a page, unless it is generated. An sh block is one command, and a following text block is
// its output.
func readDocCommands(t *testing.T, path string) []docCommand {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if strings.HasPrefix(string(text), "<!-- Code generated") {
		return nil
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
		case language == "text" && len(all) > 0:
			all[len(all)-1].output = append(all[len(all)-1].output, line)
		}
	}
	return all
}

// pattern returns a regular expression for the expected output. It ignores column widths.
func (c docCommand) pattern() *regexp.Regexp {
	text := regexp.QuoteMeta(normalizeSpace(strings.Join(c.output, "\n")))
	for name, form := range map[string]string{
		"<id>": `[A-Za-z0-9_-]+`, "<n>": `[0-9.]+`, "<time>": `[0-9][0-9:.TZ +-]*[0-9Z]`, "<year>": `[0-9]{4}`,
		regexp.QuoteMeta("..."): `[^\n]*`,
	} {
		text = strings.ReplaceAll(text, name, form)
	}
	return regexp.MustCompile("^" + text + "$")
}
