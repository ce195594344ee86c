package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
)

// The token is signed with the raw key file, including its trailing newline, which the node must accept.
func TestTailNoFollow(t *testing.T) {
	t.Parallel()
	n := startNode(t, testConfig(t))
	data := n.Config().Data
	on := []string{"--data", data, "--addr", n.URL()}
	for _, text := range []string{"one", "two", "three"} {
		if got := wedsync(t, append([]string{"publish", "a:1", "a.b", `{"text":"` + text + `"}`}, on...)...); got.code != exitOK {
			t.Fatalf("%+v", got)
		}
	}
	key, err := os.ReadFile(filepath.Join(data, node.TokenKeyFile))
	if err != nil || !strings.HasSuffix(string(key), "\n") {
		t.Fatalf("the key file ends without a newline: %v", err)
	}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": "reader", "iat": time.Now().Unix(), "channels": []string{"**"}}).SignedString(key)
	if err != nil {
		t.Fatal(err)
	}
	got := wedsync(t, append([]string{"tail", "a:1", "a:2", "-n", "2", "--no-follow", "--token", token}, on...)...)
	if got.code != exitOK || strings.Contains(got.out, "one") || !strings.Contains(got.out, "two") || strings.Index(got.out, "three") < strings.Index(got.out, "two") {
		t.Errorf("tail: %+v", got)
	}
	if got := wedsync(t, append([]string{"tail", "a:*", "--no-follow", "--token", token}, on...)...); got.code != exitUsage {
		t.Errorf("a pattern: %+v", got)
	}
}
