package rig

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// Config describes a Cluster. Only Binary is required.
type Config struct {
	Binary string // path of the wedsync program
	// Cores is the number of nodes that found the cluster; default 1. A single node is in no cluster, so none can join it.
	// If Flags name an external log, the founders are workers.
	Cores int
	// NameFormat turns a founder's number into its name; default "n%d". The names decide which node owns a shard.
	NameFormat string
	// Dir gets each node's data directory and log. The default is a temporary directory, which Close removes.
	Dir string

	Flags    []string  // for "wedsync serve"
	Env      []string  // NAME=value, added to this process's environment
	Isolated bool      // see nodeproc.Config
	Stderr   io.Writer // gets the nodes' output instead of their logs, if it is set

	// Place returns the place of the ith node, counted from 0. The default is free ports on 127.0.0.1.
	Place func(i int) (Place, error)
}

// Place says where on the network a node runs.
type Place struct {
	Addr   string   // host:port for HTTP
	Bind   string   // host:port for the other nodes, which use the two following ports too
	Prefix []string // a wrapper command, such as ip netns exec NAME
	Flags  []string // such as the addresses of the vendors that the node may call
}

// loopback reserves ports on 127.0.0.1, and allows calls to vendors there.
func loopback(int) (Place, error) {
	addr, err := nodeproc.FreeAddress()
	if err != nil {
		return Place{}, err
	}
	bind, err := nodeproc.FreeBind()
	return Place{Addr: addr, Bind: bind, Flags: []string{"--set", "delivery.allowPrivate=127.0.0.0/8"}}, err
}

// Cluster is a set of nodes that know each other. It is not safe for concurrent use, but different nodes may be used
// concurrently.
type Cluster struct {
	Dir   string  // see Config
	Nodes []*Node // the founders, and then the nodes that were added

	cfg   Config
	seeds []string // the founders' bind addresses; nil for a single node
	key   string
}

// New lays out a cluster, and starts none of its nodes. The caller must close it.
func New(cfg Config) (*Cluster, error) {
	if cfg.Place == nil {
		cfg.Place = loopback
	}
	key := make([]byte, 32)
	_, _ = rand.Read(key) // it does not fail
	c := &Cluster{Dir: cfg.Dir, cfg: cfg, key: base64.StdEncoding.EncodeToString(key)}

	var err error
	places := make([]Place, max(cfg.Cores, 1))
	for i := range places {
		if places[i], err = cfg.Place(i); err != nil {
			return nil, err
		}
		if cfg.Cores > 1 {
			c.seeds = append(c.seeds, places[i].Bind)
		}
	}
	if c.Dir == "" {
		if c.Dir, err = os.MkdirTemp("", "wedsync-nodes-"); err != nil {
			return nil, err
		}
	}
	for i, place := range places {
		c.add(fmt.Sprintf(cmp.Or(cfg.NameFormat, "n%d"), i+1), place)
	}
	return c, nil
}

// Add lays out a further node, which joins the cluster when it is started. Its roles are "core", "worker" or "edge". Without
// any, it has the founders' roles.
func (c *Cluster) Add(name string, roles ...string) (*Node, error) {
	if c.seeds == nil {
		return nil, fmt.Errorf("%s cannot join a single node; use more than one core", name)
	}
	place, err := c.cfg.Place(len(c.Nodes))
	if err != nil {
		return nil, err
	}
	n := c.add(name, place)
	if len(roles) > 0 {
		n.AddFlags("--roles", strings.Join(roles, ","))
	}
	return n, nil
}

func (c *Cluster) add(name string, place Place) *Node {
	n := &Node{Name: name, log: filepath.Join(c.Dir, name+".log"), Config: nodeproc.Config{
		Binary: c.cfg.Binary, Prefix: place.Prefix, Dir: filepath.Join(c.Dir, name), Addr: place.Addr,
		Flags: slices.Concat(place.Flags, c.cfg.Flags), Env: slices.Clone(c.cfg.Env), Isolated: c.cfg.Isolated, Stderr: c.cfg.Stderr,
	}}
	if c.seeds != nil {
		n.AddFlags("--bind", place.Bind, "--join", strings.Join(c.seeds, ","), "--cluster-key", c.key)
	}
	c.Nodes = append(c.Nodes, n)
	return n
}

// Node returns the node with the given name, or nil.
func (c *Cluster) Node(name string) *Node { return named(c.Nodes, name) }

func named(nodes []*Node, name string) *Node {
	for _, n := range nodes {
		if n.Name == name {
			return n
		}
	}
	return nil
}

// Close kills the nodes, and removes the directory if it is temporary.
func (c *Cluster) Close() error {
	for _, n := range slices.Backward(c.Nodes) {
		n.Kill()
	}
	if c.cfg.Dir != "" {
		return nil
	}
	return os.RemoveAll(c.Dir)
}

// Start launches all the nodes before it waits for any, because a node is only ready once a quorum runs.
func Start(ctx context.Context, nodes ...*Node) error {
	for _, n := range nodes {
		if err := n.Launch(); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if err := n.Ready(ctx); err != nil {
			return err
		}
	}
	return nil
}
