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

	"github.com/nats-io/nats-server/v2/server"
)

// Paths in the server's store directory.
const (
	StreamsDir = server.JetStreamStoreDir + "/" + server.DEFAULT_GLOBAL_ACCOUNT + "/streams"
	GroupsDir  = server.JetStreamStoreDir + "/" + server.DEFAULT_SYSTEM_ACCOUNT + "/_js_"
	// Snapshots matches the Raft snapshots of streams in GroupsDir. Each path begins with the name of the group.
	Snapshots = streamGroup + "*/" + GroupSnapshots
	// GroupSnapshots matches the snapshots in the directory of a Raft group.
	GroupSnapshots = "snapshots/snap.*[0-9]"

	streamGroup = "S-" // begins the name of a stream's Raft group
)

// SnapshotSeq returns the last sequence of a stream's snapshot. See encodeSnapshot in raft.go of nats-server.
func SnapshotSeq(data []byte) (uint64, error) {
	const header = 8 + 8 + 4 // the term, the index and the length of the peer list
	if len(data) < header+ChecksumBytes {
		return 0, errShortSnapshot
	}
	peers := uint64(binary.LittleEndian.Uint32(data[header-4:]))
	body := data[header : len(data)-ChecksumBytes]
	if peers > uint64(len(body)) {
		return 0, errShortSnapshot
	}
	state, err := server.DecodeStreamState(body[peers:])
	if err != nil {
		return 0, err
	}
	return state.LastSeq, nil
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
	data, err := os.ReadFile(filepath.Join(dir, server.JetStreamMetaFile)) // #nosec G304 -- in the log's own directory
	if err != nil || !strings.HasPrefix(filepath.Base(dir), streamGroup) || json.Unmarshal(data, &meta) != nil {
		return ""
	}
	return meta.Metadata.Stream
}
