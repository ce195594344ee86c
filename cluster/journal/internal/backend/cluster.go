package backend

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/integrity"
	"github.com/wedsync/wedsync/cluster/journal/internal/cores"
	"github.com/wedsync/wedsync/cluster/journal/internal/lastseq"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/stream"
)

// ClusterConfig has the settings of journal.Cluster, and what else only a cluster needs.
type ClusterConfig struct {
	Network       natsserver.Network
	Servers       []string
	Await         bool
	FixedReplicas int // the configured number of replicas; 0 if it follows the number of core nodes
	Jobs          *job.Supervisor
}

// Cores has the methods of a Cluster that are not in Backend.
type Cores interface {
	// Vitals returns this node's vitals, which are zero on an edge node.
	Vitals() nodehealth.Vitals
	// ReplicaTrouble says how the streams' replicas differ from the wanted number.
	ReplicaTrouble() string
	// Remove permanently removes a core node.
	Remove(ctx context.Context, name string) error
}

// Cluster runs a log that core nodes replicate. A core node has an embedded server, and an edge node connects to theirs.
type Cluster struct {
	embedded

	cfg   ClusterConfig
	admin *cores.Admin // nil until Join
}

// NewCluster returns the backend of a core node or, if there is no directory, of an edge node.
func NewCluster(s Settings, cfg ClusterConfig) *Cluster {
	s.Dialer = natsconn.Dialer{Node: s.Node, Logger: s.Logger, URLs: strings.Join(cfg.Servers, ","), Sockets: new(natsconn.Sockets)}
	if cfg.Network.TLS != nil {
		s.Dialer.Options = []nats.Option{nats.Secure(cfg.Network.TLS)}
	}
	return &Cluster{Settings: s, cfg: cfg}
}

// Connect implements Backend. A damaged core node waits until it can copy the log from the others, and sets its own files aside.
func (b *Cluster) Connect(ctx context.Context) (_ *natsconn.Conns, err error) {
	if b.Dir == nil {
		err = b.chooseSizes(0)
	} else if err = b.start(ctx, &b.cfg.Network, b.replaceReplica); err == nil {
		b.running.Go(func() { lastseq.Watch(b.Life, b.Dir, b.srv, b.Logger) })
	}
	if err != nil {
		return nil, err
	}
	return b.connect()
}

// Join implements Backend. The repairs follow in Run, because they need a leader.
func (b *Cluster) Join(ctx context.Context, _ *space.Manager, weddings *weddingstore.Store) error {
	b.Step("a majority of the core nodes")
	b.weddings = weddings
	if err := b.administerCores(); err != nil {
		return err
	}
	return b.awaitQuorum(ctx)
}

// Run implements Backend. A core node measures its disk, and manages leadership and replicas.
func (b *Cluster) Run(ctx context.Context, observer Observer) error {
	if b.srv == nil {
		return nil
	}
	b.Step("one core node to lead all streams")
	synced := observer("probe")
	b.running.Go(func() {
		b.cfg.Jobs.Loop(b.Life, "disk-probe", func(ctx context.Context) { b.Watchdog.RunProbe(ctx, b.Dir, synced) })
	})
	if err := b.admin.Start(ctx); err != nil {
		return err
	}
	b.running.Go(b.repairReplica)
	return nil
}

// Close implements Backend.
func (b *Cluster) Close() {
	b.running.Wait()
	if b.admin != nil {
		b.admin.Close()
	}
	b.embedded.Close()
}

// Restore implements Backend.
func (b *Cluster) Restore(ctx context.Context, fill func() error) error {
	claim := func() error { return b.Catalog.MakeMarkerBucket(ctx) }
	if err := logerr.Retry(ctx, b.Logger, "waiting for the other core nodes before restoring the log", claim, logerr.IsTransient); err != nil {
		return err
	}
	if err := b.checkClaim("stop its nodes, give them empty data folders, and start the other core nodes with log.awaitRestore"); err != nil {
		return err
	}
	if err := fill(); err != nil {
		return err
	}
	return b.awaitReplicas(ctx, b.admin.MissingReplicas)
}

// ReadVerified implements Backend.
func (b *Cluster) ReadVerified(ctx context.Context, name string, read func() error) error {
	before, err := b.conns.AwaitLeaderInfo(ctx, name)
	if err != nil {
		return err
	}
	if err := damageFirst(read(), integrity.VerifyLeader(ctx, b.conns.Query, before)); err != nil {
		return err
	}
	after, err := b.conns.AwaitLeaderInfo(ctx, name)
	if err != nil {
		return err
	}
	for _, r := range after.Cluster.Replicas { // a follower's damage does not affect the copy, but nothing else reads its files
		b.Checker.RequestVerification(r.Name, name)
	}
	if after.Cluster.Leader != before.Cluster.Leader {
		return integrity.VerifyLeader(ctx, b.conns.Query, after)
	}
	return nil
}

