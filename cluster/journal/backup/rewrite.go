package backup

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats-server/v2/server/archive"

	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
)

// epochGap is the number of sequences to skip when a backup replaces a log that was written to afterward.
// Restored deliveries may refer to events that the backup lacks, and a new event must not reuse one of those
// sequences.
const epochGap = 1 << 20

// stateEntry is the first entry of a snapshot, as nats-server 2.15 writes it (stream_backup.go there).
const stateEntry = "state.json"

// RewriteSnapshot copies a snapshot, with a gap before its next sequence. Unless shards is 0, it also changes the subjects
// for that number of shards.
func RewriteSnapshot(to io.Writer, snapshot io.Reader, gap uint64, shards int) error {
	return copySnapshot(to, snapshot, func(_ *archive.Writer, head *archive.Header, payload io.Reader) (io.Reader, error) {
		switch {
		case head.Sequence > 0 && shards > 0:
			head.Name = ReshardSubject(head.Name, shards)
		case head.Sequence == 0 && head.Name == stateEntry && gap > 0:
			state, err := stateWithGap(payload, gap)
			if err != nil {
				return nil, fmt.Errorf("%w: the snapshot's state: %s", logerr.ErrForeign, err.Error())
			}
			head.PayloadSize = int64(len(state))
			return bytes.NewReader(state), nil
		}
		return payload, nil
	})
}

// entryEditor returns the payload to copy for an entry. It may change the header, and write further entries first.
type entryEditor func(out *archive.Writer, head *archive.Header, payload io.Reader) (io.Reader, error)

// copySnapshot copies a snapshot's entries. Each message is an entry whose name is its subject, and an entry without a name ends the
// snapshot.
func copySnapshot(to io.Writer, snapshot io.Reader, edit entryEditor) (err error) {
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
			return fmt.Errorf("%w: cannot read the snapshot; was it made by an older NATS server? %s", logerr.ErrForeign, err.Error()) // io.EOF would look like its end
		}
		payload, err := edit(out, head, in)
		if err != nil {
			return err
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

// A restore can multiply the number of shards. A shard is a hash modulo that number, so each new shard then gets a part
// of one old shard. The restore changes the shard in each subject and divides each routing offset. Every message keeps its
// sequence, so order and all stored positions stay valid.

// shardDigits is the most that a subject grows when its shard changes.
const shardDigits = 2

// CheckNewShardCount returns an error unless a backup with the stored number of shards can be restored with the wanted one.
func CheckNewShardCount(stored, wanted int) error {
	if wanted%stored == 0 {
		return nil
	}
	return fmt.Errorf("%w; a restore can also raise the count to a multiple of %d", &logerr.ShardCountError{Path: "of the backup", Stored: stored, Wanted: wanted}, stored)
}

// ReshardSubject returns the subject that a message has in a log with the given number of shards.
func ReshardSubject(subject string, shards int) string {
	if evsubject.Shard(subject) < 0 {
		return subject
	}
	var id string
	tokens := strings.Split(subject, ".")
	switch kind := tokens[0]; {
	case kind == "ev":
		id = evsubject.Channel(subject)
	case kind == "dl", kind == "park":
		id = layout.IntegrationOf(subject)
	case kind == "wait" && len(tokens) == scheduled.Tokens:
		id = tokens[3]
	default:
		return subject
	}
	tokens[1] = strconv.Itoa(layout.Shards(shards).Of(id))
	return strings.Join(tokens, ".")
}
