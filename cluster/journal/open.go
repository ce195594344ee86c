package journal

import (
	"context"
	"uuid"

	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/cluster/journal/clientsync"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/cluster/journal/integrity"
	"github.com/wedsync/wedsync/cluster/journal/internal/assets"
	"github.com/wedsync/wedsync/cluster/journal/internal/backend"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/live"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/internal/standalone"
	"github.com/wedsync/wedsync/cluster/journal/internal/unread"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddinglog"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logparts"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/cluster/journal/offsets"
	"github.com/wedsync/wedsync/cluster/journal/recordlog"
	"github.com/wedsync/wedsync/cluster/journal/retention"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/cluster/lease"
)

// Open opens the log, and creates it if the directory or NATS account is empty. It fails with a
// *ShardCountError, or with a *StoreError that wraps ErrLocked, ErrForeign, ErrDamaged, ErrNewer or ErrUnavailable.
func Open(ctx context.Context, cfg Config) (_ *Journal, err error) {
	j, err := newJournal(cfg)
	if err != nil {
		return nil, err
	}
	defer j.startup.report(j.log)()
	defer func() {
		if err != nil {
			j.startup.waitFor("the log to close after this error: " + err.Error())
			_ = j.shut()
		}
	}()
	if err := j.connect(ctx); err != nil {
		return nil, err
	}
	j.startup.waitFor("the streams and buckets")
	if err := j.backend.OpenAssets(ctx); err != nil {
		return nil, err
	}
	j.assemble()
	if err := j.run(ctx); err != nil {
		return nil, err
	}
	return j, nil
}

// run brings the stored data up to date, and starts the background work of the parts.
func (j *Journal) run(ctx context.Context) error {
	if err := j.catalog.AdoptShardCount(); err != nil {
		return err
	}
	j.startup.waitFor("the switch to the current format")
	if err := j.catalog.OpenFormat(ctx); err != nil {
		return err
	}
	j.startup.waitFor("the routing progress")
	if err := j.Routing.Clamp(ctx); err != nil { // before Run, which syncs the result
		return err
	}
	if !j.Alone() {
		j.startup.waitFor("the subscription to new events")
		if err := j.followSharedEvents(ctx); err != nil {
			return err
		}
	}
	if err := j.backend.Run(ctx, newSyncMetrics(j.cfg).observer); err != nil {
		return err
	}
	if !j.cfg.isEdge() { // an edge node removes events only when Append needs room
		j.Retention.Start(j.life, j.cfg.Jobs)
	}
	j.measureCoreNodes()
	j.measureFills()
	if j.Alone() {
		j.startup.waitFor("the IDs of recent events")
		if err := j.follower.Start(ctx); err != nil {
			return j.conns.Fail("finding the end of the event log", err)
		}
	}
	j.Routing.Start()
	return nil
}

func newJournal(cfg Config) (*Journal, error) {
	fixedReplicas := cfg.Replicas
	cfg = cfg.WithDefaults()
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	life, end := context.WithCancelCause(context.Background())
	j := &Journal{
		Log: new(logparts.Log), cfg: cfg, log: cfg.Logger, plan: cfg.plan(), path: cfg.servers(), fixedReplicas: fixedReplicas,
		life: life, markClosed: func() { end(ErrClosed) }, closed: make(chan struct{}),
	}
	j.jet = new(jsclient.Client)
	j.cursors = &unread.Cursors{Jet: j.jet, Node: cfg.Node}
	j.Health = &nodehealth.Watchdog{Node: cfg.Node, SyncFile: cfg.fsync}
	j.syncer = &durability.Syncer{Always: cfg.SyncAlways}
	return j, nil
}

