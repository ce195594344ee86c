package journal

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/internal/storeerr"
)

// The files in Config.Dir.
const (
	markerFile = "wedsync.json" // identifies the store; written first
	lockFile   = "wedsync.lock" // locked while a process uses the store; contains its pid
	logDir     = "log"          // JetStream's data
)

// format is the version of the store's layout that this release writes and reads.
const format = 1

// The modes of a store. A store cannot be opened in a different mode, because JetStream would lose its data.
const (
	modeStandalone = "standalone"
	modeCluster    = "cluster"
	modeExternal   = "external"
)

// marker identifies a store and records its fixed settings.
type marker struct {
	Format  int       `json:"format"`
	Mode    string    `json:"mode"`
	Shards  int       `json:"shards"`
	Created time.Time `json:"created"`
	Assets  int       `json:"assets,omitempty"` // assetsVersion of a cluster's log; 0 until all assets exist
	Epoch   string    `json:"epoch,omitempty"`  // only for event logs created before the epoch moved to the stream metadata
	// Restoring is true while a restore is in progress, and after an interrupted one.
	Restoring bool `json:"restoring,omitempty"`
}

func newMarker(mode string, cfg Config) marker {
	return marker{
		Format: format, Mode: mode, Shards: cfg.Shards, Created: time.Now().UTC().Truncate(time.Second),
	}
}

func parseMarker(path string, data []byte) (marker, error) {
	var m marker
	if err := json.Unmarshal(data, &m); err != nil || m.Format < 1 {
		return m, storeerr.New(path, fmt.Errorf("%w: its marker %q is not readable", ErrForeign, markerFile), "restore it from a backup, or use an empty directory")
	}
	return m, nil
}

// check returns an error if the store cannot be opened with the wanted settings.
func (m marker) check(path string, wanted marker) error {
	switch {
	case m.Format > format:
		return storeerr.New(path, fmt.Errorf("%w (format %d; this release reads up to %d)", ErrNewer, m.Format, format), "start the newer release, or use an empty store")
	case m.Mode != wanted.Mode:
		return storeerr.New(path, fmt.Errorf("%w: it is a %q store but was opened as %q", ErrForeign, m.Mode, wanted.Mode), "start in the mode that the store was created in, or use an empty store")
	case m.Shards != wanted.Shards:
		return &ShardCountError{Path: path, Stored: m.Shards, Wanted: wanted.Shards}
	case m.Restoring && !wanted.Restoring:
		return storeerr.New(path, ErrRestoring, "wait for the restore to finish, or run it again if it was interrupted")
	}
	return nil
}

// directory is an embedded store's directory, locked for this process.
type directory struct {
	path   string
	lock   *os.File
	marker marker
}

// openDirectory locks the directory and reads its marker, or initializes an empty directory. It never writes to
// a directory that contains other data.
func openDirectory(cfg Config, m marker) (_ *directory, err error) {
	path, err := filepath.Abs(cfg.Dir)
	if err != nil {
		return nil, err
	}
	const access = "check that the path is correct and that this user can write there"
	if err := os.MkdirAll(path, 0o750); err != nil {
		return nil, storeerr.New(path, err, access)
	}
	if err := refuseForeign(path); err != nil {
		return nil, err
	}
	lock, err := lockDirectory(path)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			_ = unlock(lock)
		}
	}()
	d := &directory{path: path, lock: lock}
	data, err := os.ReadFile(filepath.Join(path, markerFile)) // #nosec G304 -- the operator chooses the directory
	switch {
	case errors.Is(err, os.ErrNotExist):
		if err := d.write(m); err != nil {
			return nil, storeerr.New(path, err, access)
		}
	case err != nil:
		return nil, storeerr.New(path, err, access)
	default:
		if d.marker, err = parseMarker(path, data); err != nil {
			return nil, err
		}
	}
	return d, d.marker.check(path, m)
}

// refuseForeign fails if the directory has no marker and is not empty. It ignores lost+found and the leftovers
// of an interrupted first start.
func refuseForeign(path string) error {
	if _, err := os.Stat(filepath.Join(path, markerFile)); err == nil {
		return nil
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return storeerr.New(path, err, "check that this user can read it")
	}
	for _, e := range entries {
		name := e.Name()
		if name != lockFile && name != "lost+found" && !strings.HasPrefix(name, markerFile+".") {
			return storeerr.New(path, fmt.Errorf("%w: the directory contains %q but no %s", ErrForeign, name, markerFile), "use an empty directory, or the directory of an existing log")
		}
	}
	return nil
}

// EmptyDir reports whether a directory has no data of a clustered log. It checks for the directory in which
// nats-server stores its meta group.
func EmptyDir(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, logDir, "jetstream", "$SYS", "_js_", "_meta_"))
	return errors.Is(err, os.ErrNotExist)
}

// write replaces the marker.
func (d *directory) write(m marker) error {
	err := d.replace(markerFile, func(w io.Writer) error {
		out := json.NewEncoder(w)
		out.SetIndent("", "  ")
		return out.Encode(m)
	})
	if err == nil {
		d.marker = m
	}
	return err
}

// replace writes a file atomically, so that a crash leaves either the old or the new version. Only one goroutine
// at a time may write a given file.
func (d *directory) replace(name string, write func(io.Writer) error) error {
	f, err := os.OpenFile(filepath.Join(d.path, name+".new"), os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600) // #nosec G304 -- as above
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(f.Name()) }()
	if err := errors.Join(write(f), f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), filepath.Join(d.path, name)); err != nil {
		return err
	}
	dir, err := os.Open(d.path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// close unlocks the directory.
func (d *directory) close() error { return unlock(d.lock) }

// lockDirectory takes a lock that the operating system releases when the process exits.
func lockDirectory(path string) (*os.File, error) {
	name := filepath.Join(path, lockFile)
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600) // #nosec G304 -- as above
	if err != nil {
		return nil, storeerr.New(path, err, "check that this user can write there")
	}
	held, err := tryLock(f)
	if err == nil && !held {
		err = f.Truncate(0)
		if err == nil {
			_, err = f.WriteAt([]byte(strconv.Itoa(os.Getpid())+"\n"), 0)
		}
		if err == nil {
			return f, nil
		}
	}
	defer func() { _ = f.Close() }()
	if !held {
		return nil, storeerr.New(path, fmt.Errorf("locking %s: %w", lockFile, err), "use a directory on a local file system")
	}
	return nil, storeerr.New(path, fmt.Errorf("%w (pid %s)", ErrLocked, holderPID(f)), "stop that process, or use another directory")
}

func holderPID(f *os.File) string {
	data := make([]byte, 20)
	n, _ := f.ReadAt(data, 0)
	if pid, err := strconv.Atoi(strings.TrimSpace(string(data[:n]))); err == nil {
		return strconv.Itoa(pid)
	}
	return "unknown"
}
