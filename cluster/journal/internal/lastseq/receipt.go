package lastseq

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
)

// Paths in the data directory.
const (
	streamsDir = datadir.LogDir + "/" + blockfile.StreamsDir
	groupsDir  = datadir.LogDir + "/" + blockfile.GroupsDir
	// receiptFile is in the stream's directory, so that the server deletes it together with the replica.
	receiptFile = "wedsync-receipt.json"
)

// receipt states that a replica had all messages of a snapshot on disk.
type receipt struct {
	Snapshot string `json:"snapshot"` // the snapshot's path in groupsDir
	LastSeq  uint64 `json:"lastSeq"`  // the snapshot's last sequence
	Block    int    `json:"block"`    // the newest block that was synced
}

func (r receipt) write(d *datadir.Dir, stream string) error {
	return d.Replace(filepath.Join(streamsDir, stream, receiptFile), func(w io.Writer) error {
		return json.NewEncoder(w).Encode(r)
	})
}

func readReceipt(path string) (r receipt, err error) {
	data, err := os.ReadFile(path) // #nosec G304 -- in the log's own directory
	if err == nil {
		err = json.Unmarshal(data, &r)
	}
	return r, err
}
