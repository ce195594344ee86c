package damage

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
)

const (
	// startWorkers is the number of blocks that are verified concurrently while the node has nothing else to do.
	startWorkers = 4
	// unsyncedFor is how much older than the log's newest message an unsynced message of a single node can be. It is
	// twenty of that node's sync intervals.
	unsyncedFor = 2 * time.Second
	// settledAfter is how long after its last change any file has been synced. A core node's interval is two minutes.
	settledAfter = 5 * time.Minute
)

func rootOf(d *datadir.Dir) string { return filepath.Join(d.Path, datadir.LogDir) }

// Verify returns the damaged files of a server that is not running, sorted by path. If there are none, it makes sure that
// the server will discard the torn writes. Otherwise it changes nothing.
func Verify(ctx context.Context, d *datadir.Dir) ([]Finding, error) {
	root := rootOf(d)
	if _, err := os.Stat(root); err != nil {
		return nil, datadir.IgnoreMissing(err)
	}
	sealed, err := readInventory(d)
	if err != nil {
		return nil, err
	}
	blocks, earlier, err := scanAll(ctx, root)
	if err != nil {
		return nil, err
	}
	synced, snapshots, err := verifySnapshots(root)
	if err != nil {
		return nil, err
	}
	missing, err := sealed.missing(root, blocks)
	if err != nil {
		return nil, err
	}
	found := slices.Concat(earlier, missing, snapshots)
	stop := lastStop{sealed: sealed, synced: synced, at: lastWrite(blocks)}
	for _, b := range blocks {
		if f, damaged := b.finding(func(f flaw) bool { return stop.mayHaveTorn(b, f) }); damaged {
			found = append(found, f)
		}
	}
	if len(found) == 0 {
		return nil, exposeTornWrites(root, blocks)
	}
	slices.SortStableFunc(found, func(a, b Finding) int { return strings.Compare(a.File, b.File) })
	return slices.CompactFunc(found, func(a, b Finding) bool { return a.File == b.File }), nil
}

// listStores returns the directories of the streams and Raft groups, except those whose blocks the server is going to delete.
func listStores(root string) (stores []string, _ error) {
	for _, parent := range []string{blockfile.StreamsDir, blockfile.GroupsDir} {
		entries, err := os.ReadDir(filepath.Join(root, parent))
		if datadir.IgnoreMissing(err) != nil {
			return nil, err
		}
		for _, e := range entries {
			if store := filepath.Join(parent, e.Name()); !e.Type().IsRegular() && !blockfile.Discarded(filepath.Join(root, store)) {
				stores = append(stores, store)
			}
		}
	}
	return stores, nil
}

// scanAll scans every block. It also returns the damage that was found while the server was running.
func scanAll(ctx context.Context, root string) (all []*block, earlier []Finding, _ error) {
	stores, err := listStores(root)
	if err != nil {
		return nil, nil, err
	}
	for _, store := range stores {
		blocks, scanErr := scanStore(ctx, root, store, startWorkers)
		found, listErr := listEvidence(root, store)
		if err := errors.Join(scanErr, listErr); err != nil {
			return nil, nil, err
		}
		all = append(all, blocks...)
		earlier = append(earlier, found...)
	}
	return all, earlier, nil
}

// verifySnapshots verifies the Raft snapshots. synced has an entry for the directory of each replicated stream: the last
// sequence of its snapshot. The server syncs a replica before it takes a snapshot, and replays later messages from the Raft log.
func verifySnapshots(root string) (synced map[string]uint64, found []Finding, _ error) {
	synced = map[string]uint64{}
	groups, _ := fs.Glob(os.DirFS(root), blockfile.GroupsDir+"/*") // the patterns are valid
	var r reader
	for _, group := range groups {
		var last uint64
		files, _ := fs.Glob(os.DirFS(root), group+"/"+blockfile.GroupSnapshots)
		for _, file := range files {
			if err := r.read(filepath.Join(root, file)); err != nil {
				return nil, nil, err
			}
			if !blockfile.SnapshotIntact(filepath.Base(group), r.data) {
				found = append(found, Finding{File: file, Problem: "has the wrong checksum"})
			} else if seq, err := natsserver.SnapshotSeq(r.data); err == nil {
				last = max(last, seq)
			}
		}
		if name := blockfile.StreamOfGroup(filepath.Join(root, group)); name != "" {
			store := filepath.Join(blockfile.StreamsDir, name)
			synced[store] = max(synced[store], last)
		}
	}
	return synced, found, nil
}

// lastWrite returns the time of the newest message. It ignores those from a clock that was ahead.
func lastWrite(blocks []*block) (last time.Time) {
	for _, b := range blocks {
		if at := b.last.Time; at.After(last) && at.Before(time.Now()) {
			last = at
		}
	}
	return last
}

// lastStop describes how the server's last run ended.
type lastStop struct {
	sealed inventory         // nil after a crash
	synced map[string]uint64 // see verifySnapshots
	at     time.Time
}

// mayHaveTorn reports whether a power cut can explain a flaw.
func (s lastStop) mayHaveTorn(b *block, f flaw) bool {
	if size, ok := s.sealed[b.file()]; ok {
		return int64(f.Start) >= size
	}
	if f.Shape == blockfile.Altered {
		return false
	}
	if f.next.Seq == 0 {
		return s.at.Sub(b.modified) < settledAfter
	}
	if seq, replicated := s.synced[b.store]; replicated {
		return f.previous.Seq >= seq
	}
	return s.at.Sub(f.next.Time) < unsyncedFor
}

// exposeTornWrites removes the index of each store that has a torn write before its end. The server trusts an index that
// matches the last record, and would then leave the torn write for a later check to mistake for damage.
func exposeTornWrites(root string, blocks []*block) error {
	for _, b := range blocks {
		if len(b.flaws) == 0 || b.newest && b.flaws[0].next.Seq == 0 {
			continue
		}
		if err := datadir.IgnoreMissing(os.Remove(filepath.Join(root, b.store, blockfile.Dir, blockfile.IndexFile))); err != nil {
			return err
		}
	}
	return nil
}
