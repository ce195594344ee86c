package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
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
	Reserve int64                            // bytes; read-only
	Free    func(path string) (int64, error) // reads the free bytes; tests replace it

	path string
	next atomic.Int64 // time of the next reading, in Unix nanoseconds
	left atomic.Int64 // free bytes at the last reading
}

// NewDisk measures the file system of path.
func NewDisk(path string) (*Disk, error) {
	size, err := diskSize(path)
	if err != nil {
		return nil, err
	}
	d := &Disk{path: path, Free: diskFree, Reserve: min(max(size/20, diskReserveMin), diskReserve)}
	d.Available()
	return d, nil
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

// Available returns the free bytes. The value may be up to diskCacheTTL old.
func (d *Disk) Available() int64 {
	now, next := time.Now().UnixNano(), d.next.Load()
	if now >= next && d.next.CompareAndSwap(next, now+int64(diskCacheTTL)) {
		free, err := d.Free(d.path)
		if err != nil {
			free = d.Reserve // a failed reading must not stop the log
		}
		d.left.Store(free)
	}
	return d.left.Load()
}

// Expire discards the cached reading.
func (d *Disk) Expire() { d.next.Store(0) }

// Room returns the total space that the store can use: the free space above the reserve, plus the log's current
// size.
func (d *Disk) Room() (int64, error) {
	free, err := d.Free(d.path)
	if err != nil {
		return 0, err
	}
	free = max(free-d.Reserve, 0)
	err = filepath.WalkDir(filepath.Join(d.path, LogDir), func(_ string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		free += info.Size()
		return nil
	})
	if errors.Is(err, os.ErrNotExist) {
		err = nil
	}
	return free, err
}
