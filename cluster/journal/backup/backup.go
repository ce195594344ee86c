// Package backup copies a log to files and back, and salvages the files of a damaged single node.
package backup

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/internal/assets"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Copier makes backups of a log, and restores them. It has no state.
type Copier struct {
	Conns    *natsconn.Conns
	Catalog  *assets.Catalog
	Node     string
	LeaseTTL time.Duration
	// ReadVerified calls read, and then verifies the files of the stream that it has copied.
	ReadVerified func(ctx context.Context, stream string, read func() error) error
}

// Snapshot transfer settings. The server sends more once earlier chunks are acknowledged, and aborts after five
// seconds without an acknowledgement.
const (
	snapshotChunk  = 256 << 10
	snapshotWindow = 8 << 20
	snapshotStall  = 15 * time.Second
)

// Progress reports the progress of a backup or restore.
type Progress struct {
	File  string
	Bytes int64 // bytes of the file processed so far
	Done  bool  // the file is complete
}

// Backup writes the log to files, with the manifest last.
func (cp *Copier) Backup(ctx context.Context, online bool, create func(file string) (io.Writer, error), report func(Progress)) error {
	m := Manifest{
		Made: time.Now().UTC().Truncate(time.Second), Node: cp.Node, Mode: cp.Catalog.Plan.Mode, Epoch: cp.Catalog.Epoch(),
		Shards: cp.Catalog.Marker.Shards, Online: online, Shared: map[string][]byte{},
	}
	for _, name := range layout.BackedUp() {
		list := &m.Streams
		if slices.Contains(layout.WeddingStreams(), name) {
			if cp.Catalog.Streams[name] == nil { // the stopped store of an earlier release
				continue
			}
			list = &m.Weddings
		}
		s, err := cp.backUp(ctx, name, online, create, report)
		if err != nil {
			return cp.Conns.Fail("backing up "+name, err)
		}
		*list = append(*list, s)
	}
	if err := cp.readSharedInto(ctx, m.Shared); err != nil {
		return err
	}
	var err error
	if m.Format, err = cp.Catalog.StoredFormat(ctx); err != nil { // last, because the log may have switched during the backup
		return err
	}
	data, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return err
	}
	w, err := create(ManifestFile)
	if err == nil {
		_, err = w.Write(append(data, '\n'))
	}
	return err
}

// backUp copies one stream.
func (cp *Copier) backUp(
	ctx context.Context, name string, online bool, create func(string) (io.Writer, error), report func(Progress),
) (BackedUpStream, error) {
	w, err := create(snapshotFile(name))
	if err != nil {
		return BackedUpStream{}, err
	}
	t := NewTally(snapshotFile(name), report)
	sum := sha256.New()
	snapshot := cp.snapshot
	if online && replacesMessages(name) {
		snapshot = cp.snapshotToEnd
	}
	var s BackedUpStream
	err = cp.ReadVerified(ctx, name, func() (err error) {
		s, err = snapshot(ctx, name, io.MultiWriter(w, sum, t))
		return err
	})
	if err != nil {
		return s, err
	}
	t.Done()
	s.Bytes, s.SHA256 = t.bytes, hex.EncodeToString(sum.Sum(nil))
	return s, nil
}

// Tally is an io.Writer that counts the bytes of one file and reports the progress.
type Tally struct {
	file   string
	bytes  int64
	report func(Progress)
}

// NewTally returns a Tally for a file. report receives the progress reports and may be nil.
func NewTally(file string, report func(Progress)) *Tally { return &Tally{file: file, report: report} }

// Write counts the bytes of p. It never fails.
func (t *Tally) Write(p []byte) (int, error) {
	t.bytes += int64(len(p))
	if t.report != nil {
		t.report(Progress{File: t.file, Bytes: t.bytes})
	}
	return len(p), nil
}

// Done reports that the file is complete.
func (t *Tally) Done() {
	if t.report != nil {
		t.report(Progress{File: t.file, Bytes: t.bytes, Done: true})
	}
}

