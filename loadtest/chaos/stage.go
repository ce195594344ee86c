package main

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// stage is the cluster, and the vendors that it calls.
type stage struct {
	topology
	net          *network
	binary       string   // the binary under test
	bounded      bool     // all nodes check events against integration owners, which the first release does not
	skewedBinary string   // the binary with an adjustable clock
	runs         []string // each node's current binary
	dir          string
	key          string // the cluster key
	sims         *vendors.Set
	servers      *natstest.Cluster // nil unless the log is external

	database *database
	// arrived is signaled when a vendor or subscriber receives an event.
	arrived chan struct{}

	mu        sync.Mutex
	guests    int     // the number of extra nodes that have joined
	disks     []*disk // of the core nodes
	nodes     []*nodeproc.Node
	clients   []*nodeproc.Client
	receipts  []checker.Receipt
	values    map[string][]checker.Value // by round
	truncated []truncatedDigest
	strange   []string // calls that vendors rejected, or that contain no marker
}

func newStage(t topology, before, binary, dir string) *stage {
	return &stage{
		topology: t, binary: binary, bounded: before == binary, dir: dir, arrived: make(chan struct{}, 1), values: map[string][]checker.Value{},
		runs: slices.Repeat([]string{before}, t.size()), disks: make([]*disk, t.cores),
		nodes: make([]*nodeproc.Node, t.size()), clients: make([]*nodeproc.Client, t.size()),
	}
}

// open starts the cluster. The caller must call close, even if open fails.
func (s *stage) open(ctx context.Context, rng *rand.Rand) {
	s.net = newNetwork(ctx, s.size()+1+len(s.serverPlaces())) // one place is for a node that joins and leaves
	raw := make([]byte, 32)
	for i := range raw {
		raw[i] = byte(rng.IntN(256))
	}
	s.key = base64.StdEncoding.EncodeToString(raw)
	s.sims = must.Get(vendors.StartAll(ctx, vendors.Config{Host: s.net.host(), Keep: 1, Notify: s.received}))
	s.openDatabase(ctx)
	s.startServers(ctx)
	for i := range s.cores {
		s.disks[i] = must.Get(newDisk(ctx, s.data(i), s.net.namespace(i)))
	}
	s.start(ctx, s.all()...)
	s.connect(ctx)
}

func (s *stage) close() {
	for _, n := range s.nodes {
		if n != nil {
			n.Kill()
		}
	}
	if s.servers != nil {
		s.servers.Close()
	}
	if s.sims != nil {
		_ = s.sims.Close()
	}
	if s.database != nil {
		s.database.close()
	}
	for _, d := range s.disks {
		if d != nil {
			d.remove()
		}
	}
	if s.net != nil {
		s.net.remove()
	}
}

func nodeName(i int) string { return fmt.Sprintf("n%d", i+1) }

// data is a node's data folder.
func (s *stage) data(i int) string { return filepath.Join(s.dir, nodeName(i)) }

// start starts nodes on their existing data, and then waits until they are all ready.
func (s *stage) start(ctx context.Context, nodes ...int) {
	for _, i := range nodes {
		s.nodes[i] = s.launch(i, nodeName(i), s.runs[i])
	}
	for _, i := range nodes {
		s.ready(ctx, i)
	}
}

// launch starts a node in the given network namespace.
func (s *stage) launch(place int, name, binary string) *nodeproc.Node {
	log := must.Get(os.OpenFile(filepath.Join(s.dir, name+".log"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600))
	defer func() { _ = log.Close() }() // the process has its own descriptor
	return must.Get(nodeproc.Start(nodeproc.Config{
		Prefix: []string{"ip", "netns", "exec", s.net.namespace(place)}, Binary: binary,
		Dir: filepath.Join(s.dir, name), Addr: s.net.addr(place) + ":8080", Stderr: log,
		Env: []string{clockEnv + "=" + s.clock(name)},
		Flags: slices.Concat([]string{
			"--name", name, "--allow-public", "--insecure", "--clickhouse", s.database.dsn, "--log-format", "json",
			"--set", fmt.Sprintf("delivery.allowPrivate=10.77.%d.0/24", s.net.subnet), "--set", "delivery.breakerMaxWait=5s",
			"--set", "log.workBytes=16MiB", // the minimum, so that the queue can be filled
		}, s.clusterFlags(place), s.roleFlags(place), s.logFlags()),
	}))
}

// clusterFlags returns the flags that make a node join the others.
func (s *stage) clusterFlags(place int) []string {
	if s.alone() {
		return nil
	}
	var seeds []string
	for k := range cmp.Or(s.cores, s.workers) {
		seeds = append(seeds, s.net.addr(k)+":7946")
	}
	return []string{"--bind", s.net.addr(place) + ":7946", "--join", strings.Join(seeds, ","), "--cluster-key", s.key}
}

func awaitReady(ctx context.Context, n *nodeproc.Node, name string) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := n.Ready(ctx); err != nil {
		must.Failf("node %s: %w", name, err)
	}
}

// ready waits until a node is ready, and creates its client the first time.
func (s *stage) ready(ctx context.Context, i int) {
	awaitReady(ctx, s.nodes[i], nodeName(i))
	c := must.Get(s.nodes[i].Client())
	c.HTTP = &http.Client{Timeout: 25 * time.Second, Transport: &http.Transport{
		MaxIdleConnsPerHost: 32, DialContext: (&net.Dialer{Timeout: 2 * time.Second}).DialContext,
	}}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.clients[i] == nil {
		s.clients[i] = c
	}
}

// stopNode stops a node gracefully.
func stopNode(ctx context.Context, n *nodeproc.Node, name string) {
	ctx, cancel := context.WithTimeout(ctx, 40*time.Second)
	defer cancel()
	if err := n.Stop(ctx); err != nil {
		must.Failf("stopping %s: %w", name, err)
	}
}

// retry calls try five times a second until it succeeds, for at most a minute. doing describes it in the error.
func retry(ctx context.Context, doing string, try func(context.Context) error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for err := try(ctx); err != nil; err = try(ctx) {
		if late := nodeproc.Sleep(ctx, 200*time.Millisecond); late != nil {
			must.Failf("%s: %w (%w)", doing, err, late)
		}
	}
}
