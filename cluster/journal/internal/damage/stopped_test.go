package damage_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/minio/highwayhash"
	"github.com/nats-io/nats-server/v2/server"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/damage"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
)

const recordBytes = 1000

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// store is a stream or a Raft log with four blocks of ten messages. The first two blocks are an hour older than the others.
type store struct {
	t    *testing.T
	dir  *datadir.Dir
	path string
}

func newStore(t *testing.T, parent string) store {
	t.Helper()
	dir, err := datadir.Open(t.TempDir())
	must(t, err)
	t.Cleanup(func() { dir.Close() })
	s := store{t, dir, filepath.Join(dir.Path, datadir.LogDir, parent, "WED")}
	now := time.Now()
	for i, at := range []time.Time{now.Add(-time.Hour), now.Add(-time.Hour), now, now} {
		var data []byte
		for n := range 10 {
			data = append(data, record(blockfile.KeyOf("WED", i+1), 10*i+n+1, at)...)
		}
		s.write(s.block(i+1), data)
	}
	return s
}

func record(key blockfile.Key, seq int, at time.Time) []byte {
	le := binary.LittleEndian
	covered := le.AppendUint64(le.AppendUint64(nil, uint64(seq)), uint64(at.UnixNano()))
	body := bytes.Repeat([]byte("x"), recordBytes-30)
	data := le.AppendUint16(append(le.AppendUint32(nil, recordBytes), covered...), 1)
	return le.AppendUint64(append(data, body...), highwayhash.Sum64(append(covered, body...), key[:]))
}

func (s store) block(index int) string {
	return filepath.Join(s.path, blockfile.Dir, blockfile.Name(index))
}

func (s store) write(path string, data []byte) {
	must(s.t, os.MkdirAll(filepath.Dir(path), 0o700))
	must(s.t, os.WriteFile(path, data, 0o600))
}

func (s store) read(index int) []byte {
	data, err := os.ReadFile(s.block(index))
	must(s.t, err)
	return data
}

func (s store) overwrite(index, at int, with []byte) {
	data := s.read(index)
	copy(data[at:], with)
	s.write(s.block(index), data)
}

func (s store) truncate(index int, size int64) { must(s.t, os.Truncate(s.block(index), size)) }

func (s store) verify() []damage.Finding {
	found, err := damage.Verify(s.t.Context(), s.dir)
	must(s.t, err)
	return found
}

