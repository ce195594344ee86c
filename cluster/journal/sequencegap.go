package journal

import (
	"bufio"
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

// piped returns a reader of what write writes. The caller must close it.
func piped(write func(to io.Writer) error) io.ReadCloser {
	r, w := io.Pipe()
	go func() { w.CloseWithError(write(w)) }()
	return r
}

// writeWithGap copies a snapshot, with a gap before its next sequence.
func writeWithGap(to io.Writer, snapshot io.Reader, by uint64) (err error) {
	in := bufio.NewReaderSize(s2.NewReader(snapshot), snapshotChunk) // archive.NewReader reuses this buffer, so the rest can be copied from it
	entries := archive.NewReader(in)
	head, err := entries.Next()
	if err != nil || head.Name != stateEntry {
		return fmt.Errorf("%w: the snapshot does not begin with its state; was it made by an older NATS server? %w", ErrForeign, err)
	}
	var state server.StreamState
	data, err := io.ReadAll(entries)
	if err == nil {
		err = json.Unmarshal(data, &state)
	}
	if err != nil {
		return fmt.Errorf("%w: the snapshot's state: %w", ErrForeign, err)
	}
	if state.FirstSeq = max(state.FirstSeq, 1); state.FirstSeq > state.LastSeq {
		state.FirstSeq += by // an empty stream's first sequence is one past its last
	}
	state.LastSeq += by
	data, err = json.Marshal(state)
	if err != nil {
		return err
	}
	out := s2.NewWriter(to)
	defer func() { err = errors.Join(err, out.Close()) }()
	head.PayloadSize = int64(len(data))
	entry := archive.NewWriter(out)
	if err := entry.WriteHeader(head); err != nil {
		return err
	}
	if _, err := entry.Write(data); err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return err
}
