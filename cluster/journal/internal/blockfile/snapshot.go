package blockfile

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// Paths in the server's store directory.
const (
	StreamsDir = "jetstream/$G/streams"
	GroupsDir  = "jetstream/$SYS/_js_"
	// Snapshots matches the Raft snapshots of streams in GroupsDir. Each path begins with the name of the group.
	Snapshots = streamGroup + "*/" + GroupSnapshots
	// GroupSnapshots matches the snapshots in the directory of a Raft group.
	GroupSnapshots = "snapshots/snap.*[0-9]"

	streamGroup = "S-" // begins the name of a stream's Raft group
)

// SnapshotState returns the encoded state in a stream's snapshot. See encodeSnapshot in raft.go of nats-server.
func SnapshotState(data []byte) ([]byte, error) {
	const header = 8 + 8 + 4 // the term, the index and the length of the peer list
	if len(data) < header+ChecksumBytes {
		return nil, errShortSnapshot
	}
	peers := uint64(binary.LittleEndian.Uint32(data[header-4:]))
	body := data[header : len(data)-ChecksumBytes]
	if peers > uint64(len(body)) {
		return nil, errShortSnapshot
	}
	return body[peers:], nil
}

var errShortSnapshot = errors.New("the snapshot is incomplete")

// SnapshotIntact reports whether a snapshot of the named Raft group has a valid checksum.
func SnapshotIntact(group string, data []byte) bool {
	end := len(data) - ChecksumBytes
	return end > 0 && bytes.Equal(data[end:], Key(sha256.Sum256([]byte(group))).hasher().checksum(data[:end]))
}

// StreamOfGroup returns the name of the stream that the Raft group in a directory replicates, or "" if it knows of none.
func StreamOfGroup(dir string) string {
	var meta struct{ Metadata struct{ Stream string } }
	data, err := os.ReadFile(filepath.Join(dir, Definition)) // #nosec G304 -- in the log's own directory
	if err != nil || !strings.HasPrefix(filepath.Base(dir), streamGroup) || json.Unmarshal(data, &meta) != nil {
		return ""
	}
	return meta.Metadata.Stream
}