// connect starts the embedded server, if there is one, and returns once the log accepts requests.
func (j *Journal) connect(ctx context.Context) (err error) {
	if err := j.openDirectory(); err != nil {
		return err
	}
	j.jet.Streams, j.jet.Sync = j.catalog.Streams, j.syncer.Events
	if j.plan.Alone() {
		j.followOwnEvents()
	}
	j.chooseBackend()
	if j.conns, err = j.backend.Connect(ctx); err != nil {
		return err
	}
	j.plan = j.conns.Plan
	j.Bus = &bus.Bus{Conns: j.conns, Node: j.cfg.Node, Logger: j.log}
	j.space = &space.Manager{Jet: j.jet, JS: j.conns.JS, Syncer: j.syncer, Removed: newRemovedCounter(j.cfg.Metrics), Logger: j.log}
	j.Buckets = &buckets.Set{
		Node: j.cfg.Node, Conns: j.conns, Jet: j.jet, Space: j.space, Syncer: j.syncer, Cursors: j.cursors,
		Shards: j.catalog.Shards, CutOff: j.Health.CutOff, Logger: j.log,
	}
	j.catalog.Connect(j.conns, j.Buckets)
	if err := j.Integrity.Connect(j.conns.Query); err != nil {
		return err
	}
	if j.dir != nil {
		if err := j.Buckets.ServeOldest(j.dir); err != nil {
			return err
		}
	}
	j.weddings = weddingstore.New(weddingstore.Config{
		Log:    &weddinglog.Writer{Conns: j.conns, Space: j.space, Syncer: j.syncer, Disk: j.Health.Disk},
		Client: j.jet, Pub: j.conns.Pub, Node: j.conns.ID, Logger: j.log,
		Unreadable: j.Integrity.NoteUnreadable, Damaged: j.Integrity.Damaged,
	})
	return j.backend.Join(ctx, j.space, j.weddings)
}

func (j *Journal) chooseBackend() {
	s := backend.Settings{
		Life: j.life, ID: uuid.New().String(), Path: j.path, Plan: j.plan, Jet: j.jet, Patience: j.cfg.Patience, AckTimeout: j.cfg.ackTimeout,
		Metrics: j.cfg.Metrics, Lost: j.Health.Lost, Acknowledged: j.follower.Acknowledged,
		Node: j.cfg.Node, Dir: j.dir, Budget: j.cfg.budget(), Catalog: j.catalog, Watchdog: j.Health, Checker: j.Integrity,
		Logger: j.log, Step: j.startup.waitFor, Salvaging: j.cfg.salvaging, CreateFallback: j.cfg.createFallback,
	}
	switch c := j.cfg.Cluster; {
	case c != nil:
		cluster := backend.NewCluster(s, backend.ClusterConfig{
			Network: natsserver.Network{Routes: c.Routes, Clients: c.Clients, Peers: c.Peers, TLS: c.TLS},
			Servers: c.Servers, Await: c.Await, FixedReplicas: j.fixedReplicas, Jobs: j.cfg.Jobs,
		})
		j.backend, j.cores = cluster, cluster
	case j.cfg.URL != "":
		j.backend = backend.NewExternal(s, j.cfg.URL, j.cfg.External.options())
	default:
		j.backend = backend.NewSingle(s, j.syncer)
	}
}

