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
	"github.com/wedsync/wedsync/loadtest/internal/must"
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
	socket          string // the URL for WebSocket clients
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
		socket := strings.Replace(u.Scheme, "http", "ws", 1) + "://" + u.Host + u.Path + "/connection/websocket"
		t.nodes = append(t.nodes, &node{name: u.Host, url: address, host: host, socket: socket, api: nodeproc.NewClient(strings.TrimSuffix(address, "/"), e.Key)})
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
func Start(ctx context.Context, l Local, settings map[string]string) (*Target, error) {
	t := &Target{}
	if err := must.Catch(func() { t.start(ctx, l, settings) }); err != nil {
		return nil, errors.Join(err, t.Close())
	}
	return t, nil
}

func (t *Target) start(ctx context.Context, l Local, settings map[string]string) {
	t.dir = must.Get(os.MkdirTemp("", "wedsync-load-"))
	t.database = must.Get(embedded.Start(ctx, embedded.Config{Dir: t.dir}))
	t.clickhouse = t.database.DSN()
	flags := []string{
		"--insecure", "--clickhouse", t.clickhouse, "--log-level", "error",
		"--set", "delivery.allowPrivate=127.0.0.0/8", "--set", "delivery.webhooksPerHour=1000000",
	}
	for key, value := range settings {
		flags = append(flags, "--set", key+"="+value)
	}
	if l.Nodes == 1 {
		t.launch(l, &node{name: "node-1"}, flags)
	} else {
		key, seeds := make([]byte, 32), make([]string, l.Nodes)
		_, _ = rand.Read(key) // it does not fail
		for i := range seeds {
			seeds[i] = must.Get(nodeproc.FreeBind())
		}
		flags = append(flags, "--join", strings.Join(seeds, ","), "--cluster-key", base64.StdEncoding.EncodeToString(key))
		for i, seed := range seeds {
			t.launch(l, &node{name: fmt.Sprintf("node-%d", i+1)}, flags, "--bind", seed)
		}
		t.launch(l, &node{name: "edge-1", edge: true}, flags, "--bind", must.Get(nodeproc.FreeBind()), "--set", "cluster.roles=edge")
	}
	for _, n := range t.nodes {
		must.Do(n.await(ctx))
		n.api = must.Get(n.proc.Client())
	}
}

// launch adds a node, and starts it without waiting for it.
func (t *Target) launch(l Local, n *node, common []string, own ...string) {
	t.nodes = append(t.nodes, n)
	n.host, n.log = must.Get(nodeproc.FreeAddress()), must.Get(os.Create(filepath.Join(t.dir, n.name+".log")))
	n.cfg = nodeproc.Config{
		Binary: l.Binary, Dir: filepath.Join(t.dir, n.name), Addr: n.host, Flags: slices.Concat(common, own, []string{"--name", n.name}), Env: l.Env, Stderr: n.log,
	}
	n.proc = must.Get(nodeproc.Start(n.cfg))
	n.url, n.socket = n.proc.URL(), n.proc.WebSocketURL()
}

// startWithin is how long a node may take to be ready.
const startWithin = time.Minute

func (n *node) await(ctx context.Context) error {
	if err := must.Within(ctx, startWithin, n.proc.Ready); err != nil {
		said, _ := os.ReadFile(n.log.Name())
		return fmt.Errorf("%s: %w\n%s", n.name, err, said)
	}
	return nil
}

// Close stops the processes that Start started, and removes their data.
func (t *Target) Close() error {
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
		errs = append(errs, must.Within(context.Background(), time.Minute, t.database.Stop))
	}
	if t.dir != "" {
		errs = append(errs, os.RemoveAll(t.dir))
	}
	return errors.Join(errs...)
}
