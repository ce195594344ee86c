package egress

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

const (
	// severalOwners is the number of owners whose hosts must be blocked before that is the node's fault. A supplier's firewall may
	// admit only some nodes.
	severalOwners = 3
	// sampleSize is the number of recently called hosts that are checked when one is blocked. A quiet node may not call them soon.
	sampleSize = 8

	sweepEvery       = 250 * time.Millisecond
	checksPerSweep   = 8
	concurrentChecks = 32

	// A host is forgotten after forgetAfter without a call, because its integration may be gone. Beyond hostsKept hosts, those that
	// are not blocked are forgotten sooner.
	forgetAfter = 24 * time.Hour
	hostsKept   = 256
)

// Config has the dependencies of a HostChecker. Without Connect, Peers or Successors, the HostChecker only passes calls on.
type Config struct {
	Node       string
	Do         func(context.Context, *event.Call) *event.Answer
	Connect    func(ctx context.Context, address string) error // see delivery.Sender.Connect
	Peers      remote.Asker
	Successors func() []string // returns the nodes that would take over this node's shards
}

// HostChecker watches a node's calls to vendors. Its methods may be called concurrently.
type HostChecker struct {
	cfg     Config
	fault   atomic.Pointer[error]
	suspect atomic.Bool   // see Suspect
	serving chan struct{} // has an element for each running Serve

	mu      sync.Mutex
	hosts   map[string]*host // by address
	checks  int              // in progress
	culprit *host            // the host that the fault names, or nil
}

// New returns a HostChecker. If it is enabled, the caller must run Run, and pass the other nodes' requests to Serve.
func New(cfg Config) *HostChecker {
	return &HostChecker{cfg: cfg, hosts: map[string]*host{}, serving: make(chan struct{}, concurrentChecks)}
}

// Enabled reports whether the HostChecker can compare this node with others.
func (hc *HostChecker) Enabled() bool {
	return hc.cfg.Connect != nil && hc.cfg.Peers != nil && hc.cfg.Successors != nil
}

// Fault returns an error while this node gets neither connections nor responses from the hosts of several owners, or of a shared
// account, that another node reaches. It does not block.
func (hc *HostChecker) Fault() error {
	if err := hc.fault.Load(); err != nil {
		return *err
	}
	return nil
}

// Suspect reports whether the node has a fault, or will have one if the next check of a host confirms it. It does not block.
func (hc *HostChecker) Suspect() bool { return hc.suspect.Load() }

// Run checks hosts until ctx is done.
func (hc *HostChecker) Run(ctx context.Context) {
	checks, ctx := job.WithContext(ctx)
	defer checks.Stop()
	ticks := time.Tick(sweepEvery)
	for {
		select {
		case <-ticks:
		case <-ctx.Done():
			return
		}
		for _, h := range hc.sweep(time.Now()) {
			checks.Go(func() error {
				hc.update(ctx, h)
				return nil
			})
		}
	}
}

// update checks a host that sweep has returned.
func (hc *HostChecker) update(ctx context.Context, h *host) {
	hc.mu.Lock()
	next, doubt, began := h.finding, h.doubtful(), time.Now()
	hc.mu.Unlock()
	defer func() { hc.record(h, next, began) }() // also after a panic
	next = hc.check(ctx, h.address, next, doubt)
}

// sweep forgets unused hosts, and returns those that the caller must check.
func (hc *HostChecker) sweep(now time.Time) (due []*host) {
	hc.mu.Lock()
	defer hc.mu.Unlock()
	for address, h := range hc.hosts {
		if hc.forgettable(h, now) {
			h.strikes = 0
			delete(hc.hosts, address)
		} else if h.due(now, hc.culprit != nil) {
			due = append(due, h)
		}
	}
	if hc.Suspect() {
		hc.judge()
	}
	slices.SortFunc(due, byUrgency)
	due = due[:min(len(due), checksPerSweep, concurrentChecks-hc.checks)]
	for _, h := range due {
		h.checking = true
	}
	hc.checks += len(due)
	return due
}

func (hc *HostChecker) forgettable(h *host, now time.Time) bool {
	keep := forgetAfter
	if len(hc.hosts) > hostsKept && h.blocked == nil {
		keep = 2 * findingLasts
	}
	return h.idle() && now.Sub(h.called) > keep
}

// byUrgency puts the most urgent hosts first, and then those with the oldest findings.
func byUrgency(a, b *host) int {
	return cmp.Or(b.urgency()-a.urgency(), a.checked.Compare(b.checked))
}

// record ends a check.
func (hc *HostChecker) record(h *host, next finding, began time.Time) {
	hc.mu.Lock()
	defer hc.mu.Unlock()
	if h.blocked == nil && next.blocked != nil && hc.culprit == nil {
		hc.requestSample()
	}
	h.record(next, began)
	hc.checks--
	hc.judge()
}

// requestSample requests checks of the hosts that have responded most recently. The caller holds mu.
func (hc *HostChecker) requestSample() {
	recent := slices.SortedFunc(maps.Values(hc.hosts), func(a, b *host) int { return b.responded.Compare(a.responded) })
	for _, h := range recent[:min(len(recent), sampleSize)] {
		h.requestCheck()
	}
}

// judge derives the fault from the hosts that have a strike. One host alone needs two, because the cause may be its vendor.
// The fault keeps naming one host while that has a strike. The caller holds mu.
func (hc *HostChecker) judge() {
	owners, shared, strikes := map[string]bool{}, false, 0
	for _, h := range hc.hosts {
		if h.strikes == 0 {
			continue
		}
		if hc.culprit == nil || hc.culprit.strikes == 0 {
			hc.culprit = h
		}
		strikes += h.strikes
		shared = shared || h.shared
		for _, owner := range h.owners {
			owners[owner] = true
		}
	}
	suspect := shared || len(owners) >= severalOwners
	hc.suspect.Store(suspect)
	if suspect && strikes > 1 {
		hc.fault.Store(new(hc.culprit.blocked))
		return
	}
	hc.culprit = nil
	hc.fault.Store(nil)
}
