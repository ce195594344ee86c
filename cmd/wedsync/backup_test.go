package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// copyKeys puts a node's keys into another data folder, as an operator does.
func copyKeys(t *testing.T, from, to string) {
	t.Helper()
	for _, name := range []string{node.APIKeyFile, node.TokenKeyFile, node.MasterKeyFile} {
		text, err := os.ReadFile(filepath.Join(from, name))
		if err == nil {
			err = os.WriteFile(filepath.Join(to, name), text, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// A backup of a running node can be restored on another node.
func TestBackupOfARunningNode(t *testing.T) {
	t.Parallel()
	n := startNode(t, testConfig(t, defaultShards))
	seq := publishOn(t, n, "a:b", `{"n":1}`)
	backup := filepath.Join(t.TempDir(), "backup")
	var told struct {
		Folder, Epoch string
		Online        bool
		Bytes         int64
	}
	got := wedsync(t, "log", "backup", "--to", backup, "--addr", n.URL(), "--data", n.Config().Data, "--json")
	if got.code != exitOK || got.errors != "" || json.Unmarshal([]byte(got.out), &told) != nil || !told.Online || told.Bytes == 0 || told.Epoch != n.Journal.Epoch() {
		t.Fatalf("%+v", got)
	}
	if got := wedsync(t, "log", "backup", "--to", backup, "--addr", n.URL(), "--data", n.Config().Data); got.code != exitFailed || !strings.Contains(got.errors, "is not empty") {
		t.Errorf("into the same folder: %+v", got)
	}
	if got := wedsync(t, "log", "backup", "--offline", "--to", filepath.Join(t.TempDir(), "b"), "--data", n.Config().Data); got.code != exitFailed ||
		!strings.Contains(got.errors, logerr.ErrLocked.Error()) || !strings.Contains(got.errors, "does not contain a usable backup") {
		t.Errorf("offline, beside the node: %+v", got)
	}
	other := testConfig(t, defaultShards)
	copyKeys(t, n.Config().Data, other.Data)
	restore := []string{"log", "restore", "--from", backup, "--data", other.Data, "--log-level=error"}
	if got := wedsync(t, append(restore, "--set", "log.shards=4")...); got.code != exitFailed || !strings.Contains(got.errors, "set the shard count to 8") {
		t.Errorf("with other shards: %+v", got)
	}
	if got := wedsync(t, restore...); got.code != exitOK || !strings.Contains(got.out, "log restored from the backup") {
		t.Fatalf("%+v", got)
	}
	m := startNode(t, other)
	ev, err := m.Journal.EventAt(t.Context(), seq)
	if err != nil || string(ev.Payload) != `{"n":1}` || m.Journal.Epoch() == n.Journal.Epoch() {
		t.Errorf("the event is %+v, %v, in the epoch %s", ev, err, m.Journal.Epoch())
	}
	if got := wedsync(t, "integrations", "--addr", m.URL(), "--data", n.Config().Data); got.code != exitOK {
		t.Errorf("with the old node's key: %+v", got)
	}
}

func TestIncompleteBackupIsRejected(t *testing.T) {
	t.Parallel()
	part := func(name, body string) string {
		return "--x\r\nContent-Disposition: attachment; filename=\"" + name + "\"\r\n\r\n" + body + "\r\n"
	}
	good := filepath.Join(t.TempDir(), "good")
	n := startNode(t, testConfig(t))
	if got := wedsync(t, "log", "backup", "--to", good, "--addr", n.URL(), "--data", n.Config().Data); got.code != exitOK {
		t.Fatalf("%+v", got)
	}
	manifest, err := os.ReadFile(filepath.Join(good, backup.ManifestFile))
	if err != nil {
		t.Fatal(err)
	}
	for want, c := range map[string]struct{ kind, body string }{
		"instead of a backup":        {"application/json", "{}"},
		"the log is away":            {"multipart/mixed; boundary=x", part("EV.snapshot", "a") + part("problem.json", `{"detail":"the log is away"}`) + "--x--\r\n"},
		"download was interrupted":   {"multipart/mixed; boundary=x", part("EV.snapshot", "a") + "--x\r\nno header\r\n\r\n"},
		"incomplete: unexpected EOF": {"multipart/mixed; boundary=x", strings.TrimSuffix(part("EV.snapshot", "a"), "\r\n")},
		"not part of a backup":       {"multipart/mixed; boundary=x", part("api.key", "a") + "--x--\r\n"},
		"it has no manifest":         {"multipart/mixed; boundary=x", part("EV.snapshot", "a") + "--x--\r\n"},
		"backup is incomplete":       {"multipart/mixed; boundary=x", part("EV.snapshot", "a") + "--x\r\n"},
		"wrong checksum":             {"multipart/mixed; boundary=x", part("EV.snapshot", "a") + part(backup.ManifestFile, string(manifest)) + "--x--\r\n"},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Type", c.kind)
				_, _ = w.Write([]byte(c.body))
			}))
			t.Cleanup(node.Close)
			to := t.TempDir()
			got := wedsync(t, "log", "backup", "--to", to, "--addr", node.URL, "--data", t.TempDir())
			if got.code != exitFailed || !strings.Contains(got.errors, want) || !strings.Contains(got.errors, "does not contain a usable backup") {
				t.Errorf("%+v, want %q", got, want)
			}
			if _, err := os.Stat(filepath.Join(to, backup.ManifestFile)); !os.IsNotExist(err) {
				t.Errorf("there is a manifest: %v", err)
			}
			if got := wedsync(t, "log", "restore", "--from", to, "--data", n.Config().Data, "--log-level=error"); got.code != exitFailed || !strings.Contains(got.errors, "missing or incomplete") {
				t.Errorf("restored: %+v", got)
			}
		})
	}
}

