package e2e_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// TestLongAdminAndPortalJourney runs two flows: an admin connects a vendor, and a supplier uses the portal.
func TestLongAdminAndPortalJourney(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, browserTimeout)
	node := newTestNode(t, "--clickhouse", "off")
	node.start(ctx)
	runBrowserSuite(ctx, t, node, map[string]any{"suite": "journey", "vendors": connectAll(ctx, t, node)})
	node.stop(ctx)
}

// TestLongAdminTour runs the other browser flows of loadtest/js/admin, and checks every page of the admin site and
// the portal at two widths. Screenshots of failures go to coverage/admin. Set WEDSYNC_SHOTS=1 to get all of them.
func TestLongAdminTour(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, browserTimeout)
	node := newTestNode(
		t, "--set", "delivery.retryWaits=20ms", "--set", "delivery.breakerFailures=3", "--set", "delivery.breakerWait=1s", "--set", "delivery.breakerMaxWait=1s",
	)
	node.start(ctx)
	addresses := connectAll(ctx, t, node)
	year := strconv.Itoa(time.Now().Year() + 1)
	for _, body := range []string{
		`{"type":"timeline.updated","payload":{"coupleId":"c1","ceremonyTime":"` + year + `-06-12T16:00:00+02:00"}}`,
		`{"type":"timeline.updated","payload":{"coupleId":"c2","ceremonyTime":"` + year + `-06-19T15:00:00+02:00"}}`,
	} {
		if err := node.API.Publish(ctx, "supplier:dashboard:42", []byte(body)); err != nil {
			t.Fatal(err)
		}
	}
	testkit.Eventually(t, "both deliveries to reach ClickHouse", func() (string, bool) {
		var found struct{ Items []json.RawMessage }
		if err := node.API.Call(ctx, http.MethodGet, "/api/deliveries?integration=sim-webhook", nil, &found); err != nil {
			return err.Error(), false
		}
		return strconv.Itoa(len(found.Items)) + " deliveries", len(found.Items) == 2
	})
	runBrowserSuite(ctx, t, node, map[string]any{"vendors": addresses})
	node.stop(ctx)
}

// TestClusterPage checks what the admin page shows while the nodes are killed one by one.
func TestClusterPage(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, browserTimeout)
	all := startCluster(ctx, t)
	awaitMembers(ctx, t, all...)
	var nodes []map[string]any
	for _, s := range all {
		nodes = append(nodes, map[string]any{"name": s.Name, "pid": s.PID()})
	}
	runBrowserSuite(ctx, t, all[0], map[string]any{"suite": "trio", "vendors": map[string]string{}, "nodes": nodes})
}

// connectAll starts and connects every simulator, and maps timeline updates to all of them. It returns their URLs
// by name.
func connectAll(ctx context.Context, t *testing.T, node *testNode) map[string]string {
	t.Helper()
	sims, err := vendors.StartAll(ctx, vendors.Config{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := sims.Close(); err != nil {
			t.Error(err)
		}
	})
	booked := time.Date(time.Now().Year()+1, time.June, 12, 16, 0, 0, 0, time.FixedZone("", 2*60*60))
	sims.Tripleseat.SetEvent("700", vendors.TripleseatEvent{Name: "The journey's wedding", Start: booked, End: booked.Add(6 * time.Hour)})
	addresses := map[string]string{}
	m := event.Mapping{V: event.Version, ID: "timelines", Pattern: "supplier:dashboard:*", Types: []string{"timeline.updated"}}
	for _, v := range sims.All() {
		in, secrets := v.Integration("sim-" + v.Name())
		if v == sims.StudioCloud {
			in.Channel = "couple:updates:{coupleId}"
		}
		if err := node.API.Connect(ctx, in, secrets); err != nil {
			t.Fatal(err)
		}
		m.Targets = append(m.Targets, event.Target{Integration: in.ID})
		addresses[v.Name()] = v.URL()
	}
	if err := node.API.Map(ctx, m); err != nil {
		t.Fatal(err)
	}
	return addresses
}

// browserResult is the driver's report on one page or flow.
type browserResult struct {
	Name, Error string
	Took        int // milliseconds
}

// browserTimeout ends a suite that hangs. Each of its steps has a shorter timeout.
const browserTimeout = 12 * time.Minute

// runBrowserSuite runs loadtest/js/admin.mjs against a node, and fails the test for every page or flow that
// failed.
func runBrowserSuite(ctx context.Context, t *testing.T, node *testNode, config map[string]any) {
	t.Helper()
	testkit.Need(t, testkit.NodeJS, testkit.Chromium)
	config["url"], config["key"] = node.URL(), node.API.Key
	config["shots"] = filepath.Join("..", "..", "coverage", "admin")
	dir := filepath.Join("..", "js")
	input, err := json.Marshal(config)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(ctx, "node", "admin.mjs")
	cmd.Dir, cmd.Stdin = dir, bytes.NewReader(input)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that cancelling also kills the browser
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = 5 * time.Second
	if err := cmd.Run(); err != nil {
		t.Errorf("the browser driver failed with %v: %s", err, stderr.String())
	}
	var passed []browserResult // logged last, so that the failures come first
	results := 0
	for lines := bufio.NewScanner(&stdout); lines.Scan(); results++ {
		var one browserResult
		if err := json.Unmarshal(lines.Bytes(), &one); err != nil {
			t.Fatalf("unexpected output from the browser driver: %s", lines.Text())
		}
		if one.Error != "" {
			t.Errorf("%s: after %d ms:\n%s", one.Name, one.Took, one.Error)
		} else {
			passed = append(passed, one)
		}
	}
	for _, one := range passed {
		t.Logf("%s: took %d ms", one.Name, one.Took)
	}
	if results == 0 {
		t.Error("the browser driver ran no checks")
	}
}
