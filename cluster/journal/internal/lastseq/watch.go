package lastseq

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
)

// pollEvery is how often Watch looks for new snapshots. A replica cannot be repaired if it takes a snapshot, deletes
// the block with that snapshot's last message and loses power, all before the next look.
const pollEvery = 100 * time.Millisecond

// Watch writes a receipt whenever a replica on srv has reached a new snapshot. It returns when ctx is done.
func Watch(ctx context.Context, d *datadir.Dir, srv *server.Server, log zerolog.Logger) {
	w := watcher{dir: d, server: srv, replicas: map[string]*replica{}}
	for open, failing := true, false; open; open = backoff.Sleep(ctx, pollEvery) {
		err := w.poll()
		if err != nil && !failing {
			log.Warn().Err(err).Msg("cannot write a replica's receipt; after a power cut, the replica may need another node to recover")
		}
		failing = err != nil
	}
}

type watcher struct {
	dir      *datadir.Dir
	server   *server.Server
	replicas map[string]*replica // by Raft group
}

type replica struct {
	snapshot string              // the snapshot in the last receipt
	synced   map[int]fs.FileInfo // the blocks at the last sync, by index
}

func (w *watcher) poll() error {
	snapshots, err := fs.Glob(os.DirFS(filepath.Join(w.dir.Path, groupsDir)), blockfile.Snapshots)
	var streams map[string]server.StreamDetail
	for _, snapshot := range snapshots {
		group, _, _ := strings.Cut(snapshot, "/")
		if w.replicas[group] == nil {
			w.replicas[group] = &replica{}
		}
		if w.replicas[group].snapshot == snapshot {
			continue
		}
		if streams == nil {
			streams = w.streams()
		}
		if s, ok := streams[group]; ok { // the server may delete any file at any time
			err = errors.Join(err, datadir.IgnoreMissing(w.confirm(w.replicas[group], s, snapshot)))
		}
	}
	return err
}

// streams returns this node's replicas by Raft group.
func (w *watcher) streams() map[string]server.StreamDetail {
	streams := map[string]server.StreamDetail{}
	info, err := w.server.Jsz(&server.JSzOptions{Streams: true, RaftGroups: true})
	if err != nil { // only with LeaderOnly
		return streams
	}
	for _, account := range info.AccountDetails {
		for _, s := range account.Streams {
			streams[s.RaftGroup] = s
		}
	}
	return streams
}

// confirm writes the receipt for a snapshot, unless the replica is still catching up.
func (w *watcher) confirm(r *replica, s server.StreamDetail, snapshot string) error {
	data, err := os.ReadFile(filepath.Join(w.dir.Path, groupsDir, snapshot)) // #nosec G304 -- in the log's own directory
	if err != nil {
		return err
	}
	seq, err := natsserver.SnapshotSeq(data)
	if err != nil || s.State.LastSeq < seq {
		return err
	}
	newest, err := r.sync(filepath.Join(w.dir.Path, streamsDir, s.Name, blockfile.Dir))
	if err == nil {
		err = receipt{Snapshot: snapshot, LastSeq: seq, Block: newest}.write(w.dir, s.Name)
	}
	if err == nil {
		r.snapshot = snapshot
	}
	return err
}

// sync syncs the blocks that have changed, and returns the newest index. After a catch-up, the server may not have
// synced them yet.
func (r *replica) sync(dir string) (newest int, err error) {
	blocks, err := blockfile.List(dir)
	if err != nil {
		return 0, err
	}
	synced := make(map[int]fs.FileInfo, len(blocks))
	for _, index := range blocks {
		path := filepath.Join(dir, blockfile.Name(index))
		info, err := os.Stat(path)
		if err == nil && !unchanged(r.synced[index], info) {
			err = datadir.Sync(path, (*os.File).Sync)
		}
		if datadir.IgnoreMissing(err) != nil {
			return 0, err
		}
		synced[index], newest = info, index
	}
	r.synced = synced
	return newest, nil
}

func unchanged(old, now fs.FileInfo) bool {
	return old != nil && old.Size() == now.Size() && old.ModTime().Equal(now.ModTime())
}
