package natsserver

import (
	"github.com/nats-io/nats-server/v2/server"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
)

// SnapshotSeq returns the last sequence in the file of a stream's Raft snapshot.
func SnapshotSeq(data []byte) (uint64, error) {
	encoded, err := blockfile.SnapshotState(data)
	if err != nil {
		return 0, err
	}
	state, err := server.DecodeStreamState(encoded)
	if err != nil {
		return 0, err
	}
	return state.LastSeq, nil
}
