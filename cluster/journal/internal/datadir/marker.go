package datadir

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/internal/storeerr"
)

// format is the version of the store's layout that this release writes and reads.
const format = 1

// The modes of a store. A store cannot be opened in a different mode, because JetStream would lose its data.
const (
	Standalone = "standalone"
	Cluster    = "cluster"
	External   = "external"
)

// Marker identifies a store and records its fixed settings.
type Marker struct {
	Format  int       `json:"format"`
	Mode    string    `json:"mode"`
	Shards  int       `json:"shards"`
	Created time.Time `json:"created"`
	Assets  int       `json:"assets,omitempty"` // version of the streams of a cluster's log; 0 until all assets exist
	Epoch   string    `json:"epoch,omitempty"`  // only for event logs created before the epoch moved to the stream metadata
	// Restoring is true while a restore is in progress, and after an interrupted one.
	Restoring bool `json:"restoring,omitempty"`
}

// NewMarker returns the marker of a new store.
func NewMarker(mode string, shards int) Marker {
	return Marker{Format: format, Mode: mode, Shards: shards, Created: time.Now().UTC().Truncate(time.Second)}
}

// ParseMarker decodes the marker of the store at path.
func ParseMarker(path string, data []byte) (Marker, error) {
	var m Marker
	if err := json.Unmarshal(data, &m); err != nil || m.Format < 1 {
		return m, storeerr.New(path, fmt.Errorf("%w: its marker %q is not readable", storeerr.ErrForeign, MarkerFile), "restore it from a backup, or use an empty directory")
	}
	return m, nil
}

// Check returns an error if the store cannot be opened with the wanted settings.
func (m Marker) Check(path string, wanted Marker) error {
	switch {
	case m.Format > format:
		return storeerr.New(path, fmt.Errorf("%w (format %d; this release reads up to %d)", storeerr.ErrNewer, m.Format, format), "start the newer release, or use an empty store")
	case m.Mode != wanted.Mode:
		return storeerr.New(path, fmt.Errorf("%w: it is a %q store but was opened as %q", storeerr.ErrForeign, m.Mode, wanted.Mode), "start in the mode that the store was created in, or use an empty store")
	case m.Shards != wanted.Shards:
		return &storeerr.ShardCountError{Path: path, Stored: m.Shards, Wanted: wanted.Shards}
	case m.Restoring && !wanted.Restoring:
		return storeerr.New(path, storeerr.ErrRestoring, "wait for the restore to finish, or run it again if it was interrupted")
	}
	return nil
}
