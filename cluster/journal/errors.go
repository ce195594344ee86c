package journal

import (
	"github.com/wedsync/wedsync/cluster/journal/internal/damage"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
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
