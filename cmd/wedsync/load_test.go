package main

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/loadtest/load"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// afternoon is a short load profile in which one vendor permanently rejects some deliveries.
const afternoon = `
about: An afternoon.
begins: Sat 10:00
ends: Sat 11:00
lasts: 3s
settle: 1m
rate: 20
population: {couples: 6, suppliers: 5, integrations: [7, 7], clients: 30}
mix: {timeline.updated: 4, guest_count.changed: 2, capacity.changed: 1, wedding.date_changed: 1, form.submitted: 1}
storms:
  - {about: a shower, at: Sat 10:20, weddings: 5}
edges:
  - {about: an edge dies, at: Sat 10:30, back: Sat 10:31}
vendors:
  irisworks:
    latency: {p50: 5ms, p99: 20ms}
    faults:
      - {about: refuses for good, from: Sat 10:00, to: Sat 10:50, share: 0.5, status: 422}
  shootq:
    faults:
      - {about: resets connections, from: Sat 10:10, to: Sat 10:40, share: 0.5, reset: true}
  slack: {perSecond: 100}
  whatsapp: {perRecipient: 1ms}
nodes: {delivery.retryWaits: "20ms,20ms,20ms,40ms,40ms,40ms,80ms,80ms,80ms,80ms", delivery.breakerWait: 100ms, delivery.breakerMaxWait: 500ms}
thresholds: {success: 0.999}
`

// readReport reads the JSON report of the run that ended with got.
func readReport(t *testing.T, out string, got result) *load.Report {
	t.Helper()
	r, err := load.ReadReport(out + ".json")
	if err != nil {
		t.Fatalf("%v; %+v", err, got)
	}
	return r
}

//nolint:paralleltest // the load runs in real time
func TestLongLoadReportMatchesTheRun(t *testing.T) {
	testkit.Integration(t)
	dir := t.TempDir()
	profile, out := filepath.Join(dir, "afternoon.yaml"), filepath.Join(dir, "report")
	if err := os.WriteFile(profile, []byte(afternoon), 0o600); err != nil {
		t.Fatal(err)
	}
	got := wedsyncWith(t.Context(), []string{asCommand + "=1", "GOCOVERDIR=" + t.TempDir()}, strings.NewReader(""),
		"load", "--profile", profile, "--local=1", "--seed=7", "--lasts=15s", "-o", out+".html")
	r := readReport(t, out, got)
	c, d := r.Publishes, r.Deliveries
	if c.Lost+c.Reordered+c.Wrong+c.NotAllowed > 0 || len(r.Strange) > c.Unanswered {
		t.Errorf("not all is well: %+v, %q", c, r.Strange)
	}
	// A publish that is in flight when the connections drop gets no response.
	if c.Accepted+c.Unanswered != r.Planned || r.Planned < 30 || r.Clients.Connections != 30 || r.Clients.Seen == 0 {
		t.Errorf("%d of %d events were accepted; clients %+v", c.Accepted, r.Planned, r.Clients)
	}
	// Rejected deliveries are dead-lettered, in the report and in ClickHouse. Those that were reset arrive on a
	// retry. A combined change needs no call of its own.
	if d.Dead == 0 || d.Delivered+d.Dead != d.Due || d.Success >= 0.999 || d.Calls <= d.Due-d.CombinedLate {
		t.Errorf("deliveries %+v", d)
	}
	k := r.ClickHouse
	if k == nil || !k.Agrees || k.Dead != d.Dead {
		t.Fatalf("ClickHouse %+v, the truth %+v", k, d)
	}
	if withoutCall := k.Delivered - (d.Delivered - d.CombinedLate); withoutCall < 0 || withoutCall > d.Combined {
		t.Errorf("ClickHouse has %d deliveries without a call, the truth %+v", withoutCall, d)
	}
	dead := 0
	for _, m := range r.Missing {
		dead += m.Dead
		if m.Vendor != "irisworks" || m.Waiting > 0 || m.Why == "" {
			t.Errorf("missing is %+v", m)
		}
	}
	if dead != d.Dead {
		t.Errorf("%d deliveries were dead-lettered, but the report lists %d", d.Dead, dead)
	}
	if len(r.Faults) != 3 || len(r.Deaths) != 1 || r.Deaths[0].Clients != 30 || r.Deaths[0].Back <= 0 || r.Clients.NotRecovered != 0 {
		t.Errorf("faults %+v, deaths %+v", r.Faults, r.Deaths)
	}
	if r.Passed || got.code != exitFailed || !strings.Contains(got.out, "MISSED") || !strings.Contains(got.errors, "a threshold of the profile was missed") {
		t.Errorf("it passed: %+v", got)
	}
	for _, want := range []string{"irisworks refuses for good", "an edge dies: node-1", "all clients reconnected"} {
		if !strings.Contains(got.errors, want) {
			t.Errorf("it does not say %q: %s", want, got.errors)
		}
	}
	page, err := os.ReadFile(out + ".html")
	if err != nil || !bytes.Contains(page, []byte("irisworks refuses for good")) || !bytes.Contains(page, []byte("uPlot=function")) || bytes.Contains(page, []byte("ZgotmplZ")) {
		t.Errorf("the page has %d bytes: %v", len(page), err)
	}
}

