package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// limitFileSize makes the node's writes fail beyond an offset, as if its disk were full.
func (a *childNode) limitFileSize(size uint64) {
	a.t.Helper()
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_FSIZE, &limit); err != nil {
		a.t.Fatal(err)
	}
	limit.Cur = min(size, limit.Max)
	if err := unix.Prlimit(a.PID(), unix.RLIMIT_FSIZE, &limit, nil); err != nil {
		a.t.Fatal(err)
	}
}

// readiness returns the status and the body of /readyz.
func (a *childNode) readiness() string {
	resp, err := http.Get(a.URL() + "/readyz")
	if err != nil {
		return err.Error()
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return fmt.Sprint(resp.StatusCode, " ", string(body))
}

func TestLongSingleNodeRecoversFromAWriteError(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	testkit.WholeNode(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	c := testConfig(t)
	process, err := nodeproc.Start(nodeproc.Config{
		Binary: self, Dir: c.Data, Env: []string{asCommand + "=1", "GOCOVERDIR=" + t.TempDir()}, Stderr: t.Output(),
		Flags: []string{"--clickhouse", node.ClickHouseOff, "--log-level", "error"},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(process.Kill)
	n := &childNode{t, c, process}
	n.ready()
	client, err := n.Client()
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	publish := func(note string) error {
		return client.Publish(t.Context(), "kitchen:orders", fmt.Appendf(nil, `{"type":"note.added","payload":{"notes":%q}}`, note))
	}
	if err := publish("canapés"); err != nil {
		t.Fatal(err)
	}

	n.limitFileSize(1)
	if publish("soup") == nil {
		t.Fatal("the node has accepted an event that it cannot write")
	}
	testkit.Eventually(t, "the node to say why it is not ready", func() (string, bool) {
		got := n.readiness()
		return got, strings.HasPrefix(got, "503") && strings.Contains(got, "file too large")
	})

	n.limitFileSize(unix.RLIM_INFINITY)
	n.ready()
	if err := publish("cake"); err != nil {
		t.Fatal(err)
	}
	history, err := client.Send(t.Context(), http.MethodGet, "/api/channels/kitchen:orders/history", nil)
	if !strings.Contains(string(history), "canapés") || !strings.Contains(string(history), "cake") {
		t.Errorf("the channel has %s, %v", history, err)
	}
}
