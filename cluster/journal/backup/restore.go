package backup

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"time"
	"uuid"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/assets"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Source is a backup to restore; see journal.Restore.
type Source struct {
	Open      func(file string) (io.ReadCloser, error)
	Told      func(Progress)
	UsedSince bool
}

// Manifest returns the backup's manifest.
func (from Source) Manifest() (Manifest, error) {
	data, err := from.read(ManifestFile)
	if err != nil {
		return Manifest{}, fmt.Errorf("%w: the backup is missing or incomplete: %w", logerr.ErrForeign, err)
	}
	return ParseManifest(data)
}

// Check verifies the manifest and the checksum of every file.
func (from Source) Check() (Manifest, error) {
	m, err := from.Manifest()
	if err != nil {
		return m, err
	}
	for _, s := range m.AllStreams() {
		if err := from.checkFile(s); err != nil {
			return m, err
		}
	}
	return m, nil
}

func (from Source) read(file string) ([]byte, error) {
	r, err := from.Open(file)
	if err != nil {
		return nil, err
	}
	defer func() { _ = r.Close() }()
	return io.ReadAll(r)
}

func (from Source) checkFile(s BackedUpStream) error {
	r, err := from.Open(s.File())
	if err != nil {
		return fmt.Errorf("%w: a file is missing from the backup: %w", logerr.ErrForeign, err)
	}
	defer func() { _ = r.Close() }()
	sum := sha256.New()
	n, err := io.Copy(sum, r)
	if err != nil {
		return err
	}
	if got := hex.EncodeToString(sum.Sum(nil)); n != s.Bytes || got != s.SHA256 {
		return fmt.Errorf("%s: %w: it has %d bytes and the checksum %s, but the manifest lists %d and %s; use another backup", s.File(), logerr.ErrForeign, n, got, s.Bytes, s.SHA256)
	}
	return nil
}

// clear checks that no log exists, marks the store as being restored, and deletes the leftovers of an earlier
// attempt.
func (cp *Copier) clear(ctx context.Context) error {
	for _, name := range layout.AllStreams() {
		s, err := cp.Conns.JS.Stream(ctx, name)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			continue
		}
		if err != nil {
			return logerr.WithRemedy(cp.Catalog.Path, err)
		}
		if !cp.Catalog.Marker.Restoring && s.CachedInfo().State.LastSeq > 0 && name != layout.StreamOf(layout.BucketShards) {
			return logerr.Store(cp.Catalog.Path, fmt.Errorf("%w: its stream %s has been written to", logerr.ErrNotEmpty, name), "restore into an empty data folder")
		}
	}
	if err := cp.Catalog.BeginRestore(ctx); err != nil {
		return err
	}
	for _, name := range layout.AllStreams() {
		if err := cp.Conns.JS.DeleteStream(ctx, name); err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
			return logerr.WithRemedy(cp.Catalog.Path, fmt.Errorf("stream %s: %w", name, err))
		}
	}
	return nil
}

// Refill writes the backup into the log.
func (cp *Copier) Refill(ctx context.Context, m Manifest, from Source) error {
	if err := cp.clear(ctx); err != nil {
		return err
	}
	for _, s := range m.AllStreams() {
		c := s.Config
		c.Replicas, c.MaxBytes, c.Placement = cp.Catalog.Plan.Replicas, max(cp.Catalog.Plan.Sizes[s.Name], int64(s.State.Bytes)), nil
		c.Retention = server.LimitsPolicy // an earlier release used other policies
		if s.Name == layout.Events {
			c.MaxAge = 0 // the age limit of an earlier release would remove unrouted events
		}
		var leap uint64
		if s.Name == layout.Events && (from.UsedSince || m.Online) {
			c.Metadata, leap = map[string]string{assets.EpochKey: uuid.New().String()}, epochGap
		}
		shards := 0
		if m.Shards != cp.Catalog.Marker.Shards && (s.Name == layout.Events || s.Name == layout.Work) {
			shards, c.MaxBytes = cp.Catalog.Marker.Shards, max(c.MaxBytes, int64(s.State.Bytes+shardDigits*s.State.Msgs))
		}
		if err := cp.restoreStream(ctx, s, c, from, leap, shards); err != nil {
			return logerr.WithRemedy(cp.Catalog.Path, fmt.Errorf("restoring %s: %w", s.Name, err))
		}
	}
	if err := cp.Catalog.Ensure(ctx); err != nil {
		return err
	}
	for name, data := range m.Shared {
		if b := cp.Catalog.Buckets.Get(layout.BucketMarker); b != nil {
			if _, err := b.Put(ctx, name, data); err != nil {
				return err
			}
		}
	}
	return nil
}

// restoreStream creates a stream from a snapshot (NATS documentation, "JetStream wire API reference",
// STREAM.RESTORE). The server acknowledges each chunk. Its response to the final, empty chunk gives the outcome.
// For leap and shards, see RewriteSnapshot.
func (cp *Copier) restoreStream(ctx context.Context, s BackedUpStream, c server.StreamConfig, from Source, leap uint64, shards int) error {
	file, err := from.Open(s.File())
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	t := NewTally(s.File(), from.Told)
	in := io.TeeReader(file, t)
	if leap > 0 || shards > 0 {
		r, w := io.Pipe()
		defer func() { _ = r.Close() }()
		go func(snapshot io.Reader) { w.CloseWithError(RewriteSnapshot(w, snapshot, leap, shards)) }(in)
		in = r
	}
	var begun server.JSApiStreamRestoreResponse
	if err := jsclient.Call(ctx, cp.Conns.Read, fmt.Sprintf(server.JSApiStreamRestoreT, s.Name), server.JSApiStreamRestoreRequest{Config: c, State: s.State}, &begun); err != nil {
		return err
	}
	chunk := make([]byte, snapshotChunk)
	for {
		n, err := io.ReadFull(in, chunk)
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			return err
		}
		got, err := cp.sendChunk(ctx, begun.DeliverSubject, chunk[:n])
		switch {
		case err != nil:
			return err
		case n == 0 && got.StreamInfo == nil:
			return fmt.Errorf("%w: the server did not report the outcome of the restore", stream.ErrUnavailable)
		case n == 0:
			t.Done()
			return nil
		}
	}
}

// sendChunk sends one chunk and returns the response, which is empty except for the final chunk.
func (cp *Copier) sendChunk(ctx context.Context, subject string, chunk []byte) (got server.JSApiStreamCreateResponse, err error) {
	var m *nats.Msg
	err = stream.Bounded(ctx, restoreStall, func(ctx context.Context) error {
		for {
			// The server's subscription may propagate later than the response that named the subject.
			m, err = cp.Conns.Read.RequestWithContext(ctx, subject, chunk)
			if !errors.Is(err, nats.ErrNoResponders) || ctx.Err() != nil {
				return err
			}
			backoff.Sleep(ctx, 10*time.Millisecond)
		}
	})
	if err == nil && len(m.Data) > 0 {
		err = jsclient.DecodeResponse(m.Data, &got)
	}
	return got, err
}

// restoreStall limits the wait for one chunk. It allows time to store and activate the stream after the last
// one.
const restoreStall = 30 * time.Second
