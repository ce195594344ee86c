package datadir

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	mib = 1 << 20
	// On a full disk, the embedded server stops responding until it is restarted. The journal therefore keeps a
	// reserve. It refuses new events when free space falls below the reserve, and refuses writes that finish
	// existing work below half of it. An erasure may continue down to an eighth.
	diskReserve    = 256 * mib
	diskReserveMin = 16 * mib
	diskCacheTTL   = 200 * time.Millisecond // how long a free space reading is cached
)

// Disk tracks the free space of the store's file system. A nil Disk always has enough.
type Disk struct {
	Reserve int64                                           // bytes; read-only
	Space   func(path string) (free, size int64, err error) // tests replace it

	path string
	next atomic.Int64 // time of the next reading, in Unix nanoseconds
	left atomic.Int64 // free bytes at the last reading
}

// NewDisk measures the file system of path. room is the total space that the store can use: the free space above the
// reserve, plus the log's current size.
func NewDisk(path string) (d *Disk, room int64, err error) {
	free, size, err := diskSpace(path)
	if err != nil {
		return nil, 0, err
	}
	d = &Disk{path: path, Space: diskSpace, Reserve: min(max(size/20, diskReserveMin), diskReserve)}
	d.Available()
	room = max(free-d.Reserve, 0)
	err = filepath.WalkDir(filepath.Join(path, LogDir), func(_ string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		info, err := e.Info()
		if err == nil {
			room += info.Size()
		}
		return err
	})
	return d, room, IgnoreMissing(err)
}

// Purpose determines how much of the reserve a write may use.
type Purpose int64

// The purposes of a write.
const (
	BeginWork  Purpose = 1 // the reserve is divided by this value
	FinishWork Purpose = 2
	EraseData  Purpose = 8
)

// Check fails with ErrFull if there is too little free space for the purpose.
func (d *Disk) Check(p Purpose) error {
	if d == nil {
		return nil
	}
	if least := d.Reserve / int64(p); d.Available() < least {
		return fmt.Errorf("%w: the disk of %s has %d MiB free, less than the reserve of %d MiB; free up disk space",
			stream.ErrFull, d.path, d.left.Load()/mib, least/mib)
	}
	return nil
}

// CheckSpare fails with ErrFull unless twice the reserve would remain free after writing size bytes. Another log on the same disk
// can then go on accepting events.
func (d *Disk) CheckSpare(size int64) error {
	if d == nil {
		return nil
	}
	if free, needed := d.Available(), size+2*d.Reserve; free < needed {
		return fmt.Errorf("%w: the disk of %s has %d MiB free, but %d MiB are needed", stream.ErrFull, d.path, free/mib, needed/mib)
	}
	return nil
}

// Available returns the free bytes. The value may be up to diskCacheTTL old.
func (d *Disk) Available() int64 {
	now, next := time.Now().UnixNano(), d.next.Load()
	if now >= next && d.next.CompareAndSwap(next, now+int64(diskCacheTTL)) {
		free, _, err := d.Space(d.path)
		if err != nil {
			free = d.Reserve // a failed reading must not stop the log
		}
		d.left.Store(free)
	}
	return d.left.Load()
}

// Expire discards the cached reading.
func (d *Disk) Expire() { d.next.Store(0) }
