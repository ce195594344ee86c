package load

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/rig"
)

// Target is the cluster under test.
type Target struct {
	nodes []*node
	// clickhouse is the DSN of the cluster's ClickHouse. If it is empty, only the API is queried.
	clickhouse string
	token      func(context.Context) (string, error)  // returns a client token; nil if none is needed
	local      *rig.Installation                      // nil for an external cluster
	another    func(context.Context) (*Target, error) // starts a new local cluster like this one
}

// node is one node of a Target.
type node struct {
	name, url, host string
	socket          string // the URL for WebSocket clients
	api             *nodeproc.Client
	proc            *rig.Node // nil for an external node
	edge            bool      // the node only serves clients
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
		malformed := err != nil || u.Host == ""
		if malformed || u.Scheme != "http" && u.Scheme != "https" {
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
	cfg := rig.Config{Binary: l.Binary, Cores: l.Nodes, Env: l.Env}
	for key, value := range settings {
		cfg.Flags = append(cfg.Flags, "--set", key+"="+value)
	}
	local, err := rig.Install(ctx, cfg)
	if err != nil {
		return nil, err
	}
	t := &Target{local: local, clickhouse: local.ClickHouse.DSN()}
	t.another = func(ctx context.Context) (*Target, error) { return Start(ctx, l, settings) }
	err = must.Catch(func() {
		for _, proc := range local.Nodes {
			n := &node{name: proc.Name, url: proc.URL(), host: proc.Addr, socket: proc.WebSocketURL(), proc: proc, edge: proc == local.Edge}
			must.Do(n.await(ctx))
			n.api = proc.API
			t.nodes = append(t.nodes, n)
		}
	})
	if err != nil {
		return nil, errors.Join(err, t.Close())
	}
	return t, nil
}

// renew replaces local nodes by new ones, which have no data.
func (t *Target) renew(ctx context.Context) error {
	err := t.Close()
	t.nodes, t.local = nil, nil
	if err != nil {
		return err
	}
	next, err := t.another(ctx)
	if err == nil {
		*t = *next
	}
	return err
}

// startWithin is how long a node may take to be ready.
const startWithin = time.Minute

func (n *node) await(ctx context.Context) error { return must.Within(ctx, startWithin, n.proc.Ready) }

// Close stops the processes that Start started, and removes their data.
func (t *Target) Close() error {
	for _, n := range t.nodes {
		n.api.Close()
	}
	if t.local == nil {
		return nil
	}
	return t.local.Close()
}