// snapshot writes JetStream's snapshot of a stream (NATS documentation, "JetStream wire API reference",
// STREAM.SNAPSHOT). Each chunk must be acknowledged. The last chunk is empty, and its status gives the outcome.
func (cp *Copier) snapshot(ctx context.Context, name string, to io.Writer) (BackedUpStream, error) {
	out := BackedUpStream{Name: name}
	chunks, err := cp.Conns.Read.SubscribeSync(nats.NewInbox())
	if err != nil {
		return out, err
	}
	defer func() { _ = chunks.Unsubscribe() }()
	var begun server.JSApiStreamSnapshotResponse
	err = jsclient.Call(ctx, cp.Conns.Read, fmt.Sprintf(server.JSApiStreamSnapshotT, name), server.JSApiStreamSnapshotRequest{
		DeliverSubject: chunks.Subject, ChunkSize: snapshotChunk, WindowSize: snapshotWindow,
	}, &begun)
	if err != nil {
		return out, err
	}
	if begun.Config == nil || begun.State == nil {
		return out, fmt.Errorf("the snapshot response has no stream configuration or state: %w", logerr.ErrForeign)
	}
	out.Config, out.State = *begun.Config, *begun.State
	for {
		var m *nats.Msg
		err := stream.Bounded(ctx, snapshotStall, func(ctx context.Context) (err error) {
			m, err = chunks.NextMsgWithContext(ctx)
			return err
		})
		if err != nil {
			return out, err
		}
		if len(m.Data) == 0 {
			if status := m.Header.Get("Status"); status != "" && status != "204" {
				return out, fmt.Errorf("%w: the server aborted the snapshot: %s %s", stream.ErrUnavailable, status, m.Header.Get("Description"))
			}
			return out, nil
		}
		if _, err := to.Write(m.Data); err != nil {
			return out, err
		}
		if m.Reply != "" {
			if err := m.Respond(nil); err != nil {
				return out, err
			}
		}
	}
}

// readSharedInto adds all entries of the marker bucket to shared, except the marker itself.
func (cp *Copier) readSharedInto(ctx context.Context, shared map[string][]byte) error {
	b := cp.Catalog.Buckets.Get(layout.BucketMarker)
	if b == nil {
		return nil
	}
	keys, err := buckets.Keys(ctx, b)
	if err != nil {
		return err
	}
	for key := range keys {
		if key == assets.MarkerKey || key == assets.SetupKey {
			continue
		}
		v, err := b.Get(ctx, key)
		if err != nil {
			return err
		}
		shared[key] = v.Data
	}
	return ctx.Err() // cancellation ends the listing without an error
}

// BackupUnused is like Backup, for a shared log that no node is using, so that the backup is exact.
func (cp *Copier) BackupUnused(ctx context.Context, create func(file string) (io.Writer, error), told func(Progress)) error {
	began := time.Now()
	before, err := cp.lastWrites(ctx)
	if err != nil {
		return err
	}
	return cp.Backup(ctx, false, func(file string) (io.Writer, error) {
		if file != ManifestFile {
			return create(file)
		}
		backoff.Sleep(ctx, cp.LeaseTTL-time.Since(began)) // long enough for a renewal
		after, err := cp.lastWrites(ctx)
		if err != nil {
			return nil, err
		}
		if after != before {
			return nil, logerr.Store(cp.Catalog.Path, errors.New("a node is still using the log"), "stop all nodes, including workers and edge nodes, and run the backup again")
		}
		return create(file)
	}, told)
}

// lastWrites returns the last sequences of the events and of the leases.
func (cp *Copier) lastWrites(ctx context.Context) (last [2]uint64, err error) {
	if last[0], err = cp.Conns.Jet.LastSequence(ctx, layout.Events); err == nil {
		last[1], err = cp.Conns.Jet.LastSequence(ctx, layout.StreamOf(layout.BucketShards))
	}
	return last, cp.Conns.Fail("checking that the log is not in use", err)
}