// Replicas implements Backend.
func (b *Cluster) Replicas(ctx context.Context) ([]nodehealth.CoreNode, error) {
	if b.Watchdog.CutOff(b.Node) {
		return nil, nodehealth.ErrSteppedAside
	}
	return b.admin.List(ctx)
}

// Vitals implements Cores.
func (b *Cluster) Vitals() (v nodehealth.Vitals) {
	if b.srv == nil {
		return v
	}
	v = b.Watchdog.DiskVitals()
	poll := b.admin.LastPoll()
	v.Leader = poll.Leads
	v.Routes = poll.Routes
	v.Behind = poll.CatchingUp
	return v
}

// ReplicaTrouble implements Cores.
func (b *Cluster) ReplicaTrouble() string { return b.admin.ReplicaTrouble() }

// Remove implements Cores.
func (b *Cluster) Remove(ctx context.Context, name string) error { return b.admin.Remove(ctx, name) }

// Admin returns the administration of the core nodes, for tests.
func (b *Cluster) Admin() *cores.Admin { return b.admin }

// awaitQuorum waits until the log's servers have elected a leader.
func (b *Cluster) awaitQuorum(ctx context.Context) error {
	log := b.Logger.With().Strs("peers", b.cfg.Network.Peers).Strs("servers", b.cfg.Servers).Logger()
	if err := logerr.Retry(ctx, log, "waiting for core nodes: a new log needs all of them, and an existing log needs a majority", func() error {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		_, err := b.conns.JS.AccountInfo(ctx)
		return err
	}, func(err error) bool { return err != nil }); err != nil {
		return logerr.Store(b.Path, fmt.Errorf("%w: %w", stream.ErrUnavailable, err), "start the other core nodes, and check that they can reach each other")
	}
	return nil
}

// createFallback is how long a node waits for the leader to create the assets before it creates them itself.
const createFallback = 15 * time.Second

// OpenAssets opens the log's assets. Several nodes may call it at once, but only the JetStream meta
// leader creates missing assets, because JetStream leaves requests unanswered when several nodes create and
// update a stream concurrently (nats-server 2.15.2).
func (b *Cluster) OpenAssets(ctx context.Context) error {
	began := time.Now()
	return logerr.Retry(ctx, b.Logger, "waiting for the other core nodes before opening the log", func() error {
		err := stream.Bounded(ctx, natsconn.UseTimeout, b.Catalog.Use)
		leads := b.srv != nil && b.srv.JetStreamIsLeader()
		awaited := b.cfg.Await && b.Catalog.Marker.Assets == 0
		mayCreate := leads || time.Since(began) > cmp.Or(b.CreateFallback, createFallback)
		if logerr.IsTransient(err) && !awaited && mayCreate {
			err = stream.Bounded(ctx, createFallback, b.Catalog.Ensure)
		}
		return err
	}, logerr.IsTransient)
}

// administerCores sets up the administration of a clustered log.
func (b *Cluster) administerCores() error {
	b.admin = &cores.Admin{
		Node: b.Node, Server: b.srv, Client: b.Jet, JS: b.conns.JS, Logger: b.Logger,
		Streams: append(layout.AllStreams(), layout.StreamOf(layout.BucketMarker)), FixedReplicas: b.cfg.FixedReplicas, Spare: b.Watchdog.SpareDisk,
		LeaseStream: layout.StreamOf(layout.BucketShards), SessionPrefix: layout.SubjectOf(layout.BucketShards, lease.SessionPrefix),
		DialSystem: func() (*nats.Conn, error) { return b.Dialer.Dial("manage", nats.UserInfo(natsserver.SystemUser, "")) },
		Fail:       b.conns.Fail, Moved: b.conns.Moved, Poll: b.Watchdog.UpdateFailed, Unfit: b.Watchdog.Unfit, CutOff: b.Watchdog.CutOff,
	}
	if b.srv == nil || b.Plan.Replicas == 1 {
		return nil
	}
	return b.admin.ServeProbes()
}

// repairReplica is like repair for a core node, whose replica may become the leader. It retries until the log is closed.
func (b *Cluster) repairReplica() {
	for open := true; open && stream.Bounded(b.Life, time.Hour, b.removeRevivedWeddings) != nil; {
		open = backoff.Sleep(b.Life, b.Patience)
	}
}
