package node_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// After a rotation, the saved keyring overrides the configured key.
func TestRotatedKeyringIsSaved(t *testing.T) {
	t.Parallel()
	one, two := cluster.GenerateKey(), cluster.GenerateKey()
	cfg := node.Config{Data: filepath.Join(t.TempDir(), "data"), Cluster: node.ClusterConfig{Key: event.SecretOf(one.Reveal())}}
	path := filepath.Join(cfg.Data, node.ClusterKeysFile)
	ring, err := node.OpenKeyring(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(path); !os.IsNotExist(err) {
		t.Errorf("it is kept before it is changed: %v", err)
	}
	if err := errors.Join(ring.Add(two), ring.Use(two.ID())); err != nil {
		t.Fatal(err)
	}
	again, err := node.OpenKeyring(cfg)
	if err != nil || !slices.Equal(again.List(), ring.List()) || again.List()[0].ID != two.ID() {
		t.Fatalf("%+v, %v; want %+v", again.List(), err, ring.List())
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("others can read it: %v, %v", info.Mode(), err)
	}
	for says, text := range map[string]string{
		"line 2: ":            one.Reveal() + "\nbroken\n",
		"needs a cluster key": "# none\n",
		"twice":               one.Reveal() + "\n" + one.Reveal() + "\n",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := node.OpenKeyring(cfg); err == nil || !strings.HasPrefix(err.Error(), path+": ") || !strings.Contains(err.Error(), says) {
			t.Errorf("%v, want an error that names the file and says %q", err, says)
		}
	}
}

// A node writes the keys that it lacks, keeps its own, and reports those that differ from the cluster's.
func TestNodeAdoptsSharedKeys(t *testing.T) {
	t.Parallel()
	first, dir := t.TempDir(), t.TempDir()
	if err := os.WriteFile(filepath.Join(first, node.APIKeyFile), []byte("of the first\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	keys, err := node.GenerateShared(first)
	if err != nil || keys[node.APIKeyFile] != "of the first" || len(keys) != len(node.KeyMakers) || keys[node.MasterKeyFile] == "" {
		t.Fatalf("%d keys, %v", len(keys), err)
	}
	keys["later.key"] = "of a newer release"
	if err := os.WriteFile(filepath.Join(dir, node.TokenKeyFile), []byte("another"), 0o600); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		var others []string
		if err := keys.Keep(dir, func(name string) { others = append(others, name) }); err != nil || !slices.Equal(others, []string{node.TokenKeyFile}) {
			t.Errorf("others than the cluster's are %v, %v; want %s", others, err, node.TokenKeyFile)
		}
	}
	files, err := os.ReadDir(dir)
	if err != nil || len(files) != len(node.KeyMakers) {
		t.Errorf("there are %v, %v", files, err)
	}
	for _, name := range []string{node.APIKeyFile, node.MasterKeyFile} {
		if text, err := os.ReadFile(filepath.Join(dir, name)); err != nil || strings.TrimSpace(string(text)) != keys[name] {
			t.Errorf("%s: %q, %v", name, text, err)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, node.TokenKeyFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := keys.Keep(dir, func(string) {}); err == nil || !strings.Contains(err.Error(), "is empty; restore it") {
		t.Errorf("an empty file: %v", err)
	}
	if _, err := node.GenerateShared(filepath.Join(dir, node.APIKeyFile)); err == nil {
		t.Error("reading keys from a file instead of a folder succeeded")
	}
}
