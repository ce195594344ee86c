package nodehealth

import (
	"cmp"
	"fmt"

	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
)

// Failed returns why this node of a cluster should not finish its pending work, or nil if it should: its replica has shut
// itself down, its disk is too full, or it has stepped aside (see Exclude).
func (w *Watchdog) Failed() error {
	err := cmp.Or(w.Stopped(), w.full())
	if err == nil && w.Unfit(w.Node) {
		return ErrSteppedAside
	}
	return err
}

// Refuses returns why this node cannot store new events, or nil if it can. It reports a full disk earlier than
// Failed does, and also applies to a single node.
func (w *Watchdog) Refuses() error {
	if err := w.Stopped(); err != nil {
		return err
	}
	if w.stalledSyncs.Load() > 0 {
		return errStalled
	}
	return w.CheckAppend()
}

// CheckAppend refuses an event immediately, so that its publisher can try another node.
func (w *Watchdog) CheckAppend() error {
	err := w.Disk.Check(datadir.BeginWork)
	if err == nil && w.CutOff(w.Node) {
		return ErrSteppedAside
	}
	return err
}

// Stopped returns logerr.ErrStopped, with the cause if that is known, once the embedded server has closed all or part of the log.
func (w *Watchdog) Stopped() error {
	if cause := cmp.Or(w.syncErr.Load(), w.writeErr.Load()); cause != nil {
		return fmt.Errorf("%w: %w", logerr.ErrStopped, *cause)
	}
	if w.Lost() {
		return logerr.ErrStopped
	}
	return nil
}

// full returns an error if the replica has failed, and the disk has too little space for it to recover.
func (w *Watchdog) full() error {
	if !w.failed.Load() {
		return nil
	}
	return w.Disk.Check(datadir.BeginWork)
}

// Disk space counts as low below lowDisk times the reserve.
const lowDisk = 4

// DiskLow returns the free bytes on the store's disk, and the threshold below which new events are refused. low
// is an early warning that becomes true well before Refuses returns an error.
func (w *Watchdog) DiskLow() (left, least int64, low bool) {
	if w.Disk == nil {
		return 0, 0, false
	}
	left = w.Disk.Available()
	return left, w.Disk.Reserve, left < lowDisk*w.Disk.Reserve
}

// UpdateFailed checks whether this node's replica works. After a full disk, the replica counts as working again
// only when there is enough space for new events.
func (w *Watchdog) UpdateFailed() {
	room := datadir.FinishWork
	if w.failed.Load() {
		room = datadir.BeginWork
	}
	w.failed.Store(w.Stopped() != nil || w.Disk.Check(room) != nil)
}

// SpareDisk returns the bytes that new replicas may use before the disk counts as low, and whether this node's replicas
// have failed.
func (w *Watchdog) SpareDisk() (bytes int64, failed bool) {
	return w.Disk.Available() - lowDisk*w.Disk.Reserve, w.Failed() != nil
}

// Lost reports whether the embedded server has disabled JetStream, which is permanent until a restart.
func (w *Watchdog) Lost() bool { return w.Enabled != nil && !w.Enabled() }