//nolint:paralleltest // the load runs in real time
func TestLongLoadReportsPendingDeliveries(t *testing.T) {
	testkit.Integration(t)
	dir := t.TempDir()
	profile, out := filepath.Join(dir, "slow.yaml"), filepath.Join(dir, "report")
	text := strings.NewReplacer("settle: 1m", "settle: 10s", "slack: {perSecond: 100}", "slack: {perSecond: 0.02}").Replace(afternoon)
	if err := os.WriteFile(profile, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	got := wedsyncWith(t.Context(), []string{asCommand + "=1", "GOCOVERDIR=" + t.TempDir()}, strings.NewReader(""),
		"load", "--profile", profile, "--local=1", "-o", out)
	r := readReport(t, out, got)
	if r.Publishes.Pending == 0 || r.Publishes.Lost > 0 || !r.ClickHouse.Agrees || got.code != exitFailed || !strings.Contains(got.out, "still pending; increase `settle`") {
		t.Errorf("%+v, ClickHouse %+v, %+v", r.Publishes, r.ClickHouse, got)
	}
}

// A run against an existing node works without ClickHouse, and deletes its integrations afterward.
//
//nolint:paralleltest // the load runs in real time
func TestLoadAgainstAnExistingNode(t *testing.T) {
	testkit.Integration(t)
	c := testConfig(t, testnode.RealTime("the load test measures latency"))
	c.Delivery.AllowPrivate = []string{"127.0.0.0/8"}
	n := startNode(t, c)
	dir := t.TempDir()
	profile, out := filepath.Join(dir, "afternoon.yaml"), filepath.Join(dir, "report")
	if err := os.WriteFile(profile, []byte(afternoon), 0o600); err != nil {
		t.Fatal(err)
	}
	d := &desk{t, n, nil}
	if got := d.run("load", "--profile", profile, "--key=wrong", "-o", out); got.code != exitFailed || !strings.Contains(got.errors, "API key") {
		t.Fatalf("%+v", got)
	}
	// In a run this short, a slow machine may send nothing while a fault lasts, so the run can pass or fail.
	got := d.run("load", "--profile", profile, "--lasts=1s", "--clients=10", "-o", out, "--json")
	r := readReport(t, out, got)
	if (got.code == exitOK) != r.Passed || r.Passed && r.Deliveries.Dead > 0 {
		t.Errorf("exit code %d, passed %v, deliveries %+v", got.code, r.Passed, r.Deliveries)
	}
	if p := r.Publishes; r.ClickHouse != nil || p.Lost+p.Reordered+p.Wrong+p.NotAllowed > 0 || r.Deliveries.Due == 0 || r.Clients.Connections != 10 || r.Clients.Seen == 0 {
		t.Errorf("%+v, %+v, %+v", r.ClickHouse, r.Deliveries, p)
	}
	// An interrupted run still writes a report, even if the log is unavailable at first.
	node, err := url.Parse(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	behind := httputil.NewSingleHostReverseProxy(node)
	var asked atomic.Int32
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api/dead-letters" && asked.Add(1) <= 2 {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		behind.ServeHTTP(w, r)
	}))
	defer front.Close()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var message bytes.Buffer
	code := command(ctx, []string{"load", "--profile", profile, "--lasts=6s", "--clients=10", "-o", out, "--addr", front.URL, "--data", c.Data}, cli.World{
		Stdout: io.Discard, Stderr: writer(func(text []byte) (int, error) {
			if bytes.Contains(text, []byte("shootq resets connections")) {
				interrupt()
			}
			return message.Write(text)
		}),
	})
	if r, err = load.ReadReport(out + ".json"); err != nil {
		t.Fatal(err)
	}
	if p := r.Publishes; code != exitFailed || !strings.Contains(message.String(), "the report covers the part that ran") ||
		p.Accepted == 0 || p.Accepted >= r.Planned || p.Lost > 0 || r.Passed || !strings.HasPrefix(r.Verdicts[0].Got, "interrupted at Sat 10:") {
		t.Errorf("%d %s; %+v of %d, %+v", code, message.String(), p, r.Planned, r.Verdicts)
	}
	if left := d.do("integrations", "--json") + d.do("mappings", "--json"); strings.Contains(left, "studiocloud") || strings.Contains(left, "supplier:dashboard") {
		t.Errorf("it left %s", left)
	}
}

type writer func([]byte) (int, error)

func (w writer) Write(text []byte) (int, error) { return w(text) }