// yesterday sets a node's manual clock to a day before the real time, by which the commands date a backup and its restore.
func yesterday(c *node.Config) { c.Clock = clock.NewManual(time.Now().Add(-24 * time.Hour)) }

// backUpDuringOutage returns an online backup of the wedding c1, whose supplier's CRM has a pending delivery. It ends the outage.
func (p product) backUpDuringOutage(crm *scriptedSystem) (folder string) {
	p.t.Helper()
	p.connectSystem(crm, `url: "$URL", body: wedding`, `bearer_token: s3cret`)
	p.step("PATCH c1", fmt.Sprintf(`{"couple":"Nora & Sam","start":%q}`, p.node.Now().AddDate(0, 1, 0).Format(time.RFC3339)))
	p.step("PUT c1/participants/42?notify=true", `{"name":"Lea"}`)
	crm.always(http.StatusServiceUnavailable, "")
	p.publishAged(0, "c1", "guest_count.changed", `{"guestCount":104}`)
	p.node.AdvanceTo(p.node.Now().Add(time.Minute))
	testkit.Eventually(p.t, "the stored delivery", func() (any, bool) {
		pending, err := p.node.Journal.Work.Waiting(p.t.Context(), 0, 10)
		return pending, err == nil && len(pending) == 1
	})
	folder = filepath.Join(p.t.TempDir(), "backup")
	p.do("log", "backup", "--to", folder)
	crm.always(http.StatusOK, "")
	crm.take()
	return folder
}

func TestAPendingDeliveryToACRMWaitsForTheReview(t *testing.T) {
	t.Parallel()
	p, crm := newProduct(t, yesterday), startScriptedSystem(t)
	backup := p.backUpDuringOutage(crm)
	cfg := p.node.Config()
	if err := errors.Join(p.node.Close(), os.RemoveAll(filepath.Join(cfg.Data, node.LogFolder))); err != nil {
		t.Fatal(err)
	}
	crm.take()
	if got := wedsync(t, "log", "restore", "--from", backup, "--data", cfg.Data, "--log-level=error"); got.code != exitOK {
		t.Fatalf("%+v", got)
	}
	p.node.StartAgain()
	p.node.AdvanceTo(p.node.Now().Add(time.Hour))
	p.wantSilence("before the review", crm)
	p.do("weddings", "review", "--all")
	p.node.Flush()
	if got := crm.take(); len(got) != 2 || !strings.Contains(got[0], "104") || got[1] != got[0] {
		t.Errorf("after the review: %q, want the pending change and the review's repeat of the wedding", got)
	}
}
