package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A write error closes a replica. Its node steps aside, restarts without help, and then keeps the log available.
func TestClusterNodeRecoversFromAWriteError(t *testing.T) {
	t.Parallel()
	all := cores(t)
	ready := filepath.Join(t.TempDir(), "ready")
	serving, stop := context.WithCancel(t.Context())
	served := make(chan result, 1)
	go func() {
		args := append([]string{"serve", "--addr=127.0.0.1:0", "--clickhouse=off", "--ready-file", ready}, clusterFlags(all[2])...)
		served <- wedsyncWith(serving, nil, strings.NewReader(""), args...)
	}()
	defer func() {
		stop()
		if got := <-served; got.code != exitOK || !strings.Contains(got.errors, "must restart") {
			t.Errorf("wedsync serve: %+v", got)
		}
	}()
	nodes := startAll(t, all[:2]...)
	await := func(want string, args ...string) {
		t.Helper()
		testkit.Eventually(t, want, func() (result, bool) {
			got := wedsyncOn(t, nodes[0], strings.NewReader(""), args...)
			return got, got.code == exitOK && strings.Contains(got.out, want)
		})
	}
	awaitStartAfter := func(old string) string {
		t.Helper()
		return testkit.Eventually(t, "n3 to start", func() (string, bool) {
			url, err := os.ReadFile(ready)
			return string(url), err == nil && string(url) != old
		})
	}
	first := awaitStartAfter("")

	obstacle := filepath.Join(all[2].Data, "log", "log", "jetstream", "$G", "streams", "EV", "msgs", "2.blk")
	if err := os.Mkdir(obstacle, 0o700); err != nil {
		t.Fatal(err)
	}
	payload := fmt.Sprintf(`{"notes":[%s""]}`, strings.Repeat(`"`+strings.Repeat("x", 1000)+`",`, 200))
	for range 45 { // more than the first file holds
		await("", "publish", "app:notes", "note.added", payload)
	}
	await("fitness: a write to its disk has failed", "members")
	if err := os.Remove(obstacle); err != nil {
		t.Fatal(err)
	}
	await("The node n3 has been unfit", "incidents")

	awaitStartAfter(first)
	await("No active incidents", "incidents")
	stopAll(t, nodes[1:])
	await("", "publish", "app:notes", "note.added", "{}")
}
