// Package backend has the three ways to run a log: [Single] embeds one server, [Cluster] replicates the log across the servers that
// its core nodes embed, and [External] uses servers that wedsync does not manage.
//
// With an embedded server, one goroutine tunes the wedding streams. A single node probes its disk once its log has stopped.
// A core node adds goroutines that probe its disk, watch the snapshots and repair the weddings at startup; see also package
// cores. With a replicated external log, a goroutine detects a partitioned server.
package backend

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/integrity"
	"github.com/wedsync/wedsync/cluster/journal/internal/assets"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/live"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
)

// Backend is one way to run a log. A node calls Connect, Join, OpenAssets and Run in this order, and may call Close after any of
// them. The interface also hides the NATS server's types, whose generic code every importer of the journal would compile again.
type Backend interface {
	// Connect starts the embedded server or checks the external ones, and connects to the log.
	Connect(ctx context.Context) (*natsconn.Conns, error)
	// Join returns when the log accepts requests. It repairs what a crash has left.
	Join(ctx context.Context, space *space.Manager, weddings *weddingstore.Store) error
	// OpenAssets opens the streams and buckets, and creates or upgrades them if necessary.
	OpenAssets(ctx context.Context) error
	// Run starts the background work.
	Run(ctx context.Context, observer Observer) error
	// Close waits for that work, closes the connections and stops the embedded server. Settings.Life must have ended.
	Close()

	// Restore takes the place of OpenAssets. It claims a new log, calls fill, and waits until all replicas are complete.
	Restore(ctx context.Context, fill func() error) error
	// ReadVerified calls read, which copies a stream, and then verifies the files that it was served from. The server leaves
	// damaged messages out of a snapshot without an error.
	ReadVerified(ctx context.Context, name string, read func() error) error
	// Replicas returns the servers that store the events, sorted by name, or nil if there is only one.
	Replicas(ctx context.Context) ([]nodehealth.CoreNode, error)
	// Rank says how close this node is to the leader of the events.
	Rank() live.Rank
}

// Observer returns the function that counts the syncs of a part of the log.
type Observer = func(part string) (synced func(time.Duration))

// Settings has the arguments of all backends.
type Settings struct {
	natsconn.Config // Connect completes its Dialer and Plan

	Node     string
	Dir      *datadir.Dir // nil without an embedded server
	Budget   layout.Budget
	Catalog  *assets.Catalog
	Watchdog *nodehealth.Watchdog
	Checker  *integrity.Checker
	Logger   zerolog.Logger
	Step     func(what string) // reports what the node is waiting for

	Salvaging      bool          // the log is opened as a step of a salvage
	CreateFallback time.Duration // replaces createFallback and setupTimeout in tests
}

// base has the state of all backends.
type base struct {
	Settings

	conns   *natsconn.Conns
	running sync.WaitGroup // goroutines that end with Life
}

// chooseSizes completes the plan. room is the disk space available to the store, or 0 if unknown.
func (b *base) chooseSizes(room int64) (err error) {
	b.Plan.Sizes, err = b.Budget.Divide(b.Path, room)
	return err
}

func (b *base) connect() (*natsconn.Conns, error) {
	b.Step("the connections to the log")
	b.conns = &natsconn.Conns{Config: b.Config}
	return b.conns, b.conns.Connect()
}

// Close implements Backend.
func (b *base) Close() {
	b.running.Wait()
	if b.conns != nil {
		b.conns.Close()
	}
}

// checkClaim fails unless a restore has created the marker of a shared log. The node that creates the marker creates the log, so
// an existing marker without the Restoring flag belongs to a log that is in use.
func (b *base) checkClaim(remedy string) error {
	if !b.Catalog.Marker.Restoring {
		return logerr.Store(b.Path, logerr.ErrNotEmpty, remedy)
	}
	return nil
}

// awaitReplicas waits until every replica of every stream is complete. missingReplicas describes one that is not, or returns "".
func (b *base) awaitReplicas(ctx context.Context, missingReplicas func(context.Context) (string, error)) error {
	for {
		missing, err := missingReplicas(ctx)
		switch {
		case err == nil && missing == "":
			return nil
		case err != nil && !logerr.IsTransient(err):
			return logerr.WithRemedy(b.Path, err)
		case ctx.Err() != nil:
			return logerr.WithRemedy(b.Path, fmt.Errorf("%s: %w", missing, ctx.Err()))
		}
		backoff.Sleep(ctx, 200*time.Millisecond)
	}
}