// assemble creates the parts that need the streams, the buckets or the number of shards.
func (j *Journal) assemble() {
	j.RecordStore = recordlog.New(recordlog.Config{Jet: j.jet, Writer: j.conns.Writer, Space: j.space, Disk: j.Health.Disk})
	work := workqueue.Config{
		Conns: j.conns, Jet: j.jet, Space: j.space, Syncer: j.syncer, Disk: j.Health.Disk, Shards: j.catalog.Shards(), Gaps: j.catalog.Gaps,
	}
	j.Work, j.DeadStore = workqueue.New(work), workqueue.NewDeadStore(work)
	j.Routing = &offsets.Store{
		Life: j.life, Jet: j.jet, JS: j.conns.JS, Bucket: j.Buckets.Get(layout.BucketRouted), Space: j.space, Syncer: j.syncer,
		Shards: j.catalog.Shards(), Replicas: j.plan.Replicas, Path: j.path, Logger: j.log,
	}
	j.Clients = &clientsync.Store{Jet: j.jet, Buckets: j.Buckets, Space: j.space}
	var cache *standalone.Cache
	if j.follower != nil {
		cache = j.follower.Cache
	}
	j.shards = shards.New(j.catalog.Marker.Shards, shards.Config{
		Life: j.life, Conns: j.conns, Jet: j.jet, Offsets: j.Routing, Queue: j.Work, Syncer: j.syncer,
		Cursors: j.cursors, Cache: cache, Logger: j.log,
	})
	j.Retention = retention.New(retention.Config{
		EventAge: j.cfg.EventAge, Capacity: j.plan.Configured[layout.Events], Active: j.removesEvents, Leads: j.leadsRetention,
		Conns: j.conns, Jet: j.jet, Space: j.space, Syncer: j.syncer, Disk: j.Health.Disk, Offsets: j.Routing, Scheduled: j.Work.Scheduled,
		Routed: j.Buckets.Get(layout.BucketRouted), Follower: j.follower, Statuses: j.catalog.Statuses, Logger: j.log,
	})
	j.EventStore = eventlog.New(eventlog.Config{
		Conns: j.conns, Jet: j.jet, Syncer: j.syncer, Shards: j.catalog.Shards(), Hub: func() live.Hub { return j.hub }, Follower: j.follower,
		Admit: j.Health.CheckAppend, WithRoom: j.Retention.WithRoom,
	})
	j.Eraser = &eraser.Eraser{
		Jet: j.jet, Space: j.space, Syncer: j.syncer, Scheduled: j.Work.Scheduled, Records: j.RecordStore,
		Forget: func(seqs []uint64) { j.hub.Forget(seqs) },
	}
	j.Attach(logparts.Internals{
		Alone: j.plan.Alone(), Catalog: j.catalog, Jet: j.jet, Retrier: j.conns.Retrier, Space: j.space, Shards: j.shards, Weddings: j.weddings,
		Leases: lease.Config{
			Store: j.Buckets.Get(layout.BucketShards), Node: j.cfg.Node, TTL: j.cfg.LeaseTTL, Alone: j.plan.Alone(), Closed: j.life.Done(),
			Logger: j.log.With().Str("component", "leases").Logger(),
		},
	})
}

// openDirectory locks the directory of an embedded log, and checks its marker.
func (j *Journal) openDirectory() (err error) {
	if j.cfg.Dir != "" {
		dir, err := datadir.Open(j.cfg.Dir)
		if err != nil {
			return err
		}
		j.dir, j.path = dir, dir.Path
	}
	j.Integrity = &integrity.Checker{Life: j.life, Node: j.cfg.Node, Mode: j.plan.Mode, Dir: j.dir, Path: j.path, Logger: j.log}
	j.catalog, err = assets.New(assets.Config{
		Path: j.path, Dir: j.dir, Plan: j.plan, WantedShards: j.cfg.Shards, Restoring: j.cfg.restoring, Logger: j.log,
		LeaseTTL: j.cfg.LeaseTTL, FirstFormat: j.cfg.firstFormat, Members: j.cfg.Members,
	})
	return err
}

// followSharedEvents starts the hub of a log that other nodes may append to.
func (j *Journal) followSharedEvents(ctx context.Context) error {
	hub, err := live.NewShared(ctx, live.Config{Log: j.jet, Pub: j.conns.Pub, EventAge: j.cfg.EventAge, Rank: j.backend.Rank, Logger: j.log})
	if err != nil {
		return j.conns.Fail("following new events", err)
	}
	j.hub = hub
	return nil
}

// followOwnEvents sets up the in-memory state of a single node. It does not use the log yet.
func (j *Journal) followOwnEvents() {
	hub := live.NewLocal(j.cfg.EventAge, j.syncer.Events)
	j.hub, j.follower = hub, standalone.NewFollower(standalone.Config{
		Log: j.jet, Stream: layout.Events, Epoch: j.catalog.Epoch, Dir: j.dir, DedupWindow: layout.DedupWindow, Live: hub, Logger: j.log,
	})
}

// leadsRetention reports whether this node is the first to remove events. No node leads the streams of an external log,
// so the owner of its first shard goes first.
func (j *Journal) leadsRetention() bool {
	if j.cfg.External.Shared {
		return j.shards.Owns(0)
	}
	return j.plan.Mode != layout.Cluster || j.backend.Rank() == live.Leader
}

// removesEvents leaves out the edge nodes of an external log.
func (j *Journal) removesEvents() bool { return !j.cfg.External.Shared || j.shards.OwnsAny() }
