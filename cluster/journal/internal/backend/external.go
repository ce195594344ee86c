package backend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/live"
	"github.com/wedsync/wedsync/cluster/journal/internal/natscheck"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/cluster/stream"
)

// External runs the log on NATS servers that wedsync does not manage.
type External struct {
	base

	clustered bool // the servers form a cluster
	countable bool // they respond to natscheck.Census
}

// NewExternal returns the backend for the servers in a comma-separated list of URLs.
func NewExternal(s Settings, urls string, options []nats.Option) *External {
	s.Dialer = natsconn.Dialer{Node: s.Node, Logger: s.Logger, URLs: shuffleURLs(urls), Options: options}
	return &External{Settings: s}
}

// Connect implements Backend.
func (b *External) Connect(ctx context.Context) (*natsconn.Conns, error) {
	if err := b.chooseSizes(0); err != nil {
		return nil, err
	}
	b.Step("the connections to the log")
	if err := b.check(ctx); err != nil {
		return nil, err
	}
	b.Jet.MayReplicate = b.Plan.Shared && b.clustered
	return b.connect()
}

// Join implements Backend. Connect has already waited for the servers.
func (b *External) Join(context.Context, *space.Manager, *weddingstore.Store) error { return nil }

// Run implements Backend.
func (b *External) Run(context.Context, Observer) error {
	if b.countable && b.Plan.Replicas > 1 {
		b.running.Go(b.leaveIsolatedServers)
	}
	return nil
}

// Restore implements Backend.
func (b *External) Restore(ctx context.Context, fill func() error) error {
	if err := b.persist(ctx, func() error { return b.Catalog.MakeMarkerBucket(ctx) }); err != nil {
		return err
	}
	if err := b.checkClaim("restore into an empty NATS account, before any node starts"); err != nil {
		return err
	}
	if err := fill(); err != nil || !b.Plan.Distributed() {
		return err
	}
	return b.awaitReplicas(ctx, b.LaggingReplica)
}

// ReadVerified implements Backend. The files of an external server cannot be verified.
func (b *External) ReadVerified(_ context.Context, _ string, read func() error) error { return read() }

// Replicas implements Backend.
func (b *External) Replicas(ctx context.Context) ([]nodehealth.CoreNode, error) {
	return b.replicasOf(ctx, layout.Events)
}

// Rank implements Backend.
func (b *External) Rank() live.Rank { return live.Remote }

// persist repeats a step of opening an external log while it fails for a temporary reason. A single node with a single
// server does not wait.
func (b *External) persist(ctx context.Context, step func() error) error {
	return logerr.Retry(ctx, b.Logger, "waiting for the NATS servers before opening the log", step, func(err error) bool {
		_, final := errors.AsType[logerr.FinalError](err)
		mayRecover := !final && (b.Plan.Distributed() || b.clustered)
		return mayRecover && logerr.IsTransient(err)
	})
}

// replicaSilence is how long a replica must be silent to count as offline. It reports to its leader every second.
const replicaSilence = 10 * time.Second

// replicasOf returns the replicas of a stream in an external log, as its leader sees them.
func (b *External) replicasOf(ctx context.Context, name string) (all []nodehealth.CoreNode, err error) {
	const doing = "listing the log's replicas"
	s, err := b.conns.JS.Stream(ctx, name)
	if err != nil {
		return nil, b.conns.Fail(doing, err)
	}
	c := s.CachedInfo().Cluster
	if c == nil || c.Name == "" {
		return nil, nil
	}
	if c.Leader == "" {
		return nil, fmt.Errorf("%s: %w: stream %s has no leader", doing, stream.ErrUnavailable, name)
	}
	all = append(all, nodehealth.CoreNode{Name: c.Leader, Copy: true, Leader: true, Online: true, Current: true})
	for _, r := range c.Replicas {
		online := !r.Offline && r.Active > 0 && r.Active < replicaSilence // 0 means never heard from
		all = append(all, nodehealth.CoreNode{Name: r.Name, Copy: true, Online: online, Current: r.Current, Lag: r.Lag, Active: r.Active})
	}
	slices.SortFunc(all, func(a, b nodehealth.CoreNode) int { return cmp.Compare(a.Name, b.Name) })
	return all, nil
}

// LaggingReplica describes a replica of an external log that is not current, or returns "" if there is none. Only the
// system account can see what a replica has stored, so one that is current may still be copying a snapshot.
func (b *External) LaggingReplica(ctx context.Context) (lagging string, err error) {
	for _, name := range layout.AllStreams() {
		var replicas []nodehealth.CoreNode
		if err := stream.Bounded(ctx, natsconn.UseTimeout, func(ctx context.Context) (err error) {
			replicas, err = b.replicasOf(ctx, name)
			return err
		}); err != nil {
			return "", err
		}
		if i := slices.IndexFunc(replicas, func(r nodehealth.CoreNode) bool { return !r.Current }); i >= 0 {
			return fmt.Sprintf("the replica of %s on %s is not current", name, replicas[i].Name), nil
		}
	}
	return "", nil
}

// A NATS server that is partitioned from the others keeps its clients, although it can store nothing for them. A node
// therefore asks which servers its own server reaches, and reconnects if that is a minority twice in a row.
const (
	isolationEvery   = time.Second
	isolationTimeout = 1500 * time.Millisecond
	isolationStrikes = 2
)

// shuffleURLs returns a comma-separated list in random order. All connections of a node try the servers in that order, so
// that the loss of a server disconnects only some of the nodes.
func shuffleURLs(urls string) string {
	list := strings.Split(urls, ",")
	rand.Shuffle(len(list), func(a, b int) { list[a], list[b] = list[b], list[a] })
	return strings.Join(list, ",")
}

// leaveIsolatedServers moves the connections away from servers that cannot reach a majority, until the log is closed.
func (b *External) leaveIsolatedServers() {
	for strikes := map[string]int{}; backoff.Sleep(b.Life, isolationEvery); {
		before := strikes
		strikes = map[string]int{}
		for name, conns := range b.connectionsByServer() {
			// No response at all says nothing about the other servers. The pings detect a dead connection.
			majority := b.Plan.Replicas/2 + 1
			if n := natscheck.Count(conns[0], majority, isolationTimeout); n == 0 || n == majority {
				continue
			}
			if before[name]+1 < isolationStrikes {
				strikes[name] = before[name] + 1
				continue
			}
			b.Logger.Warn().Str("server", name).Msg("the NATS server cannot reach a majority of the servers; trying another one")
			for _, nc := range conns {
				_ = nc.ForceReconnect() // fails only if the connection is closed
			}
		}
	}
}

// connectionsByServer returns the open connections, by the name of their server.
func (b *External) connectionsByServer() map[string][]*nats.Conn {
	all := map[string][]*nats.Conn{}
	for _, nc := range b.conns.All() {
		if name := nc.ConnectedServerName(); name != "" {
			all[name] = append(all[name], nc)
		}
	}
	return all
}
