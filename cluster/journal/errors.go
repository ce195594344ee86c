package journal

import (
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Sentinel errors, for use with errors.Is. The packages that do not open a log use the originals.
var (
	ErrFull        = stream.ErrFull
	ErrUnavailable = stream.ErrUnavailable
	ErrClosed      = stream.ErrClosed
	ErrNotFound    = stream.ErrNotFound
	ErrConflict    = stream.ErrConflict
	ErrLost        = lease.ErrLost
	ErrTaken       = logerr.ErrTaken
	ErrTooLarge    = stream.ErrTooLarge
	ErrExternal    = logerr.ErrExternal

	// ErrDamaged means that files of the log have lost data.
	ErrDamaged = logerr.ErrDamaged
)
