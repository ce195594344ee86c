package load

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// Target is the cluster under test.
type Target struct {
	nodes []*node
	// clickhouse is the DSN of the cluster's ClickHouse. If it is empty, only the API is queried.
	clickhouse string
	token      func(context.Context) (string, error) // returns a client token; nil if none is needed
	database   *embedded.Server
	dir        string
}

// node is one node of a Target.
type node struct {
	name, url, host string
	api             *nodeproc.Client
	proc            *nodeproc.Node // nil for an external node
	cfg             nodeproc.Config
	log             *os.File // the process's stderr
	edge            bool     // the node only serves clients
}

// External describes a cluster that is already running.
type External struct {
	Addresses  []string // such as http://127.0.0.1:8080
	Key        string   // API key
	ClickHouse string   // DSN; if empty, only the nodes' API is queried
	Token      func(context.Context) (string, error)
}

// Reach returns a Target for a cluster that is already running.
func Reach(e External) (*Target, error) {
	t := &Target{clickhouse: e.ClickHouse, token: e.Token}
	for _, address := range e.Addresses {
		u, err := url.Parse(address)
		if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return nil, fmt.Errorf("invalid node address %q; use a URL such as http://127.0.0.1:8080", address)
		}
		host := u.Host
		if u.Port() == "" {
			host += map[string]string{"http": ":80", "https": ":443"}[u.Scheme]
		}
		t.nodes = append(t.nodes, &node{name: u.Host, url: address, host: host, api: nodeproc.NewClient(strings.TrimSuffix(address, "/"), e.Key)})
	}
	return t, nil
}

// Local says how to start nodes on this machine.
type Local struct {
	Nodes  int      // core nodes: one of LocalNodes; with more than one, an edge node is started too
	Binary string   // path of the wedsync binary
	Env    []string // added to the nodes' environment
}

// LocalNodes returns the allowed values of Local.Nodes.
func LocalNodes() []int { return []int{1, 3, 5} }

// Start starts a ClickHouse server and nodes with the given settings. Call Close to stop them.
func Start(ctx context.Context, l Local, settings map[string]string) (_ *Target, err error) {
	t := &Target{}
	defer func() {
		if err != nil {
			err = errors.Join(err, t.Close())
		}
	}()
	if t.dir, err = os.MkdirTemp("", "wedsync-load-"); err != nil {
		return nil, err
	}
	if t.database, err = embedded.Start(ctx, embedded.Config{Dir: t.dir}); err != nil {
		return nil, err
	}
	t.clickhouse = t.database.DSN()
	flags := []string{
		"--insecure", "--clickhouse", t.clickhouse, "--log-level", "error",
		"--set", "delivery.allowPrivate=127.0.0.0/8", "--set", "delivery.webhooksPerHour=1000000",
	}
	for key, value := range settings {
		flags = append(flags, "--set", key+"="+value)
	}
	if err := t.configure(l, flags); err != nil {
		return nil, err
	}
	for _, n := range t.nodes {
		if n.proc, err = nodeproc.Start(n.cfg); err != nil {
			return nil, err
		}
	}
	for _, n := range t.nodes {
		if err := n.await(ctx); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// configure prepares each node's command line and log file.
func (t *Target) configure(l Local, flags []string) error {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // it does not fail
	var binds []string
	for range l.Nodes + 1 {
		bind, err := nodeproc.FreeBind()
		if err != nil {
			return err
		}
		binds = append(binds, bind)
	}
	seeds := binds[:l.Nodes]
	for i := range l.Nodes + 1 {
		n := &node{name: fmt.Sprintf("node-%d", i+1), edge: i == l.Nodes}
		if n.edge {
			n.name = "edge-1"
		}
		addr, err := nodeproc.FreeAddress()
		if err != nil {
			return err
		}
		own := append(slices.Clone(flags), "--name", n.name)
		if l.Nodes > 1 {
			own = append(own, "--bind", binds[i], "--join", strings.Join(seeds, ","), "--cluster-key", base64.StdEncoding.EncodeToString(key))
		} else if n.edge {
			break // a single node has no edge
		}
		if n.edge {
			own = append(own, "--set", "cluster.roles=edge")
		}
		log, err := os.Create(filepath.Join(t.dir, n.name+".log"))
		if err != nil {
			return err
		}
		n.log = log
		n.cfg = nodeproc.Config{Binary: l.Binary, Dir: filepath.Join(t.dir, n.name), Addr: addr, Flags: own, Env: l.Env, Stderr: log}
		n.host, n.url = addr, "http://"+addr
		t.nodes = append(t.nodes, n)
	}
	return nil
}

// startWithin is how long a node may take to be ready.
const startWithin = time.Minute

func (n *node) await(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startWithin)
	defer cancel()
	if err := n.proc.Ready(ctx); err != nil {
		said, _ := os.ReadFile(n.log.Name())
		return fmt.Errorf("%s: %w\n%s", n.name, err, said)
	}
	if n.api != nil {
		return nil
	}
	var err error
	n.api, err = n.proc.Client()
	return err
}

// Close stops the processes that Start started, and removes their data.
func (t *Target) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var errs []error
	for _, n := range slices.Backward(t.nodes) {
		if n.proc != nil {
			n.proc.Kill() // no graceful stop is needed: the data is deleted
		}
		if n.log != nil {
			errs = append(errs, n.log.Close())
		}
		if n.api != nil {
			n.api.Close()
		}
	}
	if t.database != nil {
		errs = append(errs, t.database.Stop(ctx))
	}
	if t.dir != "" {
		errs = append(errs, os.RemoveAll(t.dir))
	}
	return errors.Join(errs...)
}
