package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/rs/zerolog"
)

var _ Membership = (*Gossip)(nil)

// These values were tuned by starting 8 nodes at once. With 4 retransmissions to 3 nodes every 100 ms, half of
// the starts had to wait 5 to 10 s for the next full sync. With these values, all 80 starts converged within 0.7
// s.
const (
	retransmitMult = 8
	gossipNodes    = 8               // nodes per gossip round, so that a small cluster converges in one interval
	streamTimeout  = 2 * time.Second // for connecting, reading and writing during a full sync
	leaveTimeout   = time.Second     // for announcing that this node is leaving

	// A node is declared dead after it has been suspected for suspicionMult probe intervals, or for up to
	// suspicionMaxMult times as long if no other node confirms the suspicion. With 200 ms intervals, a
	// three-node cluster detects a dead node in 0.8 to 1.2 s.
	suspicionMult, suspicionMaxMult = 3, 2
	reclaimTime                     = 200 * time.Millisecond // after this long, another address may take a dead node's name
)

// NameTakenError reports that another running node has this node's name. Mine and Theirs are their addresses.
type NameTakenError struct{ Name, Mine, Theirs string }

func (e *NameTakenError) Error() string {
	return fmt.Sprintf("the name %q of this node (%s) is already used by the running node at %s; give each node a unique name, or stop the other node", e.Name, e.Mine, e.Theirs)
}

// ErrKeyRefused means that this node has no cluster key in common with the nodes it tried to join.
var ErrKeyRefused = errors.New("the cluster rejected this node's cluster key")

// Gossip is the membership of a node in a cluster. Its methods are safe for concurrent use.
type Gossip struct {
	viewPublisher
	cfg    GossipConfig
	log    zerolog.Logger
	roster *roster
	list   *memberlist.Memberlist
	addr   string

	stop    context.CancelFunc
	done    sync.WaitGroup // background goroutines, cancelled by stop
	ended   atomic.Bool    // this node is no longer a member
	over    chan struct{}  // closed once err is set
	err     error          // why the membership ended
	leaveMu sync.Mutex     // serializes Leave and Shutdown: memberlist panics on Leave after Shutdown

	viewMu sync.Mutex // serializes view updates
	selfMu sync.Mutex // guards self and serializes changes to it
	self   meta
}

// StartGossip starts listening, joins the seeds, and returns once the joined nodes know this node. If no seed
// responds, it returns successfully and keeps trying in the background.
//
// It returns a *NameTakenError if another node with the same name is still alive after cfg.NameWait, and
// ErrKeyRefused if every node that responds uses different keys. ctx applies only to startup. Call Leave or
// Close to end the membership.
func StartGossip(ctx context.Context, cfg GossipConfig) (*Gossip, error) {
	cfg = cfg.WithDefaults()
	g := &Gossip{
		cfg: cfg, log: cfg.Logger, roster: newRoster(cfg.Name, cfg.Logger), over: make(chan struct{}),
		self: meta{Roles: cfg.Roles, Started: uint64(time.Now().UnixMilli()), Version: cfg.Version, Level: cfg.Level, Empty: cfg.Empty}, // #nosec G115 -- after 1970
	}
	g.self.setEndpoints(cfg.Endpoints)
	data, err := g.self.encode()
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	g.roster.setMeta(data)
	list, err := g.listen(ctx)
	if err != nil {
		return nil, fmt.Errorf("gossip: %w", err)
	}
	g.list, g.addr = list, list.LocalNode().Address()
	g.roster.setAddr(g.addr)
	g.publish()
	running, stop := context.WithCancel(context.Background())
	g.stop = stop
	g.done.Go(func() { g.follow(running) })
	s := joiner{Gossip: g}
	if err := s.start(ctx); err != nil {
		g.end(err)
		g.Close()
		return nil, err
	}
	g.done.Go(func() { s.run(running) })
	return g, nil
}

// listen starts memberlist on the configured addresses.
func (g *Gossip) listen(ctx context.Context) (*memberlist.Memberlist, error) {
	c := memberlist.DefaultLANConfig()
	var err error
	if c.BindAddr, c.BindPort, err = ipPort(ctx, g.cfg.Bind); err != nil {
		return nil, fmt.Errorf("looking up Bind %q: %w", g.cfg.Bind, err)
	}
	c.AdvertisePort = c.BindPort
	if g.cfg.Advertise != "" {
		if c.AdvertiseAddr, c.AdvertisePort, err = ipPort(ctx, g.cfg.Advertise); err != nil {
			return nil, fmt.Errorf("looking up Advertise %q: %w", g.cfg.Advertise, err)
		}
	}
	c.Name, c.Keyring, c.Transport = g.cfg.Name, g.cfg.Keyring.gossip, g.cfg.transport
	c.ProbeInterval, c.ProbeTimeout = g.cfg.ProbeInterval, g.cfg.ProbeInterval/2
	c.SuspicionMult, c.SuspicionMaxTimeoutMult = suspicionMult, suspicionMaxMult
	c.PushPullInterval, c.DeadNodeReclaimTime = g.cfg.SyncInterval, reclaimTime
	c.GossipNodes, c.RetransmitMult, c.TCPTimeout = gossipNodes, retransmitMult, streamTimeout
	c.EnableCompression = false // the messages are short
	c.Delegate, c.Events, c.Conflict, c.Merge = g.roster, g.roster, g.roster, g.roster
	c.LogOutput = newGossipLog(g.log, g.over)
	return memberlist.Create(c)
}

