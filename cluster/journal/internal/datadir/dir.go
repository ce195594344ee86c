// Package datadir owns the directory of an embedded log: the lock that keeps other processes out, the atomic
// replacement of its files, and the reserve of free disk space. It starts no goroutines.
package datadir

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/cluster/journal/logerr"
)

// The files in the directory.
const (
	MarkerFile = "wedsync.json" // identifies the store; written first
	lockFile   = "wedsync.lock" // locked while a process uses the store; contains its pid, and then the note
	LogDir     = "log"          // JetStream's data
)

// Dir is an embedded store's directory, locked for this process.
type Dir struct {
	Path string // absolute
	lock *os.File
}

// Open creates the directory if necessary, and locks it. It never writes to a directory that contains other data.
func Open(dir string) (*Dir, error) {
	path, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(path, 0o750); err != nil {
		return nil, logerr.Store(path, err, "check that the path is correct and that this user can write there")
	}
	if err := refuseForeign(path); err != nil {
		return nil, err
	}
	lock, err := lockDirectory(path)
	if err != nil {
		return nil, err
	}
	return &Dir{Path: path, lock: lock}, nil
}

// refuseForeign fails if the directory has no marker and is not empty. It ignores lost+found and the leftovers
// of an interrupted first start.
func refuseForeign(path string) error {
	if _, err := os.Stat(filepath.Join(path, MarkerFile)); err == nil {
		return nil
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return logerr.Store(path, err, "check that this user can read it")
	}
	for _, e := range entries {
		name := e.Name()
		if name != lockFile && name != "lost+found" && !strings.HasPrefix(name, MarkerFile+".") {
			return logerr.Store(path, fmt.Errorf("%w: the directory contains %q but no %s", logerr.ErrForeign, name, MarkerFile), "use an empty directory, or the directory of an existing log")
		}
	}
	return nil
}

// Empty reports whether a directory has no data of a clustered log. It checks for the directory in which
// nats-server stores its meta group.
func Empty(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, LogDir, "jetstream", "$SYS", "_js_", "_meta_"))
	return errors.Is(err, os.ErrNotExist)
}

// Replace writes a file atomically, so that a crash leaves either the old or the new version. Only one goroutine
// at a time may write a given file.
func (d *Dir) Replace(name string, write func(io.Writer) error) error {
	f, err := os.OpenFile(filepath.Join(d.Path, name+".new"), os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600) // #nosec G304 -- the operator chooses the directory
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(f.Name()) }()
	if err := errors.Join(write(f), f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), filepath.Join(d.Path, name)); err != nil {
		return err
	}
	return Sync(filepath.Dir(f.Name()), (*os.File).Sync)
}

// Sync opens a file or a directory, and calls fsync with it.
func Sync(path string, fsync func(*os.File) error) error {
	file, err := os.Open(path) // #nosec G304 -- in the log's own directory
	if err != nil {
		return err
	}
	return errors.Join(fsync(file), file.Close())
}

// IgnoreMissing returns err, or nil if err means that a file does not exist.
func IgnoreMissing(err error) error {
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

// SetNote durably replaces the note for the next process. The note is in the lock file, because earlier releases empty that
// file. It therefore cannot outlast changes by a release that does not know of it.
func (d *Dir) SetNote(note []byte) error {
	return errors.Join(writeLockFile(d.lock, note), d.lock.Sync())
}

// Note returns the last note. It is incomplete if SetNote was interrupted.
func (d *Dir) Note() ([]byte, error) { return readNote(d.lock) }

// pidBytes is the part of the lock file that is reserved for the pid.
const pidBytes = 20

func readNote(lock *os.File) ([]byte, error) {
	return io.ReadAll(io.NewSectionReader(lock, pidBytes, math.MaxInt32))
}

func writeLockFile(lock *os.File, note []byte) error {
	data := fmt.Appendln(nil, os.Getpid())
	if len(note) > 0 {
		data = fmt.Appendf(nil, "%-*s%s", pidBytes, data, note)
	}
	if _, err := lock.WriteAt(data, 0); err != nil {
		return err
	}
	return lock.Truncate(int64(len(data)))
}

// Close unlocks the directory.
func (d *Dir) Close() error { return unlock(d.lock) }

// lockDirectory takes a lock that the operating system releases when the process exits.
func lockDirectory(path string) (*os.File, error) {
	name := filepath.Join(path, lockFile)
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600) // #nosec G304 -- the operator chooses the directory
	if err != nil {
		return nil, logerr.Store(path, err, "check that this user can write there")
	}
	taken, err := tryLock(f)
	if err == nil && !taken {
		var note []byte
		if note, err = readNote(f); err == nil {
			err = writeLockFile(f, note)
		}
		if err == nil {
			return f, nil
		}
	}
	defer func() { _ = f.Close() }()
	if !taken {
		return nil, logerr.Store(path, fmt.Errorf("locking %s: %w", lockFile, err), "use a directory on a local file system")
	}
	return nil, logerr.Store(path, fmt.Errorf("%w (pid %s)", logerr.ErrLocked, holderPID(f)), "stop that process, or use another directory")
}

func holderPID(f *os.File) string {
	data := make([]byte, pidBytes)
	n, _ := f.ReadAt(data, 0)
	if pid, err := strconv.Atoi(strings.TrimSpace(string(data[:n]))); err == nil {
		return strconv.Itoa(pid)
	}
	return "unknown"
}
