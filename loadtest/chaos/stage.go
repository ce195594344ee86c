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
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/internal/surge"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// stage is the cluster of a campaign, and the vendors that it calls. Its methods fail through package must.
type stage struct {
	*campaign
	*must.Scope
	rng          *rand.Rand
	net          *network
	skewedBinary string   // the binary with an adjustable clock
	runs         []string // each node's current binary
	key          string   // the cluster key
	sims         *vendors.Set
	servers      *natstest.Cluster // nil unless the log is external
	surge        *surge.Generator  // nil until the first surge
	database     database
	guests       int         // the number of extra nodes that have joined
	disks        []*disk     // of the core nodes
	gates        []*syncGate // of the core nodes; nil unless syncs are delayed or a fault needs them
	names        *nameServer // nil unless a fault needs it
	nodes        []*nodeproc.Node
	clients      []*nodeproc.Client // they outlast restarts
	arrivals     atomic.Int64       // counts the events that vendors and subscribers have received

	mu        sync.Mutex
	receipts  []checker.Receipt
	values    map[string][]checker.Value // by round
	truncated []truncatedDigest
	strange   []string // calls that vendors rejected, or that contain no marker
}

// openStage starts the cluster. The scope removes it.
func openStage(scope *must.Scope, c *campaign) *stage {
	s := &stage{
		campaign: c, Scope: scope, rng: rand.New(rand.NewPCG(c.seed, 1)), values: map[string][]checker.Value{},
		net:  newNetwork(),
		runs: slices.Repeat([]string{c.before}, c.size()), nodes: make([]*nodeproc.Node, c.size()),
	}
	if slices.ContainsFunc(c.chosen, func(f fault) bool { return f.name == jumpClock }) {
		fmt.Fprintln(c.progress, "building a node with an adjustable clock; the first build takes a few minutes ...")
		s.skewedBinary = buildSkewedNode(s.Ctx, c.dir)
	}
	// The relay and each gate block in system calls, during which other goroutines would wait for their processors.
	runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + 1 + c.cores)
	sweep(s.Ctx)
	s.openNetwork()
	raw := make([]byte, 32)
	for i := range raw {
		raw[i] = byte(s.rng.IntN(256))
	}
	s.key = base64.StdEncoding.EncodeToString(raw)
	s.sims = must.Get(vendors.StartAll(s.Ctx, vendors.Config{Host: s.net.host(), Keep: 1, Notify: s.received}))
	s.Cleanup(func() { _ = s.sims.Close() })
	s.openDatabase()
	if s.external {
		s.startServers()
	}
	s.openDisks()
	s.start(s.all()...)
	for _, n := range s.nodes {
		client := must.Get(n.Client())
		client.HTTP = &http.Client{Timeout: answerWithin, Transport: &http.Transport{
			MaxIdleConnsPerHost: 32, DialContext: (&net.Dialer{Timeout: 2 * time.Second}).DialContext,
		}}
		s.clients = append(s.clients, client)
	}
	s.connect()
	return s
}

func (s *stage) openNetwork() {
	places := indexes(0, s.size()+1+len(s.serverPlaces())) // one place is for a node that joins and leaves
	s.Cleanup(s.net.remove)
	s.net.create(s.Ctx, len(places))
	if s.roundTrip > 0 {
		s.net.addLatency(s.Scope, places, s.roundTrip)
	}
	if slices.ContainsFunc(s.chosen, func(f fault) bool { return f.needsNames }) {
		s.nameVendors(places)
	}
}

func (s *stage) openDisks() {
	for i := range s.cores {
		s.disks = append(s.disks, &disk{dir: filepath.Join(s.dir, nodeName(i))})
		s.Cleanup(s.disks[i].remove)
		s.disks[i].create(s.Ctx)
	}
	if s.syncDelay == 0 && !slices.ContainsFunc(s.chosen, func(f fault) bool { return f.needsGate }) {
		return
	}
	for i, d := range s.disks {
		s.gates = append(s.gates, &syncGate{socket: d.dir + ".sock"})
		s.gates[i].open(s.Scope)
	}
	s.delaySyncs(s.allCores(), s.syncDelay)
}

func nodeNames(nodes []int) (names []string) {
	for _, i := range nodes {
		names = append(names, nodeName(i))
	}
	return names
}

func nodeName(i int) string { return fmt.Sprintf("n%d", i+1) }

// start starts nodes on their existing data, and then waits until they are all ready.
func (s *stage) start(nodes ...int) {
	for _, i := range nodes {
		s.nodes[i] = s.launch(i, nodeName(i), s.runs[i])
	}
	for _, i := range nodes {
		s.ready(i)
	}
}

// launch starts a node in the given network namespace.
func (s *stage) launch(place int, name, binary string) *nodeproc.Node {
	prefix := []string{"ip", "netns", "exec", s.net.namespace(place)}
	if place < len(s.gates) {
		prefix = append(prefix, must.Get(os.Executable()), gateCommand, s.gates[place].socket)
	}
	log := must.Get(os.OpenFile(filepath.Join(s.dir, name+".log"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600))
	defer func() { _ = log.Close() }() // the process has its own descriptor
	n := must.Get(nodeproc.Start(nodeproc.Config{
		Prefix: prefix, Binary: binary,
		Dir: filepath.Join(s.dir, name), Addr: s.net.addr(place) + ":8080", Stderr: log,
		Env: []string{clockEnv + "=" + s.clock(name)}, Flags: s.flags(place, name),
	}))
	s.Cleanup(n.Kill)
	return n
}

// flags returns a node's flags. A node that joins later is a worker if the topology has workers.
func (s *stage) flags(place int, name string) []string {
	flags := []string{
		"--name", name, "--allow-public", "--insecure", "--clickhouse", s.database.dsn, "--log-format", "json",
		"--set", fmt.Sprintf("delivery.allowPrivate=10.77.%d.0/24", s.net.subnet), "--set", "delivery.breakerMaxWait=5s",
		"--set", "log.workBytes=16MiB", // the minimum, so that the queue can be filled
	}
	if !s.alone() {
		var seeds []string
		for k := range cmp.Or(s.cores, s.workers) {
			seeds = append(seeds, s.net.addr(k)+":7946")
		}
		flags = append(flags, "--bind", s.net.addr(place)+":7946", "--join", strings.Join(seeds, ","), "--cluster-key", s.key)
	}
	if place >= s.cores && s.workers > 0 {
		flags = append(flags, "--roles", "worker,edge")
	}
	if s.external {
		flags = append(flags, s.servers.Flags()...)
	}
	return flags
}

func (s *stage) ready(i int) { s.awaitReady(s.nodes[i], nodeName(i)) }

func (s *stage) awaitReady(n *nodeproc.Node, name string) {
	if err := must.Within(s.Ctx, time.Minute, n.Ready); err != nil {
		must.Failf("node %s: %w", name, err)
	}
}

// stopNode stops a node gracefully.
func (s *stage) stopNode(n *nodeproc.Node, name string) {
	if err := must.Within(s.Ctx, 40*time.Second, n.Stop); err != nil {
		must.Failf("stopping %s: %w", name, err)
	}
}

// await polls a condition for at most limit. what describes the condition in the error.
func (s *stage) await(what string, limit time.Duration, done func(context.Context) (bool, error)) {
	if err := must.Poll(s.Ctx, limit, 200*time.Millisecond, done); err != nil {
		must.Failf("waiting until %s: %w", what, err)
	}
}
