package node_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/upgrade"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestNodeRefusesToJoinAnOldRelease(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	for release, level := range map[string]upgrade.Level{"1.3": 0, "1.6": 5, "1.7": 6} {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			checkRefusalBeside(t, level)
		})
	}
}

func checkRefusalBeside(t *testing.T, level upgrade.Level) {
	t.Helper()
	o := &office{t: t}
	var binds []string
	for range 3 {
		bind, err := nodeproc.FreeBind()
		o.must(err)
		binds = append(binds, bind)
	}
	key := cluster.GenerateKey()
	ring, err := cluster.NewKeyring(nil, key)
	o.must(err)
	old, err := cluster.StartGossip(t.Context(), cluster.GossipConfig{Name: "elm", Bind: binds[0], Roles: cluster.Core, Level: uint8(level), Keyring: ring})
	o.must(err)
	defer old.Close()

	cfg := node.Config{Data: t.TempDir(), Cluster: node.ClusterConfig{Bind: binds[1], Join: binds, Key: event.SecretOf(key.Reveal())}}
	cfg.Node.Name, cfg.ClickHouse.DSN = "ash", "off"
	_, err = node.Start(t.Context(), cfg)
	for _, want := range []string{"beside elm", "upgrade all nodes to 1.8", "stop all nodes"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Start: %v, want an error with %q", err, want)
		}
	}
	if _, err := os.Stat(filepath.Join(cfg.Data, node.LogFolder)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the node has opened its log: %v", err)
	}
}