// ipPort resolves host:port to its first IP address. An empty host means all interfaces.
func ipPort(ctx context.Context, hostPort string) (ip string, port int, err error) {
	if strings.HasPrefix(hostPort, ":") {
		hostPort = "0.0.0.0" + hostPort
	}
	addrs, err := lookUp(ctx, hostPort)
	if err != nil {
		return "", 0, err
	}
	at, err := netip.ParseAddrPort(addrs[0])
	return at.Addr().String(), int(at.Port()), err
}

// Addr returns the gossip address that this node advertises.
func (g *Gossip) Addr() string { return g.addr }

// follow publishes a new view whenever the roster changes.
func (g *Gossip) follow(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-g.roster.changed:
			g.publish()
		}
	}
}

func (g *Gossip) publish() {
	g.viewMu.Lock()
	defer g.viewMu.Unlock()
	v := NewView()
	if !g.ended.Load() {
		v = NewView(g.roster.members()...)
	}
	if !slices.Equal(v.members, g.View().members) {
		g.setView(v)
	}
}

// SetState changes this node's state. The local view reflects the change when SetState returns, and other nodes
// learn of it within a few hundred milliseconds.
func (g *Gossip) SetState(s State) {
	_ = g.change(func(m *meta) { m.State = s }) // cannot fail: the metadata does not grow
}

// SetHasData announces that this node now has log data on disk. The change spreads as described for SetState.
func (g *Gossip) SetHasData() {
	_ = g.change(func(m *meta) { m.Empty = false }) // cannot fail: the metadata does not grow
}

// SetUnfit announces why this node is unfit, or that it is fit if the reason is "". A long reason is shortened. The change
// spreads as described for SetState.
func (g *Gossip) SetUnfit(reason string, cutOff bool) {
	err := g.change(func(m *meta) {
		m.Failed = reason != ""
		m.Reason = reason
		m.CutOff = cutOff
	})
	if err != nil {
		g.log.Error().Err(err).Msg("failed to announce that this node is unfit")
	}
}

// Send sends a member a message in one encrypted datagram, which may be lost.
func (g *Gossip) Send(to Member, message []byte) {
	_ = g.list.SendToAddress(memberlist.Address{Addr: to.Addr, Name: to.Name}, message) // a failure is like a loss
}

// HandleMessages sets the function that receives the messages of Send. It must not block, or keep the message.
func (g *Gossip) HandleMessages(handle func(message []byte)) { g.roster.handler.Store(&handle) }

// SetShards announces the number of shards in the log. Call it before the node is up, because the placement of shards
// on workers needs the number.
func (g *Gossip) SetShards(shards int) error {
	return g.change(func(m *meta) { m.Shards = uint16(shards) })
}

// SetEndpoints announces this node's endpoints, as SetState announces its state. It fails if the
// endpoints do not fit in the gossip metadata.
func (g *Gossip) SetEndpoints(e Endpoints) error {
	return g.change(func(m *meta) { m.setEndpoints(e) })
}

// change updates this node's metadata and gossips it.
func (g *Gossip) change(how func(*meta)) error {
	g.selfMu.Lock()
	defer g.selfMu.Unlock()
	changed := g.self
	how(&changed)
	if changed == g.self || g.ended.Load() {
		return nil
	}
	data, err := changed.encode()
	if err != nil {
		return err
	}
	g.self = changed
	g.roster.setMeta(data)
	_ = g.list.UpdateNode(time.Nanosecond) // times out by design; the broadcast continues in the background
	g.publish()
	return nil
}

// Wait blocks until this node is no longer a member, at which point its view is empty. It returns nil after
// Leave or Close, and a *NameTakenError if another node has taken its name.
func (g *Gossip) Wait() error {
	<-g.over
	return g.err
}

// end marks the membership as over and records the reason. It returns false if it was already over.
func (g *Gossip) end(why error) bool {
	if !g.ended.CompareAndSwap(false, true) {
		return false
	}
	g.publish()
	g.err = why
	close(g.over)
	return true
}

// Leave announces that this node is leaving and then calls Close. The deadline of ctx limits the announcement.
// Leave may be called more than once.
func (g *Gossip) Leave(ctx context.Context) {
	g.selfMu.Lock()
	in := g.self.In
	g.selfMu.Unlock()
	g.leaveMu.Lock()
	if g.end(nil) && in { // an unconfirmed name may belong to another node
		timeout := leaveTimeout
		if until, ok := ctx.Deadline(); ok {
			timeout = max(time.Millisecond, min(timeout, time.Until(until)))
		}
		if err := g.list.Leave(timeout); err != nil {
			g.log.Debug().Err(err).Msg("failed to announce that this node is leaving")
		}
	}
	g.leaveMu.Unlock()
	g.Close()
}

// Close ends the membership without an announcement, so other nodes see it as a crash. It waits for all
// goroutines to exit and may be called more than once.
func (g *Gossip) Close() {
	g.end(nil)
	g.stop()
	g.leaveMu.Lock()
	_ = g.list.Shutdown() // never fails
	g.leaveMu.Unlock()
	g.done.Wait()
}
