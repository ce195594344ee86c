package main

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// result is what a command printed, and its exit code.
type result struct {
	code        int
	out, errors string
}

// wedsync runs the command in this process.
func wedsync(t *testing.T, args ...string) result {
	t.Helper()
	return wedsyncWith(t.Context(), nil, strings.NewReader(""), args...)
}

func wedsyncWith(ctx context.Context, environ []string, stdin io.Reader, args ...string) result {
	var out, errors bytes.Buffer
	code := command(ctx, args, cli.World{Stdin: stdin, Stdout: &out, Stderr: &errors, Environ: environ})
	return result{code, out.String(), errors.String()}
}

// wedsyncOn runs a command against a node, and lets the node settle.
func wedsyncOn(t *testing.T, n *testnode.Node, stdin io.Reader, args ...string) (got result) {
	t.Helper()
	args = append(args, "--addr", n.URL(), "--data", n.Config().Data)
	n.Do(func() { got = wedsyncWith(t.Context(), nil, stdin, args...) })
	return got
}

// apiCall is a request that a standIn received.
type apiCall struct{ method, path, key, body string }

// standIn is a fake node. It returns a fixed response for each request, and records the calls.
type standIn struct {
	*httptest.Server
	mu    sync.Mutex
	calls []apiCall
}

type answer struct {
	status int
	body   string
}

func newStandIn(t *testing.T, answers map[string]answer) *standIn {
	t.Helper()
	s := &standIn{}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		s.mu.Lock()
		s.calls = append(s.calls, apiCall{r.Method, r.URL.RequestURI(), r.Header.Get("Authorization"), string(body)})
		s.mu.Unlock()
		a, ok := answers[r.Method+" "+r.URL.RequestURI()]
		if !ok {
			a = answer{404, `{"status":404,"code":"not_found","title":"There is nothing at this address"}`}
		}
		w.WriteHeader(a.status)
		_, _ = io.WriteString(w, a.body)
	}))
	t.Cleanup(s.Close)
	return s
}

func (s *standIn) called() []apiCall {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.calls
}

func TestHelpListsCommands(t *testing.T) {
	t.Parallel()
	got := wedsync(t, "--help")
	if got.code != exitOK || got.errors != "" {
		t.Errorf("--help: %+v", got)
	}
	if bare := wedsync(t); bare != got {
		t.Errorf("without arguments: %+v, want the help", bare)
	}
	for _, name := range []string{"serve", "sim", "load", "publish", "tail", "slo", "analytics", "dead", "integrations", "mappings", "apply", "export", "deliveries", "keys", "audit", "members", "drain", "cluster-keys", "master-key", "log", "erase", "export-data", "version"} {
		if !strings.Contains(got.out, "\n  "+name+" ") {
			t.Errorf("the help does not list %s", name)
		}
		if sub := wedsync(t, name, "--help"); sub.code != exitOK || !strings.Contains(sub.out, "Usage: wedsync "+name) || !strings.Contains(sub.out, "--json") {
			t.Errorf("%s --help: %+v", name, sub)
		}
	}
}

