package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/analytics/recording"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/loadtest/demo"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// eraseDemo erases the demo's couple and checks that only anonymous totals and the other wedding remain.
func eraseDemo(t *testing.T, addr, data string, total uint64) {
	t.Helper()
	const couple, otherDeliveries = "cpl_7Qm2x", 5 // the first and the last scene are about another wedding
	var seen, erased eraseResult
	retried := false // the counts of a retried request omit what the earlier attempts removed
	for _, run := range []struct {
		flag string
		into *eraseResult
	}{{"--dry-run", &seen}, {"--yes", &erased}} {
		got := wedsync(t, "erase", couple, run.flag, "--json", "--addr", addr, "--data", data)
		if err := json.Unmarshal([]byte(got.out), run.into); err != nil || got.code != exitOK {
			t.Fatalf("%s: %+v, %v", run.flag, got, err)
		}
		retried = strings.Contains(got.errors, retriedWarning)
	}
	least := int(total - otherDeliveries)
	if !seen.Removed.none() || seen.Left.Events == 0 || seen.Left.Rows < least {
		t.Errorf("the dry run removed %+v and found %+v", seen.Removed, seen.Left)
	}
	// Since the dry run, a merge may have removed the pending rows of finished deliveries.
	want := seen.Left
	want.Rows = max(least, min(want.Rows, erased.Removed.Rows))
	if erased.Removed != want && !retried || !erased.Left.none() {
		t.Errorf("there was %+v, erased was %+v, left is %+v", seen.Left, erased.Removed, erased.Left)
	}
	if got := wedsync(t, "erase", couple, "-y", "--addr", addr, "--data", data); got.code != exitOK || !strings.Contains(got.out, "removed") {
		t.Errorf("once more: %+v", got)
	}
	var report model.SLOReport
	out := wedsync(t, "slo", "--json", "--since=1h", "--by=wedding", "--addr", addr, "--data", data)
	if err := json.Unmarshal([]byte(out.out), &report); err != nil || len(report.Rows) != 1 || report.Rows[0].Total != otherDeliveries {
		t.Errorf("after it slo reports %s, %v", out.out, err)
	}
	out = wedsync(t, "slo", "--json", "--since=1h", "--addr", addr, "--data", data)
	if err := json.Unmarshal([]byte(out.out), &report); err != nil || len(report.Rows) != 1 || report.Rows[0].Total != total {
		t.Errorf("after it slo reports %s, %v", out.out, err)
	}
	if got := wedsync(t, "audit", "--action=wedding.erase", "--addr", addr, "--data", data); strings.Contains(got.out, couple) {
		t.Errorf("the audit names the couple: %s", got.out)
	}
}

// The demo runs the whole system with the embedded ClickHouse. A node then starts on the demo's data, to report
// the SLO and to erase the couple.
func TestLongDemoThenSLOAndErase(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	kept := t.TempDir()
	data := filepath.Join(kept, "data")
	got := wedsync(t, "demo", "--keep", kept, "--sdk=../../loadtest/js")
	lines := strings.Split(strings.TrimRight(got.out, "\n"), "\n")
	var result demo.Result
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &result); err != nil || got.code != exitOK {
		t.Fatalf("%+v: %v", got, err)
	}
	// One delivery is dead-lettered and then replayed, so it counts as delivered.
	want := demo.Result{Scenes: 5, Passed: 5, Events: 13, Deliveries: 33, Delivered: 33, Superseded: 5, SuccessRate: 1, ClickHouse: result.ClickHouse}
	if result != want || !strings.HasPrefix(result.ClickHouse, "26.") {
		t.Errorf("result = %+v, want %+v", result, want)
	}
	for _, text := range []string{"JavaScript SDK", "SEQUENCE", "First look: 14:30 (was 13:30)", "signature_invalid", "breaker", "dead letter", "older change loses", "guests-email", "3 of 4 have confirmed", "The planner also gets them", "her dashboard shows it live"} {
		if !strings.Contains(got.out, text) {
			t.Errorf("the demo's output does not mention %q", text)
		}
	}
	if strings.Contains(got.out, "\x1b[") {
		t.Error("the output is colored, but is not a terminal")
	}

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	addr, ended := serving(ctx, t, "--data", data, "--clickhouse=embedded", "--name=demo")
	waitComponent(t, addr, "clickhouse", "")
	// The fourth scene adds five systems, four mails, of which one bounces, the SMS that replaces it, and the reply to the planner.
	// The DJ's reminder repeats what he has, so it does not count. The form goes to the participants, and then to one mailbox.
	total := result.Deliveries + 13
	testkit.Eventually(t, "the SLO to count the demo's deliveries", func() (string, bool) {
		var report model.SLOReport
		out := wedsync(t, "slo", "--json", "--since=1h", "--addr", addr, "--data", data)
		err := json.Unmarshal([]byte(out.out), &report)
		return out.out, err == nil && len(report.Rows) == 1 && report.Rows[0].Total == total && report.Rows[0].Dead == 1
	})
	testkit.Eventually(t, "the answers to reach ClickHouse", func() (string, bool) {
		out := wedsync(t, "export-data", "cpl_7Qm2x", "--json", "--addr", addr, "--data", data)
		type row struct{ Kind, Participant, Method string }
		var all struct{ Data struct{ Confirmations []row } }
		err := json.Unmarshal([]byte(out.out), &all)
		got := fmt.Sprint(all.Data.Confirmations)
		missing := slices.ContainsFunc(
			[]string{"{asked florist email}", "{reminder baker sms}", "{declined band link}", "{reminder dj email}", "{confirmed dj link}"},
			func(row string) bool { return !strings.Contains(got, row) })
		return got + out.errors, err == nil && !missing
	})
	if got := wedsync(t, "slo", "--addr", addr, "--data", data); !strings.Contains(got.out, "99.5 % delivered") || !strings.Contains(got.out, "\nall ") {
		t.Errorf("slo: %+v", got)
	}
	if got := wedsync(t, "slo", "--since=yesterday", "--addr", addr, "--data", data); got.code != exitFailed || !strings.Contains(got.errors, "field_invalid") {
		t.Errorf("slo since yesterday: %+v", got)
	}
	eraseDemo(t, addr, data, total)
	stop()
	if code := <-ended; code != exitOK {
		t.Errorf("serve ended with %d", code)
	}
	// With no node running, the command starts the embedded engine itself.
	if got := wedsync(t, "analytics", "status", "--data", data); got.code != exitOK || !strings.Contains(got.out, "\nslo_minutes ") {
		t.Errorf("analytics status: %+v", got)
	}
}

