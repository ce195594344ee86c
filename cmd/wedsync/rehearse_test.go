package main

import (
	"encoding/json"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

func TestARehearsalCountsWhatABackupHasAndSendsNothing(t *testing.T) {
	p, crm := newProduct(t, yesterday), startScriptedSystem(t)
	office := p.watchCouples("", "")
	office.always(http.StatusUnprocessableEntity, "")
	p.publishAged(0, "married", "timeline.updated", `{"ceremonyTime":"`+p.node.Now().AddDate(0, -1, 0).Format(time.DateOnly)+`"}`)
	p.waitDead(1)
	office.always(http.StatusOK, "")
	backup := p.backUpDuringOutage(crm)
	office.take()

	// The running node has the port and the data folder. An external log would be a production system.
	external, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = external.Close() }()
	go func() {
		if conn, err := external.Accept(); err == nil {
			t.Error("the rehearsal has connected to the external log")
			_ = conn.Close()
		}
	}()
	rehearse := []string{
		"log", "rehearse", "--from", backup, "--data", p.node.Config().Data,
		"--addr", strings.TrimPrefix(p.node.URL(), "http://"), "--set", "log.url=nats://" + external.Addr().String(),
	}
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	got := wedsync(t, rehearse...)
	if got.code != exitOK || got.errors != "" {
		t.Fatalf("%+v", got)
	}
	p.wantOne("the summary", []string{strings.Join(strings.Fields(got.out), " ")},
		"can be restored weddings 2 (1 would need a review) integrations 2 pending deliveries 1 dead letters 1")

	var found node.Rehearsal
	got = wedsync(t, append(rehearse, "--json")...)
	want := actors.Inventory{Weddings: 2, Unreviewed: 1, Pending: 1, DeadLetters: 1}
	if json.Unmarshal([]byte(got.out), &found) != nil || found.Inventory != want || found.Integrations != 2 {
		t.Errorf("%+v", got)
	}
	if left, err := os.ReadDir(temporary); err != nil || len(left) > 0 {
		t.Errorf("the rehearsals have left %v, %v", left, err)
	}
	p.wantSilence("the CRM", crm)
	p.wantSilence("the office", office)
	p.wantPrinted("weddings review", "!c1")
}

func TestARehearsalAndARestoreFindTheSameProblems(t *testing.T) {
	t.Parallel()
	p := newProduct(t, yesterday)
	good := p.backUpDuringOutage(startScriptedSystem(t))
	otherKey := filepath.Join(t.TempDir(), node.MasterKeyFile)
	if got := wedsync(t, "master-key", "add", "--file", otherKey); got.code != exitOK {
		t.Fatalf("%+v", got)
	}
	remove := func(name string) func(string) error {
		return func(folder string) error { return os.Remove(filepath.Join(folder, name)) }
	}
	write := func(name, text string) func(string) error {
		return func(folder string) error { return os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600) }
	}
	const both = "rehearse restore"
	unchanged := func(string) error { return nil }
	for name, c := range map[string]struct {
		change func(folder string) error // the folder has the backup and the keys
		set    string
		fails  string // the commands that do; the others only warn
		says   string
	}{
		"no master key":         {remove("master.key"), "", both, "master.key is missing"},
		"another master key":    {unchanged, "secrets.masterKeyFile=" + otherKey, "rehearse", "does not decrypt the secrets of crm;"},
		"an empty admin key":    {write("api.key", ""), "", both, "api.key is empty"},
		"a damaged file":        {write("EV.snapshot", "garbage"), "", both, "EV.snapshot"},
		"an unfinished backup":  {remove("manifest.json"), "", both, "missing or incomplete"},
		"a wrong shard count":   {unchanged, "log.shards=1", both, "shard count"},
		"no key for the tokens": {remove("ws.key"), "", "", "ws.key is missing, so clients' tokens are refused"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder := t.TempDir()
			copyKeys(t, p.node.Config().Data, folder)
			if err := os.CopyFS(folder, os.DirFS(good)); err != nil {
				t.Fatal(err)
			}
			if err := c.change(folder); err != nil {
				t.Fatal(err)
			}
			before, _ := os.ReadDir(folder)
			for _, command := range []string{"rehearse", "restore"} {
				args := []string{"log", command, "--from", folder, "--data", folder, "--log-level=error"}
				if c.set != "" {
					args = append(args, "--set", c.set)
				}
				got := wedsync(t, args...)
				if (got.code == exitFailed) != strings.Contains(c.fails, command) || !strings.Contains(got.errors, c.says) {
					t.Errorf("%s: %+v, want %q", command, got, c.says)
				}
				restored := command == "restore" && got.code == exitOK
				if after, _ := os.ReadDir(folder); !restored && len(after) != len(before) {
					t.Errorf("%s: the data folder had %v, and now has %v", command, before, after)
				}
			}
		})
	}
}
