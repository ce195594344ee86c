package journal

import (
	"github.com/wedsync/wedsync/cluster/journal/internal/damage"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/layout"
	"github.com/wedsync/wedsync/cluster/journal/internal/logerr"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Sentinel errors, for use with errors.Is.
var (
	ErrLocked      = datadir.ErrLocked
	ErrForeign     = datadir.ErrForeign
	ErrNewer       = logerr.ErrNewer
	ErrFull        = stream.ErrFull
	ErrUnavailable = stream.ErrUnavailable
	ErrClosed      = stream.ErrClosed
	ErrNotFound    = stream.ErrNotFound
	ErrConflict    = stream.ErrConflict
	ErrLost        = lease.ErrLost
	ErrTaken       = logerr.ErrTaken
	ErrTooLarge    = stream.ErrTooLarge
	ErrRestoring   = logerr.ErrRestoring
	ErrExternal    = logerr.ErrExternal
	ErrNotEmpty    = logerr.ErrNotEmpty

	// ErrDamaged means that files of the log have lost data.
	ErrDamaged = damage.ErrDamaged
	// ErrStopped means that the embedded log has shut itself down. It does not recover until it is opened again.
	ErrStopped = logerr.ErrStopped
)

// StoreError reports which store could not be opened, why, and how to fix it. Err is or wraps one of this package's sentinel
// errors or an operating system error.
type StoreError = logerr.StoreError

// ShardCountError is returned by Open if the log was created with a different number of shards. Only RestoreLog can change the
// number.
type ShardCountError = logerr.ShardCountError

// FullError means that one part of the log has reached its size limit. A full disk or NATS account causes a plain ErrFull.
type FullError = layout.FullError