func TestVerifyTellsDamageFromTornWrites(t *testing.T) {
	t.Parallel()
	page := make([]byte, 4096)
	for name, c := range map[string]struct {
		change                func(store)
		afterCrash, afterStop int // damaged files
	}{
		"nothing":                    {func(store) {}, 0, 0},
		"an incomplete last record":  {func(s store) { s.truncate(4, 9500) }, 0, 1},
		"an incomplete last header":  {func(s store) { s.truncate(4, 9003) }, 0, 1},
		"a lost last record":         {func(s store) { s.truncate(4, 9000) }, 0, 0},
		"a lost old record":          {func(s store) { s.truncate(1, 9000) }, 0, 1},
		"an empty newest block":      {func(s store) { s.truncate(4, 0) }, 0, 1},
		"appended zeros":             {func(s store) { s.truncate(4, 20000) }, 0, 0},
		"a blank last page":          {func(s store) { s.overwrite(4, 8192, page) }, 0, 1},
		"a blank unsynced page":      {func(s store) { s.overwrite(4, 4096, page) }, 0, 1},
		"a shortened unsynced block": {func(s store) { s.truncate(3, 4096) }, 0, 1},
		"a blank old page":           {func(s store) { s.overwrite(1, 4096, page) }, 1, 1},
		"a shortened old block":      {func(s store) { s.truncate(1, 4096) }, 1, 1},
		"a missing old block":        {func(s store) { os.Remove(s.block(1)) }, 0, 1},
		"a bit in an old length":     {func(s store) { s.overwrite(1, 3002, []byte{1}) }, 1, 1},
		"a bit in a new length":      {func(s store) { s.overwrite(4, 3002, []byte{1}) }, 1, 1},
		"a bit in the last record":   {func(s store) { s.overwrite(4, 9500, []byte("y")) }, 1, 1},
		"a block in the wrong place": {func(s store) { s.write(s.block(1), s.read(2)) }, 1, 1},
		"an interrupted compaction":  {func(s store) { s.write(s.block(1)+".tmp", page) }, 0, 0},
		"a link to a torn old block": {func(s store) { s.write(filepath.Join(s.path, "wedsync-replaced", "1.ab.1"), page) }, 0, 0},
		"a blank end of a quiet file": {func(s store) {
			s.overwrite(4, 8192, page)
			os.Chtimes(s.block(4), time.Time{}, time.Now().Add(-time.Hour))
		}, 1, 1},
		"an interrupted purge": {func(s store) {
			s.overwrite(1, 4096, page)
			s.write(filepath.Join(s.path, blockfile.PurgeDir, "5.blk"), nil)
		}, 0, 0},
		"a removal by an earlier release": {func(s store) {
			s.write(filepath.Join(s.dir.Path, "wedsync.lock"), []byte("1\n"))
			os.Remove(s.block(1))
		}, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, parent := range []string{blockfile.StreamsDir, blockfile.GroupsDir} {
				for clean, want := range map[bool]int{false: c.afterCrash, true: c.afterStop} {
					s := newStore(t, parent)
					if clean {
						must(t, damage.Seal(s.dir))
					}
					c.change(s)
					if found := s.verify(); len(found) != want {
						t.Errorf("in %s, clean stop %v: found %v, want %d files", parent, clean, found, want)
					}
				}
			}
		})
	}
}

// snapshot makes the stream a replica, whose Raft snapshot ends at a sequence.
func (s store) snapshot(last byte) {
	const group = "S-R3F-a"
	dir := filepath.Join(s.dir.Path, datadir.LogDir, blockfile.GroupsDir, group)
	s.write(filepath.Join(dir, "meta.inf"), []byte(`{"metadata":{"stream":"WED"}}`))
	state := []byte{42, 1, last, 0, 1, last, 0, 0} // magic, version, messages, bytes, first, last, failed, deleted
	data, key := append(make([]byte, 20), state...), sha256.Sum256([]byte(group))
	s.write(filepath.Join(dir, "snapshots", "snap.1.1"), binary.LittleEndian.AppendUint64(data, highwayhash.Sum64(data, key[:])))
}

func TestReplicaMayBeTornOnlyAfterItsSnapshot(t *testing.T) {
	t.Parallel()
	for last, torn := range map[byte]bool{5: true, 10: true, 11: false, 40: false} {
		s := newStore(t, blockfile.StreamsDir)
		s.snapshot(last)
		index := filepath.Join(s.path, blockfile.Dir, blockfile.IndexFile)
		s.write(index, nil)
		s.truncate(2, 512) // loses the messages 11 to 20
		if found := s.verify(); (len(found) == 0) != torn {
			t.Errorf("snapshot at %d: found %v", last, found)
		}
		if _, err := os.Stat(index); (err != nil) != torn {
			t.Errorf("snapshot at %d: only a torn write must remove the index; got %v", last, err)
		}
	}
}

func TestCompressedBlockIsIntact(t *testing.T) {
	t.Parallel()
	s := newStore(t, blockfile.StreamsDir)
	info := server.CompressionInfo{Algorithm: server.S2Compression, OriginalSize: 10 * recordBytes}
	compressed, err := info.Algorithm.Compress(s.read(1))
	must(t, err)
	s.write(s.block(1), append(info.MarshalMetadata(), compressed...))
	if found := s.verify(); len(found) > 0 {
		t.Errorf("found %v", found)
	}
}
