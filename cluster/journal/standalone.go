package journal

import (
	"time"

	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/live"
	"github.com/wedsync/wedsync/cluster/journal/internal/standalone"
)

// alone reports whether only this process writes to the log.
func (c Config) alone() bool { return c.URL == "" && c.Cluster == nil }

// retryWindow is how long JetStream must remember an id on a single node. If the disk stalls, a write may be retried
// for Patience, and the last attempt may take ackTimeout.
func (c Config) retryWindow() time.Duration { return min(c.Patience+2*c.ackTimeout, dedupWindow) }

// followOwnEvents sets up the in-memory state of a single node. It does not use the log yet.
func (j *Journal) followOwnEvents(dir *datadir.Dir) {
	hub := live.NewLocal(j.cfg.EventAge, j.syncEvents)
	j.hub, j.follower = hub, standalone.NewFollower(standalone.Config{
		Log: &j.jet, Stream: streamEvents, Epoch: j.Epoch, Dir: dir, DedupWindow: dedupWindow, Live: hub, Logger: j.log,
	})
}
