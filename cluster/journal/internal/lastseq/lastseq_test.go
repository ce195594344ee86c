package lastseq

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsserver"
)

const (
	testStream   = "DL"
	testSnapshot = "S-R3F-test/snapshots/snap.1.9"
)

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

func writeFile(tb testing.TB, path string, data []byte) {
	tb.Helper()
	must(tb, os.MkdirAll(filepath.Dir(path), 0o700))
	must(tb, os.WriteFile(path, data, 0o600))
}

// withServer runs a real server on the directory.
func withServer(tb testing.TB, d *datadir.Dir, do func(nats.JetStreamContext)) {
	tb.Helper()
	srv, err := server.NewServer(&server.Options{DontListen: true, NoSigs: true, JetStream: true, StoreDir: filepath.Join(d.Path, datadir.LogDir)})
	must(tb, err)
	srv.Start()
	defer srv.WaitForShutdown()
	defer srv.Shutdown()
	nc, err := nats.Connect("", nats.InProcessServer(srv), nats.Timeout(time.Minute))
	must(tb, err)
	defer nc.Close()
	js, err := nc.JetStream(nats.MaxWait(time.Minute))
	must(tb, err)
	do(js)
}

// fixture is a stream whose first block has three messages, and a snapshot.
type fixture struct {
	tb  testing.TB
	dir *datadir.Dir
}

func newFixture(tb testing.TB) fixture {
	tb.Helper()
	f := fixture{tb, &datadir.Dir{Path: tb.TempDir()}}
	withServer(tb, f.dir, func(js nats.JetStreamContext) {
		_, err := js.AddStream(&nats.StreamConfig{Name: testStream, Subjects: []string{"work"}})
		must(tb, err)
		for _, options := range [][]nats.PubOpt{nil, {nats.MsgId("with a header")}, nil} {
			_, err = js.Publish("work", []byte("flowers"), options...)
			must(tb, err)
		}
	})
	must(tb, os.Remove(f.path("msgs/index.db")))
	writeFile(tb, f.snapshot(), snapshotAt(3))
	return f
}

func (f fixture) path(name string) string {
	return filepath.Join(f.dir.Path, streamsDir, testStream, name)
}

func (f fixture) snapshot() string { return filepath.Join(f.dir.Path, groupsDir, testSnapshot) }

func (f fixture) firstBlock() []byte {
	data, err := os.ReadFile(f.path("msgs/1.blk"))
	must(f.tb, err)
	return data
}

func (f fixture) replaceFirstBlock(name string, data []byte) {
	must(f.tb, os.Remove(f.path("msgs/1.blk")))
	writeFile(f.tb, f.path(name), data)
}

// snapshotAt returns a snapshot without peers or a valid checksum. last must be below 128.
func snapshotAt(last byte) []byte {
	state := []byte{42, 1, last, 0, 1, last, 0, 0}
	return append(append(make([]byte, 20), state...), make([]byte, blockfile.ChecksumBytes)...)
}