func TestUsageErrorsAreOneLine(t *testing.T) {
	t.Parallel()
	for want, args := range map[string][]string{
		"unexpected argument bouquet; try wedsync --help":   {"bouquet"},
		`did you mean "--addr"?; try wedsync serve --help`:  {"serve", "--adr=1"},
		"--set data: expected KEY=VALUE":                    {"serve", "--set", "data"},
		"the payload is not JSON: line 1: ":                 {"publish", "a", "b.c", "{"},
		`--expires "soon" must be`:                          {"keys", "create", "a", "--scope=admin", "--expires=soon"},
		`"none"`:                                            {"load", "--profile=none", "--local=1"},
		"-1s":                                               {"load", "--local=1", "--lasts=-1s"},
		"--to=FOLDER; try wedsync log backup --help":        {"log", "backup"},
		"--scope=SCOPE,...; try wedsync keys create --help": {"keys", "create", "a"},
		"open none.json: no such file":                      {"publish", "a", "b.c", "@none.json"},
		`--addr "ftp://x" is not a valid node address`:      {"publish", "--addr=ftp://x", "a", "b.c"},
		`"name" is not NAME=VALUE`:                          {"integrations", "secrets", "set", "x", "name"},
		`"nobody"`:                                          {"integrations", "vendors", "nobody"},
		"open none.yaml: no such file":                      {"apply", "-y", "-f", "none.yaml"},
		"either sequence numbers or --all":                  {"dead", "replay"},
		"require --all":                                     {"dead", "replay", "7", "--reason=x"},
		"pass --yes or --dry-run":                           {"apply", "-f", "-"},
		"an optional payload, or --seq":                     {"integrations", "preview", "a", "b:c"},
		"profiles: the list is empty":                       {"integrations", "sync-profiles", "a", "[]"},
		"the payload is not JSON":                           {"integrations", "preview", "a", "b:c", "x.y", "[1,]"},
		`"a::b"`:                                            {"tail", "a::b"},
		`but got "moon"; try wedsync slo --help`:            {"slo", "--by=moon"},
	} {
		got := wedsync(t, args...)
		oneLine := strings.HasPrefix(got.errors, "wedsync: ") && strings.Count(got.errors, "\n") == 1
		if got.code != exitUsage || !oneLine || !strings.Contains(got.errors, want) || got.out != "" {
			t.Errorf("%q: %+v, want one line that contains %q", args, got, want)
		}
	}
}

