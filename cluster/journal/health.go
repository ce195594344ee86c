package journal

import (
	"errors"

	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
)

// ErrStopped means that the embedded log has shut itself down. It does not recover until the node is restarted.
var ErrStopped = errors.New("the log stopped itself, most often because the disk is full: free disk space and restart")

// Failed returns why this node's replica of a clustered log has failed, or nil if it works. A replica fails if
// it shuts itself down or if its disk is too full even to finish pending work.
func (j *Journal) Failed() error {
	if j.lost() {
		return ErrStopped
	}
	if j.failed.Load() {
		return j.disk.Check(datadir.BeginWork) // nil if space has just been freed
	}
	return nil
}

// Refuses returns why this node cannot store new events, or nil if it can. It reports a full disk earlier than
// Failed does, and also applies to a single node.
func (j *Journal) Refuses() error {
	if j.lost() {
		return ErrStopped
	}
	return j.disk.Check(datadir.BeginWork)
}

// Disk space counts as low below lowDisk times the reserve.
const lowDisk = 4

// DiskLow returns the free bytes on the store's disk, and the threshold below which new events are refused. low
// is an early warning that becomes true well before Refuses returns an error.
func (j *Journal) DiskLow() (left, least int64, low bool) {
	if j.disk == nil {
		return 0, 0, false
	}
	left = j.disk.Available()
	return left, j.disk.Reserve, left < lowDisk*j.disk.Reserve
}

// FailedChanged returns a channel that is closed when the result of Failed may have changed.
func (j *Journal) FailedChanged() <-chan struct{} { return j.failedChanged.Wait() }

// updateFailed checks whether this node's replica works. After a full disk, the replica counts as working again
// only when there is enough space for new events.
func (j *Journal) updateFailed() {
	room := datadir.FinishWork
	if j.failed.Load() {
		room = datadir.BeginWork
	}
	failed := j.lost() || j.disk.Check(room) != nil
	if j.failed.Swap(failed) != failed {
		j.failedChanged.Notify()
	}
}
