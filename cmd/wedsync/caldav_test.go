package main

import (
	"context"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// radicaleCommand returns a command for the Radicale on the PATH, or else for Debian's, which "make deps" has unpacked.
func radicaleCommand(ctx context.Context, args ...string) *exec.Cmd {
	if installed, err := exec.LookPath("radicale"); err == nil {
		return exec.CommandContext(ctx, installed, args...)
	}
	unpacked, _ := filepath.Abs("../../.tools/radicale")
	python := unpacked + "/usr/bin/python3" // it is unpacked only if the machine lacks it
	if _, err := os.Stat(python); err != nil {
		python = "/usr/bin/python3"
	}
	cmd := exec.CommandContext(ctx, python, append([]string{"-m", "radicale"}, args...)...)
	libraries, _ := filepath.Glob(unpacked + "/usr/lib/*-linux-*")
	more, _ := filepath.Glob(unpacked + "/lib/*-linux-*")
	cmd.Env = []string{
		"PYTHONPATH=" + unpacked + "/usr/lib/python3/dist-packages",
		"LD_LIBRARY_PATH=" + strings.Join(append(libraries, more...), ":"),
	}
	return cmd
}

// startRadicale runs a CalDAV server with the user of the manual's example, and returns its URL.
func startRadicale(t *testing.T) string {
	t.Helper()
	testkit.Need(t, testkit.Radicale)
	dir := t.TempDir()
	if err := os.WriteFile(dir+"/users", []byte("lea:password\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	log, err := os.Create(dir + "/log")
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	server := radicaleCommand(t.Context(), "--config", "", "--server-hosts", "127.0.0.1:0",
		"--logging-level", "info", "--storage-filesystem-folder", dir+"/data",
		"--auth-type", "htpasswd", "--auth-htpasswd-filename", dir+"/users", "--auth-htpasswd-encryption", "plain")
	server.Stderr = log
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() })
	listening := regexp.MustCompile(`Listening on '.*:(\d+)'`)
	output := testkit.Eventually(t, "Radicale to listen", func() (string, bool) {
		text, _ := os.ReadFile(log.Name())
		return string(text), listening.Match(text)
	})
	return "http://127.0.0.1:" + listening.FindStringSubmatch(output)[1]
}

// askRadicale returns the body of a successful response, with its lines unfolded.
func askRadicale(t *testing.T, method, url string) string {
	t.Helper()
	req, _ := http.NewRequestWithContext(t.Context(), method, url, http.NoBody)
	req.SetBasicAuth("lea", "password")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode >= 300 {
		t.Fatalf("%s %s: %s, %v", method, url, resp.Status, err)
	}
	return strings.ReplaceAll(string(body), "\r\n ", "")
}

// recordStep is a request to the API, and the texts that a system has afterwards. It lacks those that begin with "!".
type recordStep struct {
	method, path, body string
	want               []string
}

// followRecord carries out each step, and checks that read returns what the step expects. Nothing may be dead-lettered.
func (d *desk) followRecord(steps []recordStep, read func() string) {
	d.t.Helper()
	var made struct{ Key string }
	d.read(&made, "keys", "create", "product", "--scope=weddings:write,weddings:read")
	bearer := http.Header{"Authorization": {"Bearer " + made.Key}}
	for _, step := range steps {
		what := step.method + " " + step.path + " " + step.body
		if status, answer := d.asks(step.method, "/api/weddings/"+step.path, "", "application/json", step.body, bearer); status >= 300 {
			d.t.Fatalf("%s: %d %s", what, status, answer)
		}
		d.node.Flush()
		held := read()
		for _, want := range step.want {
			if text, absent := strings.CutPrefix(want, "!"); strings.Contains(held, text) == absent {
				d.t.Errorf("after %s: want %s in\n%s", what, want, held)
			}
		}
	}
	var dead struct{ Items []any }
	d.read(&dead, "dead")
	if len(dead.Items) > 0 {
		d.t.Errorf("dead letters: %v", dead.Items)
	}
}

// TestCalDAVRecipe applies the manual's example, and reads from a real server what its calendar holds after each change.
func TestCalDAVRecipe(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	server := startRadicale(t)
	calendar := server + "/lea/weddings/"
	askRadicale(t, "MKCALENDAR", calendar)
	c := testConfig(t)
	c.Delivery.AllowPrivate = []string{"127.0.0.0/8"}
	d := &desk{t: t, node: startNode(t, c)}
	recipe := strings.ReplaceAll(readRecipe(t, "caldav", server, "lea:password"), "/dav.example.com", "")
	d.do("apply", "-y", "-f", recipeFolder+"mapping.yaml", "-f", d.manifest(recipe))
	d.do("integrations", "test", "caldav")
	askRadicale(t, http.MethodDelete, calendar+"cpl_7Qm2x.ics")

	const name, item = "SUMMARY:Zoë & Kai", "DESCRIPTION:11:00 Portraits"
	d.followRecord([]recordStep{
		{"PATCH", "c1", `{"couple":"Zoë & Kai","start":"2031-06-14T15:00:00+02:00","end":"2031-06-14T23:00:00+02:00","place":"Old Mill"}`, nil},
		{"PUT", "c1/participants/42?notify=true", `{"name":"Lea"}`, []string{name, "DTSTART:20310614T130000Z", "DTEND:20310614T210000Z"}},
		{"PATCH", "c1", `{"items":{"p":{"title":"Portraits","time":"11:00","participants":["42"]}}}`, []string{name, item}},
		{"PATCH", "c1", `{"start":"2031-06-14T16:00:00+02:00"}`, []string{name, item, "DTSTART:20310614T090000Z", "DTEND:20310614T150000Z", "LOCATION:Old Mill"}},
		{"PATCH", "c1", `{"place":"Barn; east, \\ wing"}`, []string{name, item, `LOCATION:Barn\; east\, \\ wing`}},
		{"PATCH", "c2", `{"couple":"Ida & Ben"}`, nil},
		{"PUT", "c2/participants/42?notify=true", `{"name":"Lea"}`, nil},
		{"PATCH", "c2", `{"start":"2031-09-06"}`, []string{name, "SUMMARY:Ida & Ben", "DTSTART;VALUE=DATE:20310906"}},
		{"PATCH", "c1", `{"status":"postponed"}`, []string{"SUMMARY:[postponed] Zoë & Kai", "DTSTART:20310614T140000Z", "DTEND:20310614T"}},
		{"PATCH", "c1", `{"start":"2031-07-05T16:00:00+02:00"}`, []string{name, "DTSTART:20310705T090000Z", "!CANCELLED"}},
		{"PATCH", "c1", `{"status":"cancelled"}`, []string{"SUMMARY:[cancelled] Zoë & Kai", "STATUS:CANCELLED"}},
		{"DELETE", "c2/participants/42?notify=true", "", []string{"Zoë & Kai", "!Ida & Ben"}},
	}, func() string { return askRadicale(t, http.MethodGet, calendar) })
}
