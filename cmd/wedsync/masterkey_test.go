package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// Each of the three rotation steps is rejected until the previous one has taken effect.
func TestMasterKeyRotation(t *testing.T) {
	t.Parallel()
	c := testConfig(t)
	n := startNode(t, c)
	on := func(args ...string) result {
		t.Helper()
		return wedsync(t, append(args, "--data", c.Data, "--addr", n.URL())...)
	}
	says := func(code int, text string, args ...string) {
		t.Helper()
		if got := on(append([]string{"master-key"}, args...)...); got.code != code || !strings.Contains(got.out+got.errors, text) {
			t.Errorf("%q: %+v, want %q", args, got, text)
		}
	}
	restart := func() {
		t.Helper()
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		n = startNode(t, c)
	}
	defer func() { _ = n.Close() }()
	season := filepath.Join(t.TempDir(), "season.yaml")
	text := "integrations:\n  - id: crm\n    vendor: studiocloud\n    everybody: true\n    settings: {url: https://crm.example.com/x}\n    secrets: {signing: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw}\n"
	if err := os.WriteFile(season, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := on("apply", "-y", "-f", season); got.code != exitOK {
		t.Fatalf("apply: %+v", got)
	}
	says(exitOK, "has no old key", "retire")
	says(exitOK, "has no new key", "promote")
	add := func() {
		t.Helper()
		if got := wedsync(t, "master-key", "add", "--data", c.Data); got.code != exitOK || !strings.Contains(got.out, "then run: wedsync master-key promote") {
			t.Fatalf("add: %+v", got)
		}
	}
	add()
	if got := wedsync(t, "master-key", "add", "--data", c.Data); got.code != exitFailed || !strings.Contains(got.errors, "next: wedsync master-key promote") {
		t.Errorf("add twice: %+v", got)
	}
	says(exitFailed, "is not active yet", "retire")
	says(exitFailed, "do not have the new key", "promote")
	restart()
	says(exitOK, "then run: wedsync master-key retire", "promote")
	says(exitFailed, "do not encrypt with the new key", "retire")
	restart()
	file, err := os.ReadFile(filepath.Join(c.Data, node.MasterKeyFile))
	if err != nil {
		t.Fatal(err)
	}
	key, _, err := registry.NewestKey(file)
	if err != nil {
		t.Fatal(err)
	}
	lost := sealWithAnother(t, n, "lost")
	says(exitFailed, "of 1 integrations are not encrypted with the new key", "retire")
	lost()
	says(exitOK, `"retired": 1`, "retire", "--json")
	restart()
	if got := on("integrations", "show", "crm"); got.code != exitOK || strings.Contains(got.out, "problems") {
		t.Errorf("with the new key alone: %+v", got)
	}
	all, err := n.Registry.MasterKeys(t.Context())
	if err != nil || all.SealedByOthers(key) != 0 || len(all.Nodes) != 1 || len(all.Nodes[0].Keys) != 1 {
		t.Errorf("in the end %+v, %v", all, err)
	}
	if info, err := os.Stat(filepath.Join(c.Data, node.MasterKeyFile)); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the key's file is %v, %v", info.Mode(), err)
	}
}

// sealWithAnother stores a secret encrypted with a key that no node has, and returns a function that removes
// it.
func sealWithAnother(t *testing.T, n *testnode.Node, id string) (remove func()) {
	t.Helper()
	key, err := registry.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	sealer, err := registry.NewSealer(key)
	if err != nil {
		t.Fatal(err)
	}
	sealed, err := sealer.Seal(id, nil)
	if err != nil {
		t.Fatal(err)
	}
	bucket, err := n.Journal.KV(t.Context(), "secrets")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := bucket.Put(t.Context(), "integration."+id, sealed); err != nil {
		t.Fatal(err)
	}
	return func() {
		if err := bucket.Delete(t.Context(), "integration."+id); err != nil {
			t.Fatal(err)
		}
	}
}

func TestMasterKeyCommandErrors(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	bad, file := filepath.Join(dir, "bad"), filepath.Join(dir, "master.key")
	key, err := registry.GenerateKey()
	if err == nil {
		key, err = registry.AddKey(key)
	}
	if err != nil {
		t.Fatal(err)
	}
	for path, text := range map[string][]byte{bad: []byte("planted"), file: key} {
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	nobody, err := json.Marshal(registry.MasterKeys{})
	if err != nil {
		t.Fatal(err)
	}
	node := newStandIn(t, map[string]answer{"GET /api/master-key": {200, string(nobody)}})
	for says, args := range map[string][]string{
		"not a Tink keyset":              {"add", "--file", bad},
		"no such file":                   {"promote", "--file", filepath.Join(dir, "none")},
		"has reported which keys it has": {"promote", "--file", file, "--addr", node.URL},
		"cannot reach a node at":         {"promote", "--file", file, "--addr", downAddr(t)},
		"master-key promote":             {"retire", "--file", file, "--addr", node.URL},
		"not a Tink keyset in JSON":      {"retire", "--file", bad},
	} {
		if got := wedsync(t, append([]string{"master-key"}, args...)...); got.code != exitFailed || !strings.Contains(got.errors, says) || strings.Contains(got.errors, "planted") {
			t.Errorf("%q: %+v", args, got)
		}
	}
	if now, err := os.ReadFile(file); err != nil || !bytes.Equal(now, key) {
		t.Errorf("a rejected command changed the file: %v", err)
	}
}

// A node that has lost its master key refuses to start with a new one, and explains how to recover.
func TestLostMasterKeyIsRefused(t *testing.T) {
	t.Parallel()
	c := testConfig(t)
	path := filepath.Join(c.Data, node.MasterKeyFile)
	n := startNode(t, c)
	in := event.Integration{ID: "cake", Vendor: "studiocloud", Everybody: true, Settings: json.RawMessage(`{"url":"https://cake.example.com/x"}`)}
	if _, err := n.Registry.Put(t.Context(), in); err != nil {
		t.Fatal(err)
	}
	secret := map[string]event.Secret{"signing": event.SecretOf("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")}
	if err := n.Registry.SetSecrets(t.Context(), in.ID, secret); err != nil {
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if _, err := node.Start(t.Context(), c); err == nil || !strings.Contains(err.Error(), "secrets of 1 integrations") || !strings.Contains(err.Error(), "master-key add --file "+path) {
		t.Errorf("it starts with %v", err)
	}
	if _, err := os.Stat(path); !os.IsNotExist(err) {
		t.Errorf("a key was made: %v", err)
	}
	if got := wedsync(t, "master-key", "add", "--file", path); got.code != exitOK || !strings.Contains(got.out, "created ") {
		t.Fatalf("a new key: %+v", got)
	}
	n = startNode(t, c)
	if err := n.Registry.SetSecrets(t.Context(), in.ID, secret); err != nil {
		t.Errorf("setting the secrets again: %v", err)
	}
	if e, ok := n.Registry.Lookup(in.ID); !ok {
		t.Error("the integration is gone")
	} else if _, err := e.Connection(); err != nil {
		t.Errorf("with its secrets again: %v", err)
	}
}
