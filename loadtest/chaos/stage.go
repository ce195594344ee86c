package main

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/internal/surge"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// stage is the cluster of a campaign, and the vendors that it calls. Its methods fail through package must.
type stage struct {
	*campaign
	*must.Scope
	rng          *rand.Rand
	net          *network
	skewedBinary string // the binary with an adjustable clock
	cluster      *rig.Cluster
	sims         *vendors.Set
	servers      *natstest.Cluster // nil unless the log is external
	surge        *surge.Generator  // nil until the first surge
	database     database
	disks        []*disk      // of the core nodes
	gates        []*syncGate  // of the core nodes; nil unless syncs are delayed or a fault needs them
	names        *nameServer  // nil unless a fault needs it
	nodes        []*rig.Node  // without the guests, which join and leave
	arrivals     atomic.Int64 // counts the calls that vendors have received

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
		net: newNetwork(),
	}
	if slices.ContainsFunc(c.chosen, func(f fault) bool { return f.name == jumpClock }) {
		fmt.Fprintln(c.progress, "building a node with an adjustable clock; the first build takes a few minutes ...")
		s.skewedBinary = buildSkewedNode(s.Ctx, c.dir)
	}
	// The relay and each gate block in system calls, during which other goroutines would wait for their processors.
	runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + 1 + c.cores)
	sweep(s.Ctx)
	s.openNetwork()
	s.sims = must.Get(vendors.StartAll(s.Ctx, vendors.Config{Host: s.net.host(), Keep: 1, Notify: s.received}))
	s.Cleanup(func() { _ = s.sims.Close() })
	s.openDatabase()
	if s.external {
		s.startServers()
	}
	s.openDisks()
	s.openCluster()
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

// openCluster lays the nodes out, and starts them.
func (s *stage) openCluster() {
	flags := []string{
		"--insecure", "--clickhouse", s.database.dsn, "--log-format", "json", "--set", "delivery.breakerMaxWait=5s",
		"--set", "log.workBytes=16MiB", // the minimum, so that the queue can be filled
	}
	if s.external {
		flags = append(flags, s.servers.Flags()...)
	}
	s.cluster = must.Get(rig.New(rig.Config{Binary: s.before, Cores: cmp.Or(s.cores, s.workers), Dir: s.dir, Flags: flags, Place: s.place}))
	s.Cleanup(func() { _ = s.cluster.Close() })
	for len(s.cluster.Nodes) < s.size() {
		s.addNode()
	}
	s.nodes = slices.Clone(s.cluster.Nodes)
	s.start(s.all()...)
	for _, n := range s.nodes {
		n.API.HTTP = &http.Client{Timeout: answerWithin, Transport: &http.Transport{
			MaxIdleConnsPerHost: 32, DialContext: (&net.Dialer{Timeout: 2 * time.Second}).DialContext,
		}}
	}
}

// place puts a node in its network namespace. The guests share one, because each leaves before the next joins.
func (s *stage) place(i int) (rig.Place, error) {
	i = min(i, s.size())
	p := rig.Place{
		Addr: s.net.addr(i) + ":8080", Bind: s.net.addr(i) + ":7946", Prefix: []string{"ip", "netns", "exec", s.net.namespace(i)},
		Flags: []string{"--allow-public", "--set", fmt.Sprintf("delivery.allowPrivate=10.77.%d.0/24", s.net.subnet)},
	}
	if i >= len(s.gates) {
		return p, nil
	}
	self, err := os.Executable()
	p.Prefix = append(p.Prefix, self, gateCommand, s.gates[i].socket)
	return p, err
}

// addNode lays out a node with a new name. It is a worker if the topology has workers.
func (s *stage) addNode() *rig.Node {
	var roles []string
	if s.workers > 0 {
		roles = []string{"worker", "edge"}
	}
	return must.Get(s.cluster.Add(nodeName(len(s.cluster.Nodes)), roles...))
}

// start starts nodes on their existing data, and then waits until they are all ready.
func (s *stage) start(nodes ...int) {
	for _, i := range nodes {
		must.Do(s.nodes[i].Launch())
	}
	for _, i := range nodes {
		s.awaitReady(s.nodes[i])
	}
}

func (s *stage) awaitReady(n *rig.Node) { must.Do(must.Within(s.Ctx, time.Minute, n.Ready)) }

// stopNode stops a node gracefully.
func (s *stage) stopNode(n *rig.Node) { must.Do(must.Within(s.Ctx, 40*time.Second, n.Stop)) }

// await polls a condition for at most limit. what describes the condition in the error.
func (s *stage) await(what string, limit time.Duration, done func(context.Context) (bool, error)) {
	if err := must.Poll(s.Ctx, limit, 200*time.Millisecond, done); err != nil {
		must.Failf("waiting until %s: %w", what, err)
	}
}
