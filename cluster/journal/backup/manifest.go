package backup

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
)

// ManifestFile is the file that a backup writes last. A folder without it does not contain a complete backup.
const ManifestFile = "manifest.json"

// Manifest describes the contents of a backup.
type Manifest struct {
	Format  int              `json:"format"` // of the log
	Made    time.Time        `json:"made"`
	Node    string           `json:"node"`
	Mode    string           `json:"mode"`
	Epoch   string           `json:"epoch"`
	Shards  int              `json:"shards"`
	Online  bool             `json:"online"` // the log stayed in use during and after the backup
	Streams []BackedUpStream `json:"streams"`
	// Weddings lists the streams of the WeddingStore. They are not in Streams, because earlier releases reject a
	// manifest with an unknown stream there. The backups of those releases have none.
	Weddings []BackedUpStream `json:"weddings,omitempty"`
	// Shared contains the encrypted secrets that the nodes of a cluster share, by name.
	Shared map[string][]byte `json:"shared,omitempty"`
}

// AllStreams returns every stream of the backup.
func (m Manifest) AllStreams() []BackedUpStream { return slices.Concat(m.Weddings, m.Streams) }

// LogBytes returns the size of the restored log.
func (m Manifest) LogBytes() (size int64) {
	for _, s := range m.AllStreams() {
		size += int64(s.State.Bytes)
	}
	return size
}

// BackedUpStream describes one stream in a backup. Each stream is a JetStream snapshot in its own file.
type BackedUpStream struct {
	Name   string              `json:"name"`
	Bytes  int64               `json:"bytes"` // size of the file
	SHA256 string              `json:"sha256"`
	Config server.StreamConfig `json:"config"`
	State  server.StreamState  `json:"state"`
}

// File returns the name of the stream's file in the backup folder.
func (s BackedUpStream) File() string { return snapshotFile(s.Name) }

func snapshotFile(name string) string { return name + ".snapshot" }

// ParseManifest parses a manifest. It fails with ErrForeign if data is not a valid manifest, and with ErrNewer
// if a newer release wrote it.
func ParseManifest(data []byte) (Manifest, error) {
	var m Manifest
	if err := json.Unmarshal(data, &m); err != nil || m.Format < 1 {
		// In a newer manifest, any field except the format may have changed.
		var newer struct{ Format int }
		if json.Unmarshal(data, &newer) != nil || newer.Format <= layout.Format {
			return m, fmt.Errorf("%s: %w: it is not a backup manifest", ManifestFile, logerr.ErrForeign)
		}
		m.Format = newer.Format
	}
	if m.Format > layout.Format {
		return m, fmt.Errorf("%s: %w (format %d; this release reads up to %d); restore with the newer release", ManifestFile, logerr.ErrNewer, m.Format, layout.Format)
	}
	known, all := layout.BackedUp(), m.AllStreams()
	var lacks []string
	for _, name := range known {
		optional := len(m.Weddings) == 0 && slices.Contains(layout.WeddingStreams(), name)
		if !optional && !slices.ContainsFunc(all, func(s BackedUpStream) bool { return s.Name == name }) {
			lacks = append(lacks, name)
		}
	}
	for i, s := range all {
		if !slices.Contains(known, s.Name) || s.Config.Name != s.Name || slices.ContainsFunc(all[:i], func(o BackedUpStream) bool { return o.Name == s.Name }) {
			return m, fmt.Errorf("%s: %w: the stream %.80q is unknown or listed twice", ManifestFile, logerr.ErrForeign, s.Name)
		}
	}
	switch {
	case len(lacks) > 0:
		return m, fmt.Errorf("%s: %w: the streams %q are missing", ManifestFile, logerr.ErrForeign, lacks)
	case m.Shards < 1 || m.Shards > layout.MaxShards || m.Epoch == "":
		return m, fmt.Errorf("%s: %w: the shard count %d or the epoch %.80q is invalid", ManifestFile, logerr.ErrForeign, m.Shards, m.Epoch)
	}
	return m, nil
}
