package blockfile

import (
	"encoding/binary"
	"errors"

	"github.com/nats-io/nats-server/v2/server"
)

// Paths in the server's store directory.
const (
	StreamsDir = server.JetStreamStoreDir + "/" + server.DEFAULT_GLOBAL_ACCOUNT + "/streams"
	GroupsDir  = server.JetStreamStoreDir + "/" + server.DEFAULT_SYSTEM_ACCOUNT + "/_js_"
	// Snapshots matches the Raft snapshots of streams in GroupsDir. Each path begins with the name of the group.
	Snapshots = "S-*/snapshots/snap.*[0-9]"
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
