package main

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

var backupTime = testnode.RealTime("a restore dates its gap by the real time")

// restored restores a backup into a new node, and returns that node and the command's output.
func (o *weddingOffice) restored(backup string, flags ...string) (*weddingOffice, string) {
	o.t.Helper()
	cfg := testConfig(o.t, backupTime)
	copyKeys(o.t, o.node.Config().Data, cfg.Data)
	got := wedsync(o.t, append([]string{"log", "restore", "--from", backup, "--data", cfg.Data, "--log-level=error"}, flags...)...)
	if got.code != exitOK {
		o.t.Fatalf("%+v", got)
	}
	return &weddingOffice{t: o.t, node: startNode(o.t, cfg)}, got.out
}

func TestWeddingsAreReviewedAfterARestore(t *testing.T) {
	t.Parallel()
	old := newWeddingOffice(t, backupTime)
	today := time.Now()
	day := func(days int) string { return today.AddDate(0, 0, days).Format(time.DateOnly) }
	const imports = "weddings import - --time-zone Europe/Lisbon --yes"
	old.expect("ID,Couple,Date\nsoon,Inês & Rui,"+day(4)+"\nlater,Bo & Kai,"+day(200)+"\nreview,Eve & Ada,"+day(300), imports, exitOK)
	backup := filepath.Join(t.TempDir(), "backup")
	old.expect("", "log backup --to "+backup, exitOK)
	old.expect("", "weddings review --all", exitOK, "nothing needed a review")

	o, out := old.restored(backup)
	if !strings.Contains(out, "is missing") || !strings.Contains(out, "wedsync weddings review") {
		t.Errorf("restore printed %s", out)
	}
	o.expect("ID,Couple,Date\nnew,Jo & Max,"+day(5), imports, exitOK)
	o.expect("", "weddings review", exitOK, "may be missing", "start soon Inês & Rui "+day(4)+" later Bo & Kai")
	o.expect("", "preflight", exitFailed, "(soon): 0 of 0 confirmed unreviewed backup: Changes and answers from ", "found 3 problems")
	c, err := cli.NodeFlags{Addr: o.node.URL(), Data: o.node.Config().Data}.Client()
	if err != nil {
		t.Fatal(err)
	}
	query := url.Values{"limit": {"2"}}
	for _, want := range []int{3, 1} {
		page, text, err := fetchJSON[weddings.Unreviewed](t.Context(), c, http.MethodGet, "/api/review", query, nil)
		if query.Set("after", page.Next); err != nil || page.Count != want || len(page.Items) != min(want, 2) || (page.Next == "") != (want == 1) {
			t.Errorf("with %d weddings left, the page is %s: %v", want, text, err)
		}
	}
	if got := wedsync(t, "incidents", "--json", "--addr", o.node.URL(), "--data", o.node.Config().Data); !strings.Contains(got.out, "3 weddings have been waiting") {
		t.Errorf("no incident counts the weddings: %+v", got)
	}
	o.expect("", "weddings show later", exitOK, "because a backup was restored")
	o.expect("", "weddings review soon --all", exitUsage, "not both")
	o.expect("", "weddings review nobody", exitFailed, `no wedding "nobody"`)
	o.expect("", "weddings review soon", exitOK, "1 wedding marked as reviewed")
	o.expect("", "weddings review soon", exitOK, "nothing needed a review")
	o.expect("", "preflight", exitFailed, "found 2 problems", "reminders are paused for 2 upcoming weddings")
	if awaited, err := c.API.ReviewWedding(t.Context(), "soon"); awaited || err != nil {
		t.Errorf("the client reviews the wedding again: %t, %v", awaited, err)
	}
	o.expect("", "weddings review review", exitOK, "1 wedding marked as reviewed")
	o.expect("", "weddings review --all --json", exitOK, `"weddings": 1`)
	o.expect("", "weddings review", exitOK, "no upcoming wedding needs a review")
	if n, err := c.API.ReviewWeddings(t.Context()); n != 0 || err != nil {
		t.Errorf("the client reviews %d more weddings: %v", n, err)
	}

	o, out = old.restored(backup, "--nothing-missing", "--json")
	var result struct {
		Online  bool
		Missing *layout.Gap
	}
	if err := json.Unmarshal([]byte(out), &result); err != nil || !result.Online || result.Missing != nil {
		t.Errorf("restore printed %s: %v", out, err)
	}
	o.expect("", "preflight", exitFailed, "(soon): 0 of 0 confirmed no_participants", "found 1 problem")
	if got := wedsync(t, "log", "restore", "--from", backup, "--data", t.TempDir(), "--nothing-missing", "--used-since"); got.code != exitUsage {
		t.Errorf("with both flags: %+v", got)
	}
}

func TestMirroredContactOutlivesARemovalThatAwaitsReview(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	p.send("", "POST", "/api/integrations/post/pause", `{"reason":"outage"}`)
	p.commit(`DELETE FROM bookings WHERE supplier_id = 2`)
	testnode.Expect(p.node, "the removal to be queued", func() (int, bool) {
		pending, _ := p.node.Journal.Work.Waiting(t.Context(), 0, 1)
		return len(pending), len(pending) == 1
	})
	backup := filepath.Join(t.TempDir(), "backup")
	p.expect("", "log backup --to "+backup, exitOK)
	if err := errors.Join(p.node.Close(), os.RemoveAll(filepath.Join(p.cfg.Data, node.LogFolder))); err != nil {
		t.Fatal(err)
	}
	_, err := node.Restore(t.Context(), p.cfg, backup, journal.Restore{
		Open: func(file string) (io.ReadCloser, error) { return os.Open(filepath.Join(backup, file)) },
	})
	if err != nil {
		t.Fatal(err)
	}
	p.node = startNode(t, p.cfg)
	p.send("", "POST", "/api/integrations/post/resume", `{}`)

	p.db.exec(`DELETE FROM suppliers WHERE id = 2`)
	p.db.exec(`DELETE FROM suppliers WHERE id = 3`)
	testnode.Expect(p.node, "the removal of the contact without messages", func() (string, bool) {
		contacts := p.get("contacts")
		return contacts, !strings.Contains(contacts, "ida@")
	})
	p.has(p.get("contacts"), "theo@")
	p.expect("", "weddings review --all", exitOK, "1 wedding marked as reviewed")
	p.wantMails(map[string]string{"theo": "no longer"})
}
