// Package localcluster runs a temporary cluster on 127.0.0.1, for load tests and the demo. ClickHouse and each node are child
// processes. The nodes accept WebSocket clients without a token, and may call vendors on this machine.
package localcluster

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// Config says which cluster to start. Name, Cores and Binary are required.
type Config struct {
	Name     string            // the start of the temporary directory's name
	Cores    int               // the number of core nodes; with more than one, an edge node is started too
	Binary   string            // path of the wedsync binary
	Env      []string          // added to the nodes' environment
	Isolated bool              // see nodeproc.Config
	Settings map[string]string // by configuration key
}

// Cluster is a set of running nodes and their ClickHouse.
type Cluster struct {
	Dir        string // has ClickHouse's data, and each node's data directory and log
	ClickHouse *embedded.Server
	Nodes      []*Node // the core nodes, and then the edge node

	cfg Config
}

// Start starts ClickHouse and the nodes. It does not wait for the nodes; see [Node.Ready]. Call Close to stop them.
func Start(ctx context.Context, cfg Config) (*Cluster, error) {
	c := &Cluster{cfg: cfg}
	if err := must.Catch(func() { c.start(ctx) }); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

func (c *Cluster) start(ctx context.Context) {
	c.Dir = must.Get(os.MkdirTemp("", c.cfg.Name+"-"))
	c.ClickHouse = must.Get(embedded.Start(ctx, embedded.Config{Dir: c.Dir}))
	flags := []string{
		"--insecure", "--clickhouse", c.ClickHouse.DSN(), "--log-level", "error",
		"--set", "delivery.allowPrivate=127.0.0.0/8", "--set", "delivery.webhooksPerHour=1000000",
	}
	for key, value := range c.cfg.Settings {
		flags = append(flags, "--set", key+"="+value)
	}
	if c.cfg.Cores == 1 {
		c.launch(&Node{Name: "node-1"}, flags)
		return
	}

	key := make([]byte, 32)
	_, _ = rand.Read(key) // it does not fail
	seeds := make([]string, c.cfg.Cores)
	for i := range seeds {
		seeds[i] = must.Get(nodeproc.FreeBind())
	}
	flags = append(flags, "--join", strings.Join(seeds, ","), "--cluster-key", base64.StdEncoding.EncodeToString(key))
	for i, seed := range seeds {
		c.launch(&Node{Name: fmt.Sprintf("node-%d", i+1)}, flags, "--bind", seed)
	}
	c.launch(&Node{Name: "edge-1", Edge: true}, flags, "--bind", must.Get(nodeproc.FreeBind()), "--set", "cluster.roles=edge")
}

// launch adds a node, and starts it without waiting for it.
func (c *Cluster) launch(n *Node, common []string, own ...string) {
	n.log = filepath.Join(c.Dir, n.Name+".log")
	n.cfg = nodeproc.Config{
		Binary:   c.cfg.Binary,
		Dir:      filepath.Join(c.Dir, n.Name),
		Addr:     must.Get(nodeproc.FreeAddress()),
		Flags:    slices.Concat(common, own, []string{"--name", n.Name}),
		Env:      c.cfg.Env,
		Isolated: c.cfg.Isolated,
	}
	must.Do(n.Start())
	c.Nodes = append(c.Nodes, n)
}

// Node returns the node with the given name, or nil.
func (c *Cluster) Node(name string) *Node {
	for _, n := range c.Nodes {
		if n.Name == name {
			return n
		}
	}
	return nil
}

// Close stops all processes, and removes their data.
func (c *Cluster) Close() error {
	for _, n := range slices.Backward(c.Nodes) {
		n.Kill() // no graceful stop is needed: the data is deleted
	}
	var err error
	if c.ClickHouse != nil {
		err = must.Within(context.Background(), time.Minute, c.ClickHouse.Stop)
	}
	return errors.Join(err, os.RemoveAll(c.Dir))
}
