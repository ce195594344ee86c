package journal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats-server/v2/server/archive"
)

// epochGap is the number of sequences to skip when a backup replaces a log that was written to afterward.
// Restored deliveries may refer to events that the backup lacks, and a new event must not reuse one of those
// sequences.
const epochGap = 1 << 20

// stateEntry is the first entry of a snapshot, as nats-server 2.15 writes it (stream_backup.go there).
const stateEntry = "state.json"

// rewriteSnapshot copies a snapshot, with a gap before its next sequence. Unless shards is 0, it also changes the subjects
// for that number of shards. Each message is an entry whose name is its subject, and an entry without a name ends the
// snapshot.
func rewriteSnapshot(to io.Writer, snapshot io.Reader, gap uint64, shards int) (err error) {
	compressed := s2.NewWriter(to)
	defer func() { err = errors.Join(err, compressed.Close()) }()
	in, out := archive.NewReader(s2.NewReader(snapshot)), archive.NewWriter(compressed)
	buf := make([]byte, snapshotChunk)
	for first := true; ; first = false {
		head, err := in.Next()
		if err == nil && first && head.Name != stateEntry {
			err = errors.New("it does not begin with its state")
		}
		if err != nil {
			return fmt.Errorf("%w: cannot read the snapshot; was it made by an older NATS server? %s", ErrForeign, err.Error()) // io.EOF would look like its end
		}
		var payload io.Reader = in
		if first && gap > 0 {
			state, err := stateWithGap(in, gap)
			if err != nil {
				return fmt.Errorf("%w: the snapshot's state: %s", ErrForeign, err.Error())
			}
			head.PayloadSize, payload = int64(len(state)), bytes.NewReader(state)
		}
		if head.Sequence > 0 && shards > 0 {
			head.Name = reshardSubject(head.Name, shards)
		}
		if err := out.WriteHeader(head); err != nil {
			return err
		}
		if _, err := io.CopyBuffer(out, payload, buf); err != nil {
			return err
		}
		if head.Name == "" {
			return out.Close()
		}
	}
}

func stateWithGap(entry io.Reader, gap uint64) ([]byte, error) {
	var state server.StreamState
	if err := json.NewDecoder(entry).Decode(&state); err != nil {
		return nil, err
	}
	if state.FirstSeq = max(state.FirstSeq, 1); state.FirstSeq > state.LastSeq {
		state.FirstSeq += gap // an empty stream's first sequence is one past its last
	}
	state.LastSeq += gap
	return json.Marshal(state)
}
