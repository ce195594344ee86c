package journal

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"
)

const (
	// On a full disk, the embedded server stops responding until it is restarted. The journal therefore keeps a
	// reserve. It refuses new events when free space falls below the reserve, and refuses writes that finish
	// existing work below half of it. An erasure may continue down to an eighth.
	diskReserve    = 256 * mib
	diskReserveMin = 16 * mib
	diskCacheTTL   = 200 * time.Millisecond // how long a free space reading is cached
)

// disk tracks the free space of the store's file system. A nil disk always has enough.
type disk struct {
	path    string
	free    func(path string) (int64, error)
	reserve int64
	next    atomic.Int64 // time of the next reading, in Unix nanoseconds
	left    atomic.Int64 // free bytes at the last reading
}

func newDisk(path string) (*disk, error) {
	size, err := diskSize(path)
	if err != nil {
		return nil, err
	}
	d := &disk{path: path, free: diskFree, reserve: min(max(size/20, diskReserveMin), diskReserve)}
	d.available()
	return d, nil
}

// purpose determines how much of the reserve a write may use.
type purpose int64

const (
	beginWork  purpose = 1 // the reserve is divided by this value
	finishWork purpose = 2
	eraseData  purpose = 8
)

// check fails with ErrFull if there is too little free space for the purpose.
func (d *disk) check(p purpose) error {
	if d == nil {
		return nil
	}
	if least := d.reserve / int64(p); d.available() < least {
		return fmt.Errorf("%w: the disk of %s has %d MiB free, less than the reserve of %d MiB; free up disk space",
			ErrFull, d.path, d.left.Load()/mib, least/mib)
	}
	return nil
}

// available returns the free bytes. The value may be up to diskCacheTTL old.
func (d *disk) available() int64 {
	now, next := time.Now().UnixNano(), d.next.Load()
	if now >= next && d.next.CompareAndSwap(next, now+int64(diskCacheTTL)) {
		free, err := d.free(d.path)
		if err != nil {
			free = d.reserve // a failed reading must not stop the log
		}
		d.left.Store(free)
	}
	return d.left.Load()
}

// room returns the total space that the store can use: the free space above the reserve, plus the log's current
// size.
func (d *disk) room() (int64, error) {
	free, err := d.free(d.path)
	if err != nil {
		return 0, err
	}
	free = max(free-d.reserve, 0)
	err = filepath.WalkDir(filepath.Join(d.path, logDir), func(_ string, e fs.DirEntry, err error) error {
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