func TestCommandsReportAnUnreachableNode(t *testing.T) {
	t.Parallel()
	addr := "http://" + downAddr(t)
	season := filepath.Join(t.TempDir(), "season.yaml")
	if err := os.WriteFile(season, []byte("integrations: [{id: a, vendor: slack, settings: {}}]\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{
		{"publish", "a", "b.c"},
		{"slo"},
		{"weddings"},
		{"weddings", "show", "a"},
		{"dead"},
		{"dead", "show", "1"},
		{"dead", "replay", "1"},
		{"integrations"},
		{"integrations", "show", "a"},
		{"apply", "-f", season},
		{"export"},
		{"integrations", "delete", "a"},
		{"integrations", "pause", "a"},
		{"integrations", "resume", "a"},
		{"integrations", "reset", "a"},
		{"integrations", "health"},
		{"integrations", "health", "a"},
		{"integrations", "preview", "a", "b:c", "x.y"},
		{"integrations", "test", "a"},
		{"integrations", "sync-profiles", "a", `[{"clientId":"c1","name":"B"}]`},
		{"integrations", "secrets", "rotate", "a", "signing"},
		{"integrations", "secrets", "retire", "a"},
		{"dead", "replay", "--all"},
		{"mappings"},
		{"mappings", "show", "a"},
		{"mappings", "put", "a"},
		{"mappings", "delete", "a"},
		{"mappings", "preview", "a"},
		{"integrations", "secrets", "set", "a", "b=c"},
		{"keys"},
		{"keys", "create", "a", "--scope=admin"},
		{"keys", "revoke", "a"},
		{"audit"},
		{"members"},
		{"members", "remove", "a"},
		{"drain"},
		{"cluster-keys"},
		{"cluster-keys", "add", "0000000000000000000000000000000000000000000"},
		{"cluster-keys", "use", "a"},
		{"cluster-keys", "remove", "a"},
		{"erase", "c1", "--yes"},
		{"log", "backup", "--to", filepath.Join(t.TempDir(), "backup")},
		{"deliveries"},
		{"deliveries", "show", "a"},
		{"deliveries", "give-up", "a"},
		{"deliveries", "resend", "a"},
	} {
		got := wedsync(t, append(args, "--addr", addr, "--data", t.TempDir())...)
		if got.code != exitFailed || strings.Count(got.errors, "\n") != 1 ||
			!strings.Contains(got.errors, "cannot reach a node at "+addr) || !strings.Contains(got.errors, "wedsync serve") {
			t.Errorf("%q: %+v", args, got)
		}
	}
	if got := wedsync(t, "tail", "a", "--addr", addr, "--data", t.TempDir()); got.code != exitFailed || !strings.Contains(got.errors, "cannot connect to ws://") {
		t.Errorf("tail: %+v", got)
	}
}

func TestProblemsAreOneLine(t *testing.T) {
	t.Parallel()
	for body, want := range map[string]string{
		`{"status":422,"code":"channel_invalid","title":"t","detail":"channel \"a\": bad\nnews"}`: "wedsync: channel \"a\": bad news (422 channel_invalid)\n",
		`{"title":"The title"}`: "wedsync: The title (422)\n",
		`{"code":"integration_invalid","errors":[{"field":"settings.url","reason":"is missing"},{"field":"secrets.signing","reason":"too short"}]}`: "wedsync: Unprocessable Entity: settings.url: is missing; secrets.signing: too short (422 integration_invalid)\n",
	} {
		node := newStandIn(t, map[string]answer{"GET /api/integrations?limit=1000": {422, body}})
		if got := wedsync(t, "integrations", "--addr", node.URL); got.code != exitFailed || got.errors != want {
			t.Errorf("%s: %d %q, want %q", body, got.code, got.errors, want)
		}
	}
	node := newStandIn(t, map[string]answer{
		"GET /api/integrations?limit=1000": {401, `{"code":"key_missing","title":"An API key is needed"}`},
		"GET /api/slo?by=overall":          {502, "<html>"},
		"GET /api/dead-letters/1":          {200, "hello"},
		"GET /api/integrations/health":     {200, `[1]`},
	})
	for want, args := range map[string][]string{
		"--key or WEDSYNC_KEY":       {"integrations"},
		`"<html>"`:                   {"slo"},
		"its response is not JSON":   {"dead", "show", "1"},
		"the same version":           {"integrations", "health"},
		"There is nothing at this a": {"integrations", "show", "x"},
	} {
		if got := wedsync(t, append(args, "--addr", node.URL)...); got.code != exitFailed || !strings.Contains(got.errors, want) || strings.Count(got.errors, "\n") != 1 {
			t.Errorf("%q: %+v, want %q", args, got, want)
		}
	}
}

func TestPublish(t *testing.T) {
	t.Parallel()
	standIn := newStandIn(t, map[string]answer{
		"POST /api/channels/supplier:dashboard:42/publish": {202, `{"id":"e1","seq":7}`},
		"POST /api/channels/again/publish":                 {202, `{"id":"e1","seq":7,"duplicate":true}`},
	})
	data := t.TempDir()
	if err := os.WriteFile(filepath.Join(data, node.APIKeyFile), []byte("wsk_hush\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(data, "payload.json")
	if err := os.WriteFile(file, []byte(`{"a":1}`+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"supplier:dashboard:42", "timeline.updated", "@" + file, "--id=x", "--wedding=w", "--correlation=c", "--occurred-at=2027-06-12T16:00:00+02:00"}, "event e1 is in the log at sequence 7\n"},
		{[]string{"supplier:dashboard:42", "timeline.updated", "-"}, "event e1 is in the log at sequence 7\n"},
		{[]string{"again", "timeline.updated"}, "event e1 is already in the log at sequence 7\n"},
		{[]string{"again", "timeline.updated", "--json"}, `{"id":"e1","seq":7,"duplicate":true}` + "\n"},
	} {
		got := wedsyncWith(t.Context(), nil, strings.NewReader(`{"b":2}`), append([]string{"publish", "--addr", standIn.URL, "--data", data}, c.args...)...)
		if got.code != exitOK || got.out != c.want {
			t.Errorf("%q: %+v, want %q", c.args, got, c.want)
		}
	}
	want := []string{
		`{"correlationId":"c","id":"x","occurredAt":"2027-06-12T16:00:00+02:00","payload":{"a":1},"type":"timeline.updated","weddingId":"w"}`,
		`{"payload":{"b":2},"type":"timeline.updated"}`,
		`{"payload":{},"type":"timeline.updated"}`,
		`{"payload":{},"type":"timeline.updated"}`,
	}
	for i, call := range standIn.called() {
		if call.body != want[i] || call.key != "Bearer wsk_hush" {
			t.Errorf("sent %q with key %q, want %q", call.body, call.key, want[i])
		}
	}
}

func TestPublishFollowsAnEvent(t *testing.T) {
	t.Parallel()
	const event = `"id":"e1","channels":[{"channel":"a:1","seq":7},{"channel":"a:2","seq":8}]`
	waiting := `{` + event + `,"settled":false,"deliveries":[{"id":"dlv_1","eventId":"e1","channel":"a:1","integration":"studio","vendor":"slack","outcome":"waiting","attempts":2,` +
		`"lastError":{"number":2,"startedAt":"2027-06-12T16:00:00Z","duration":"1ms","status":503,"verdict":"retry","reason":"http_503"}}]}`
	node := newStandIn(t, map[string]answer{
		"POST /api/events":            {202, `{` + event + `}`},
		"GET /api/events/e1":          {200, waiting},
		"GET /api/events/e1?wait=20s": {200, strings.NewReplacer(`"settled":false`, `"settled":true`, `"waiting"`, `"delivered"`).Replace(waiting)},
		"GET /api/events/e2":          {200, `{"id":"e2","channels":[],"settled":true,"deliveries":[]}`},
		"GET /api/events/e 3":         {404, `{"status":404,"code":"event_unknown","title":"The event is not in the log"}`},
	})
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"publish", "a:1", "a.b", "--also=a:2"}, exitOK, "event e1 is in the log at sequence 7, on a:1\nevent e1 is in the log at sequence 8, on a:2\n"},
		{[]string{"publish", "a:1", "a.b", "--also=a:2", "--wait=1m"}, exitOK, "delivered"},
		{[]string{"deliveries", "event", "e1"}, exitFailed, "http_503"},
		{[]string{"deliveries", "event", "e1", "--json"}, exitFailed, waiting[:len(event)]},
		{[]string{"deliveries", "event", "e2"}, exitOK, "not routed to any integration\n"},
		{[]string{"deliveries", "event", "e 3"}, exitFailed, ""},
	} {
		if got := wedsync(t, append(c.args, "--addr", node.URL)...); got.code != c.code || !strings.Contains(got.out, c.want) {
			t.Errorf("%q: %+v, want %q", c.args, got, c.want)
		}
	}
}