func TestRepair(t *testing.T) {
	t.Parallel()
	tombstone := func(block int, seq uint64) []byte {
		return blockfile.KeyOf(testStream, block).Tombstone(seq, time.Now())
	}
	lose := func(f fixture) { f.replaceFirstBlock("msgs/2.blk", nil) }
	for _, c := range []struct {
		name           string
		receipt        uint64
		change         func(fixture)
		restored       uint64
		err            error
		messages, last uint64 // what the server recovers
	}{
		{"intact", 3, func(fixture) {}, 0, nil, 3, 3},
		{"ahead of the snapshot", 2, func(fixture) {}, 0, nil, 3, 3},
		{"intact before an empty block", 3, func(f fixture) { writeFile(f.tb, f.path("msgs/2.blk"), nil) }, 0, nil, 3, 3},
		{"emptied and synced", 3, func(f fixture) { f.replaceFirstBlock("msgs/2.blk", tombstone(2, 3)) }, 0, nil, 0, 3},
		{"emptied", 3, lose, 3, nil, 0, 3},
		{"emptied with a torn write", 3, func(f fixture) { f.replaceFirstBlock("msgs/2.blk", tombstone(2, 3)[:25]) }, 3, nil, 0, 3},
		{"older messages remain", 7, func(f fixture) { writeFile(f.tb, f.path("msgs/3.blk"), nil) }, 7, nil, 3, 7},
		{"an older tombstone is last", 3, func(f fixture) {
			f.replaceFirstBlock("msgs/2.blk", tombstone(2, 3))
			writeFile(f.tb, f.path("msgs/3.blk"), tombstone(3, 1))
		}, 3, nil, 0, 3},
		{"interrupted purge", 3, func(f fixture) { writeFile(f.tb, f.path("__new_msgs__/2.blk"), nil) }, 3, nil, 0, 3},
		{"no receipt", 3, func(f fixture) {
			lose(f)
			must(f.tb, os.Remove(f.path(receiptFile)))
		}, 0, nil, 0, 0},
		{"receipt for another snapshot", 3, func(f fixture) {
			lose(f)
			must(f.tb, os.Rename(f.snapshot(), f.snapshot()+"0"))
		}, 0, nil, 0, 0},
		{"damaged message", 3, func(f fixture) {
			data := f.firstBlock()
			data[bytes.LastIndex(data, []byte("flowers"))]++
			f.replaceFirstBlock("msgs/1.blk", data)
		}, 0, errDamaged, 2, 2},
		{"no blocks", 3, func(f fixture) { must(f.tb, os.Remove(f.path("msgs/1.blk"))) }, 0, errDamaged, 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			must(t, receipt{Snapshot: testSnapshot, LastSeq: c.receipt, Block: 1}.write(f.dir, testStream))
			c.change(f)
			if seq, err := repair(f.dir, testStream); seq != c.restored || !errors.Is(err, c.err) {
				t.Errorf("repair returned %d, %v; want %d, %v", seq, err, c.restored, c.err)
			}
			withServer(t, f.dir, func(js nats.JetStreamContext) {
				info, err := js.StreamInfo(testStream)
				must(t, err)
				if s := info.State; s.Msgs != c.messages || s.LastSeq != c.last {
					t.Errorf("the server has %d messages up to %d, want %d up to %d", s.Msgs, s.LastSeq, c.messages, c.last)
				}
			})
			if seq, err := repair(f.dir, testStream); seq != 0 || err != nil {
				t.Errorf("the second repair returned %d, %v; want 0, nil", seq, err)
			}
		})
	}
}

func TestNoReceiptDuringCatchUp(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	w, r := watcher{dir: f.dir}, &replica{}
	must(t, w.confirm(r, server.StreamDetail{Name: testStream, State: server.StreamState{LastSeq: 2}}, testSnapshot))
	if got, err := readReceipt(f.path(receiptFile)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a replica that is behind has the receipt %+v, %v", got, err)
	}
	must(t, w.confirm(r, server.StreamDetail{Name: testStream, State: server.StreamState{LastSeq: 4}}, testSnapshot))
	want := receipt{Snapshot: testSnapshot, LastSeq: 3, Block: 1}
	if got, err := readReceipt(f.path(receiptFile)); got != want {
		t.Errorf("the receipt is %+v, %v; want %+v", got, err, want)
	}
}

// Arbitrary bytes cause no panic, and do not hide the valid records before them.
func FuzzFiles(f *testing.F) {
	key := blockfile.KeyOf(testStream, 1)
	valid := key.Tombstone(5, time.Unix(1, 0))
	f.Add(valid)
	f.Add(make([]byte, 64))
	f.Add(snapshotAt(3))
	f.Fuzz(func(t *testing.T, data []byte) {
		_, _ = natsserver.SnapshotSeq(data)
		if c := key.Scan(append(bytes.Clone(valid), data...)); c.Removed < 5 {
			t.Errorf("the scan lost the first record: %+v", c)
		}
	})
}
