package cluster_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// limit is the timeout for anything that should happen.
const limit = testkit.Timeout

// ring returns a keyring that is not saved.
func ring(tb testing.TB, keys ...cluster.Key) *cluster.Keyring {
	tb.Helper()
	r, err := cluster.NewKeyring(nil, keys...)
	if err != nil {
		tb.Fatal(err)
	}
	return r
}

// nodeConfig returns the configuration of a node on a free loopback port. The node never probes the others, so a
// busy machine cannot make it declare them dead.
func nodeConfig(tb testing.TB, name string, key cluster.Key, join ...string) cluster.GossipConfig {
	tb.Helper()
	return cluster.GossipConfig{
		Name: name, Bind: "127.0.0.1:0", Join: join, Roles: cluster.Core | cluster.Edge, Keyring: ring(tb, key),
		ProbeInterval: time.Hour,
		Logger:        zerolog.New(zerolog.NewTestWriter(tb)).Level(zerolog.FatalLevel),
	}
}

func gossip(tb testing.TB, cfg cluster.GossipConfig) *cluster.Gossip {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), limit)
	defer cancel()
	g, err := cluster.StartGossip(ctx, cfg)
	if err != nil {
		tb.Fatalf("starting %s: %v", cfg.Name, err)
	}
	tb.Cleanup(g.Close)
	return g
}

// await waits until the view satisfies is.
func await(tb testing.TB, m cluster.Membership, want string, is func(*cluster.View) bool) {
	tb.Helper()
	testkit.Eventually(tb, want, func() ([]cluster.Member, bool) {
		v := m.View()
		return v.Members(), is(v)
	})
}

// awaitAll waits until each node sees exactly these members, all up.
func awaitAll(tb testing.TB, names []string, nodes ...*cluster.Gossip) {
	tb.Helper()
	for _, g := range nodes {
		await(tb, g, fmt.Sprintf("%v, all up", names), func(v *cluster.View) bool {
			members := v.Members()
			if len(members) != len(names) {
				return false
			}
			for _, name := range names {
				if m, ok := v.Member(name); !ok || m.State != cluster.Up {
					return false
				}
			}
			return true
		})
	}
}

// clusterConfigs configures n nodes, named node-1 and so on, that use the first three as seeds. These nodes
// probe each other at the default interval.
func clusterConfigs(tb testing.TB, n int, key cluster.Key) []cluster.GossipConfig {
	tb.Helper()
	testkit.Integration(tb)
	list := make([]cluster.GossipConfig, n)
	addrs := freeAddrs(tb, n)
	for i := range list {
		list[i] = nodeConfig(tb, fmt.Sprintf("node-%d", i+1), key, addrs[:min(n, 3)]...)
		list[i].Bind, list[i].ProbeInterval = addrs[i], 0
	}
	return list
}

// freeAddrs returns n unused addresses, so that nodes can know their seeds before those start.
func freeAddrs(tb testing.TB, n int) []string {
	tb.Helper()
	var addrs []string
	for len(addrs) < n {
		addr, err := nodeproc.FreeAddress()
		if err != nil {
			tb.Fatal(err)
		}
		if !slices.Contains(addrs, addr) {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

// startNodes starts nodes concurrently and marks each as up.
func startNodes(tb testing.TB, list []cluster.GossipConfig) []*cluster.Gossip {
	tb.Helper()
	nodes := make([]*cluster.Gossip, len(list))
	errs := make([]error, len(list))
	ctx, cancel := context.WithTimeout(tb.Context(), limit)
	defer cancel()
	var wg sync.WaitGroup
	for i, cfg := range list {
		wg.Go(func() {
			if nodes[i], errs[i] = cluster.StartGossip(ctx, cfg); errs[i] == nil {
				nodes[i].SetState(cluster.Up)
			}
		})
	}
	wg.Wait()
	for _, g := range nodes {
		if g != nil {
			tb.Cleanup(g.Close)
		}
	}
	if err := errors.Join(errs...); err != nil {
		tb.Fatal(err)
	}
	return nodes
}

func namesOf(list []cluster.GossipConfig) []string {
	names := make([]string, len(list))
	for i, cfg := range list {
		names[i] = cfg.Name
	}
	return names
}

// aloneEnv makes the test binary run as a node. Its value is a childNode in JSON.
const aloneEnv = "WEDSYNC_TEST_NODE"

// childNode configures a node in a child process.
type childNode struct{ Name, Key, Join string }

// runChild runs a node until its standard input is closed.
func runChild(config string) error {
	var c childNode
	if err := json.Unmarshal([]byte(config), &c); err != nil {
		return err
	}
	key, err := cluster.ParseKey(c.Key)
	if err != nil {
		return err
	}
	ring, err := cluster.NewKeyring(nil, key)
	if err != nil {
		return err
	}
	g, err := cluster.StartGossip(context.Background(), cluster.GossipConfig{
		Name: c.Name, Bind: "127.0.0.1:0", Join: []string{c.Join}, Roles: cluster.Core, Keyring: ring,
	})
	if err != nil {
		return err
	}
	defer g.Close()
	g.SetState(cluster.Up)
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}

// child starts a node in a child process.
func child(tb testing.TB, c childNode) *os.Process {
	tb.Helper()
	config, err := json.Marshal(c)
	if err != nil {
		tb.Fatal(err)
	}
	cmd := exec.CommandContext(context.Background(), os.Args[0]) // #nosec G204 -- this binary; it ends with its input
	cmd.Env, cmd.Stderr = append(os.Environ(), aloneEnv+"="+string(config)), os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		tb.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGCONT)
		_ = in.Close()
		if err := cmd.Wait(); err != nil {
			tb.Errorf("node %s: %v", c.Name, err)
		}
	})
	return cmd.Process
}
