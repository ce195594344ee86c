//go:build unix

package datadir

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// tryLock locks the file for as long as it is open. taken is true if another process has the lock.
func tryLock(f *os.File) (taken bool, err error) {
	err = unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if errors.Is(err, unix.EWOULDBLOCK) {
		return true, nil
	}
	return false, err
}

// unlock releases the lock and closes the file. Closing is not enough, because a child process that is being
// started shares the descriptor until it calls exec.
func unlock(f *os.File) error { return errors.Join(unix.Flock(int(f.Fd()), unix.LOCK_UN), f.Close()) }

// diskSpace returns how many bytes this user may still write to the file system of path, and its total size.
func diskSpace(path string) (free, size int64, err error) {
	var st unix.Statfs_t
	err = unix.Statfs(path, &st)
	return int64(st.Bavail) * int64(st.Bsize), int64(st.Blocks) * int64(st.Bsize), err //nolint:unconvert // the types differ between systems
}