func TestFailedWaitSaysThatTheEventWasAccepted(t *testing.T) {
	t.Parallel()
	refusal := answer{403, `{"status":403,"code":"scope_missing","detail":"the key lacks deliveries:read"}`}
	for publish, accepted := range map[answer]bool{{202, `{"id":"e1","channels":[]}`}: true, refusal: false} {
		node := newStandIn(t, map[string]answer{"POST /api/events": publish, "GET /api/events/e1?wait=20s": refusal})
		got := wedsync(t, "publish", "a:1", "a.b", "--wait=1m", "--json", "--addr", node.URL)
		if got.code != exitFailed || !strings.Contains(got.errors, "deliveries:read") || strings.Contains(got.errors, "e1 was accepted") != accepted {
			t.Errorf("after status %d: %+v", publish.status, got)
		}
	}
}

func TestVersion(t *testing.T) {
	t.Parallel()
	if got := wedsync(t, "version"); got.code != exitOK || !strings.HasPrefix(got.out, "wedsync ") || !strings.Contains(got.out, " go1.") {
		t.Errorf("%+v", got)
	}
	var v node.Version
	if got := wedsync(t, "version", "--json"); json.Unmarshal([]byte(got.out), &v) != nil || v.Version == "" || v.Go == "" {
		t.Errorf("%+v", got)
	}
	if got, want := (node.Version{Version: "v1.2.0", Revision: "0123456789abcdef", Modified: true, Go: "go1.26"}).String(), "wedsync v1.2.0 0123456789ab+changes go1.26"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFlagsAreReadLikeSettings(t *testing.T) {
	t.Parallel()
	for flag, want := range map[string]string{
		"--lasts=45d":     "lasts is 1080h0m0s", // it was read, and is too long
		"--lasts=soon":    `--lasts: "soon" is not a valid duration`,
		"--clients=3.000": `--clients: "3.000" must be a whole number without separators; write 3000`,
		"--seed=x":        `--seed: "x" must be a whole number`,
	} {
		if got := wedsync(t, "load", flag); got.code != exitUsage || !strings.Contains(got.errors, want) {
			t.Errorf("%s: %+v", flag, got)
		}
	}
}