func TestLoadStartupErrors(t *testing.T) {
	t.Parallel()
	down := "http://" + downAddr(t)
	for args, want := range map[string]result{
		"":                                 {code: exitUsage, errors: "pass either --addr"},
		"--local=2":                        {code: exitUsage, errors: "--local is 2; use one of [1 3 5]"},
		"--local=1 -o /nonexistent/report": {code: exitUsage, errors: "--out /nonexistent/report is not writable"},
		"--local=1 -f /nonexistent.yaml":   {code: exitUsage, errors: "/nonexistent.yaml"},
		"--local=1 --scale=0":              {code: exitUsage, errors: "the scale is 0; use 0.01 to 100"},
		"--profile=surge --scale=0.5":      {code: exitUsage, errors: "run it without --scale"},
		"--addr=nowhere":                   {code: exitUsage, errors: `"nowhere"`},
		"--addr=ftp://node-1":              {code: exitUsage, errors: `"ftp://node-1"`},
		"--addr=" + down + " -o " + t.TempDir() + "/r": {code: exitFailed, errors: down},
	} {
		if got := wedsync(t, append([]string{"load"}, strings.Fields(args)...)...); got.code != want.code || !strings.Contains(got.errors, want.errors) {
			t.Errorf("%s: %+v", args, got)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if got := wedsyncWith(ctx, nil, strings.NewReader(""), "load", "--local=1", "-o", t.TempDir()+"/r"); got.code != exitFailed || !strings.Contains(got.errors, "interrupted; no report was written") {
		t.Errorf("%+v", got)
	}
}

func TestLoadProfilesAndComparisons(t *testing.T) {
	t.Parallel()
	if got := wedsync(t, "load", "profiles"); got.code != exitOK || !strings.Contains(got.out, "saturday  A Saturday in June") {
		t.Errorf("%+v", got)
	}
	if got := wedsync(t, "load", "profiles", "saturday"); got.code != exitOK || !strings.Contains(got.out, "a thunderstorm moves 200 ceremonies") {
		t.Errorf("%+v", got)
	}
	if got := wedsync(t, "load", "profiles", "none"); got.code != exitUsage {
		t.Errorf("%+v", got)
	}
	dir := t.TempDir()
	for name, text := range map[string]string{
		"a": `{"profile":"smoke","lasts":10,"verdicts":[{}],"publishes":{"accepted":200},"deliveries":{"due":400,"success":1},"accept":{"p99":2.5},"live":{"count":1,"p50":50}}`,
		"b": `{"profile":"storm","lasts":60,"verdicts":[{}],"publishes":{"accepted":300,"lost":23},"deliveries":{"due":400,"success":0.975},"accept":{"p99":5},"live":{"count":1,"p50":200}}`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := wedsync(t, "load", "compare", filepath.Join(dir, "a"), filepath.Join(dir, "b"))
	for _, want := range []string{
		"different profiles: smoke for 10 s and storm for 60 s", "events accepted 200 300 +50.0 %", "publishing, p99 2.50 ms 5 ms +100.0 % -",
		"succeeded 100 % 97.50 % -2.50 points WORSE", "lost 0 23 +23 WORSE", "p50 50 ms 200 ms +300.0 % too few samples",
	} {
		if !strings.Contains(strings.Join(strings.Fields(got.out), " "), want) || got.code != exitOK {
			t.Errorf("%q is missing: %+v", want, got)
		}
	}
	for second, want := range map[string]int{"a": exitOK, "b": exitFailed} {
		if got := wedsync(t, "load", "compare", "--fail-if-worse", filepath.Join(dir, "a"), filepath.Join(dir, second)); got.code != want {
			t.Errorf("a against %s: %+v; want exit code %d", second, got, want)
		}
	}
	for _, args := range [][]string{{"none", filepath.Join(dir, "b")}, {filepath.Join(dir, "a"), "none"}} {
		if got := wedsync(t, append([]string{"load", "compare"}, args...)...); got.code != exitUsage || !strings.Contains(got.errors, "open none") {
			t.Errorf("%+v", got)
		}
	}
}

// The profile in docs/measure/load.md is only read here, because a run takes a minute.
func TestLoadDocumentProfile(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/measure/load.md")
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(page), "```yaml\n")
	text, _, _ = strings.Cut(text, "```")
	path := filepath.Join(t.TempDir(), "mine.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := load.ReadProfile(path); err != nil {
		t.Error(err)
	}
}

func TestLoadPeople(t *testing.T) {
	t.Parallel()
	if got := wedsync(t, "load", "people", "--weddings=5"); got.code != exitOK || !strings.Contains(got.out, "missed without the planner being told") {
		t.Errorf("%+v", got)
	}
	if got := wedsync(t, "load", "people", "--weddings=0"); got.code != exitUsage || !strings.Contains(got.errors, "--weddings is 0") {
		t.Errorf("%+v", got)
	}
}
