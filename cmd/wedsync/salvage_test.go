package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

func TestDamageIsReportedAndSalvaged(t *testing.T) {
	t.Parallel()
	cfg := testConfig(t, defaultShards)
	n := startNode(t, cfg)
	publishOn(t, n, "a:b", `{"note":"first"}`)
	second := publishOn(t, n, "a:b", `{"note":"second"}`)
	expect := func(code int, want string, args ...string) {
		t.Helper()
		if got := wedsync(t, append(args, "--data", cfg.Data)...); got.code != code || !strings.Contains(got.out+got.errors, want) {
			t.Fatalf("%v: got %+v, want exit code %d and %q", args, got, code, want)
		}
	}
	alterText(t, filepath.Join(cfg.Data, node.LogFolder, "log", "jetstream", "$G", "streams", "EV", "msgs", "1.blk"), `"first"`)
	expect(exitFailed, "the damage affects events", "log", "backup", "--to", t.TempDir(), "--addr", n.URL())
	expect(exitFailed, "in use by another process", "log", "salvage")
	if _, body := get(t, n.URL()+"/readyz"); !strings.Contains(body, "found damage") || strings.Contains(body, cfg.Data) {
		t.Errorf("/readyz must report the damage without details: %s", body)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}

	expect(exitFailed, "wedsync log salvage", "serve", "--addr", "127.0.0.1:0", "--clickhouse", "off")
	folder := filepath.Join(cfg.Data, node.LogFolder, "damaged-")
	expect(exitOK, folder, "log", "salvage")
	expect(exitOK, "the log is intact", "log", "salvage")

	n = startNode(t, cfg)
	if _, err := n.Journal.EventAt(t.Context(), second); err != nil {
		t.Errorf("the event behind the damage: %v", err)
	}
	if got := wedsync(t, "incidents", "--json", "--addr", n.URL(), "--data", cfg.Data); !strings.Contains(got.out, `"damage:`) || !strings.Contains(got.out, folder) {
		t.Errorf("no incident names the folder: %+v", got)
	}
}

// alterText overwrites the first byte of a text in a file.
func alterText(t *testing.T, path, text string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := file.WriteAt([]byte("#"), int64(bytes.Index(data, []byte(text)))); err != nil {
		t.Fatal(err)
	}
}
