// Package nodehealth decides whether a node can store events and finish its work, from its disk, its embedded server and the verdicts
// of the other nodes. It makes no requests and starts no goroutines.
package nodehealth

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/connfilter"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Watchdog has the health of one node. It keeps working while the embedded server waits for its disk. Set its fields before the
// node connects to the log.
type Watchdog struct {
	Node     string
	Disk     *datadir.Disk        // nil without an embedded server
	Enabled  func() bool          // reports whether the embedded server runs JetStream; nil without that server
	SyncFile func(*os.File) error // replaces (*os.File).Sync in tests

	failed       atomic.Bool // this node's replica has failed
	probe        datadir.Probe
	Filter       connfilter.Filter
	writeErr     atomic.Pointer[error] // the server's first write error
	syncErr      atomic.Pointer[error] // a single node's failed sync
	exclusion    atomic.Pointer[Exclusion]
	stalledSyncs atomic.Int32
}

const (
	// probeEvery is the pause between the syncs with which a core node measures its disk.
	probeEvery = 250 * time.Millisecond
	// stalledAfter is the age of a sync at which a node stops being ready.
	stalledAfter = 5 * time.Second
)

// The errors of a node that is running, but must not be used.
var (
	ErrSteppedAside = fmt.Errorf("%w: this node has stepped aside; use another node", stream.ErrUnavailable)
	errStalled      = fmt.Errorf("%w: the disk has stalled", stream.ErrUnavailable)
)

// Vitals describes the disk and the replica of a core node or a single node.
type Vitals struct {
	Sync    time.Duration // how long a sync takes, or how long a stalled one has been running
	SyncErr error         // the error of the last sync, or the permanent one of a single node
	Full    error         // set while the disk is too full to finish pending work
	Stopped error         // set once the replica needs a restart
	Leader  bool          // the node leads a part of the log
	Behind  bool          // the node is unfit, and its replica has not caught up
	Routes  []string      // the core nodes to which it is connected, including itself; nil if that is not known yet
}

// Exclusion names the nodes that have stepped aside.
type Exclusion struct {
	Unfit  []string // they do not lead the log, and do not serve it to workers and edge nodes
	CutOff []string // they also have no connection to the other core nodes
}

func (w *Watchdog) excluded() Exclusion {
	if e := w.exclusion.Load(); e != nil {
		return *e
	}
	return Exclusion{}
}

// Unfit reports whether a node has stepped aside.
func (w *Watchdog) Unfit(node string) bool { return slices.Contains(w.excluded().Unfit, node) }

// CutOff reports whether a node also has no connection to the other core nodes.
func (w *Watchdog) CutOff(node string) bool { return slices.Contains(w.excluded().CutOff, node) }

// WriteFailed notes a write error of the embedded server.
func (w *Watchdog) WriteFailed(message string) {
	err := errors.New(message)
	w.writeErr.CompareAndSwap(nil, &err)
}

// SyncFailed notes that the disk of a single node may have lost data. The disk then never counts as working again: a restarted log
// would read that data from the operating system's cache, and has no replica to compare it with.
func (w *Watchdog) SyncFailed(err error) {
	err = fmt.Errorf("%w; check the disk, and restart the machine", err)
	w.syncErr.CompareAndSwap(nil, &err)
}

// Exclude applies the verdicts of the nodes, including this one, until the next call. It does not wait for the disk.
// Cutting a node off requires Cluster.TLS, and the same call on every core node.
func (w *Watchdog) Exclude(e Exclusion) {
	self := w.Node
	w.exclusion.Store(&e)
	w.Filter.Set(connfilter.Rules{NoClients: w.Unfit(self), NoRoutes: w.CutOff(self), NoRoutesTo: e.CutOff})
}

// Fsync syncs a file, and counts the sync while it is stalled.
func (w *Watchdog) Fsync(f *os.File) error {
	stalled := time.AfterFunc(stalledAfter, func() { w.stalledSyncs.Add(1) })
	defer func() {
		if !stalled.Stop() {
			w.stalledSyncs.Add(-1)
		}
	}()
	if w.SyncFile != nil {
		return w.SyncFile(f)
	}
	return f.Sync()
}

// RunProbe measures the disk until ctx is done, and reports the duration of each sync.
func (w *Watchdog) RunProbe(ctx context.Context, dir *datadir.Dir, synced func(time.Duration)) {
	for backoff.Sleep(ctx, probeEvery) {
		synced(w.probe.Sync(dir, w.Fsync))
	}
}

// DiskVitals returns the vitals that do not depend on the other core nodes.
func (w *Watchdog) DiskVitals() (v Vitals) {
	v.Sync, v.SyncErr = w.probe.Result()
	if err := w.syncErr.Load(); err != nil {
		v.SyncErr = *err
	}
	v.Full = w.full()
	v.Stopped = w.Stopped()
	return v
}