func TestDemoFailsAtItsTimeout(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	if got := wedsync(t, "demo", "--json", "--sdk=", "--timeout=1ns"); got.code != exitFailed || got.errors == "" {
		t.Errorf("%+v", got)
	}
}

// Each WhatsApp status webhook is recorded once, as a receipt of its delivery.
func TestReceiptsReachClickHouse(t *testing.T) {
	t.Parallel()
	d := newRecordingDesk(t)
	in, _ := d.sims.WhatsApp.Integration("sim-whatsapp")
	in.Channel = "status:whatsapp"
	if _, err := d.node.Registry.Put(t.Context(), in); err != nil {
		t.Fatal(err)
	}
	d.do("publish", "supplier:dashboard:42", "timeline.updated", timeline)
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	if err := d.sims.WhatsApp.Wait(ctx, 1); err != nil {
		t.Fatal(err)
	}
	id := d.sims.WhatsApp.Received()[0].ID
	for _, status := range []string{"sent", "read", "read"} { // Meta resends a webhook if it gets no response
		sent, err := d.sims.WhatsApp.Send(ctx, d.node.URL()+"/api/webhooks/whatsapp/sim-whatsapp", vendors.Webhook{
			ID: "wamid.1", Type: "status", Data: map[string]any{"status": status, "recipient_id": "33612345678", "biz_opaque_callback_data": id},
		})
		if err != nil || sent[0].Status != http.StatusOK {
			t.Fatalf("%s: %+v, %v", status, sent, err)
		}
	}
	var traced deliveries.Traced
	testkit.Eventually(t, "two receipts", func() (result, bool) {
		shown := d.run("deliveries", "show", id, "--json") // fails until the attempt is recorded
		return shown, json.Unmarshal([]byte(shown.out), &traced) == nil && len(traced.Receipts) == 2
	})
	if got := traced.Receipts; got[0].Status != event.ReceiptSent || got[1].Status != event.ReceiptRead || got[1].Integration != "sim-whatsapp" || got[1].Vendor != "whatsapp" {
		t.Errorf("receipts %+v", got)
	}
	if out := d.do("deliveries", "show", id); !strings.Contains(out, "receipt  at") || !strings.Contains(out, "\nsent ") || !strings.Contains(out, "\nread ") {
		t.Errorf("shown as\n%s", out)
	}
}

// waitComponent waits until the detail of a /readyz component contains says. If says is empty, it waits until
// the component is healthy.
func waitComponent(t *testing.T, addr, name, says string) {
	t.Helper()
	testkit.Eventually(t, fmt.Sprintf("component %s to report %q", name, says), func() (string, bool) {
		detail := waitReady(t, addr).Components[name].Detail
		return detail, detail == says || says != "" && strings.Contains(detail, says)
	})
}

func TestNodeServesWithoutItsClickHouse(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ dsn, says string }{
		"server is down":    {"clickhouse://" + downAddr(t) + "/wedsync", "not connected since"},
		"engine is missing": {recording.Auto, "none: "},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := testConfig(t)
			c.ClickHouse.DSN, c.ClickHouse.Library = tc.dsn, "/does/not/exist"
			n := startNode(t, c)
			waitComponent(t, n.URL(), "clickhouse", tc.says)
			if r := waitReady(t, n.URL()); r.Status != "degraded" {
				t.Errorf("the node is %s", r.Status)
			}
		})
	}
}

func TestNodeStopsIfRequiredEngineIsMissing(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	c := testConfig(t)
	c.ClickHouse.DSN, c.ClickHouse.Library = recording.Embedded, "/does/not/exist"
	var logs bytes.Buffer
	c.Logger = zerolog.New(zerolog.SyncWriter(&logs))
	n, err := node.Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	<-n.Done()
	if err := n.Close(); err == nil || !strings.Contains(err.Error(), "clickhouse.dsn is embedded") || !strings.Contains(err.Error(), "/does/not/exist") {
		t.Errorf("ended with %v", err)
	}
	if !strings.Contains(logs.String(), `"message":"stopping"`) {
		t.Errorf("logged %s", logs.String())
	}
}

func TestServeWithABadConfiguration(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "wedsync.yaml")
	if err := os.WriteFile(file, []byte("nodes: {}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	got := wedsync(t, "serve", "--addr=127.0.0.1:0", "--config", file)
	if got.code != exitUsage || !strings.Contains(got.errors, "unknown key nodes; valid keys are alerts, api, clickhouse,") {
		t.Errorf("%+v", got)
	}
	got = wedsync(t, "config", "check", "--addr=0.0.0.0:0", "--data", t.TempDir())
	if got.code != exitUsage || !strings.Contains(got.errors, "--allow-public") {
		t.Errorf("%+v", got)
	}
}
