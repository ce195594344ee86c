package disksync_test

import (
	"context"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/cluster/journal/internal/disksync"
)

// store imitates the files of a stream, and records their syncs.
type store struct {
	*disksync.Stream
	t      *testing.T
	dir    string
	synced []string     // base names; read only while no sync is in progress
	during func() error // if not nil, runs during the next sync
	failed chan error
}

func newStore(t *testing.T) *store {
	t.Helper()
	s := &store{t: t, dir: filepath.Join(t.TempDir(), "EV", "msgs"), failed: make(chan error, 2)}
	must(t, os.MkdirAll(s.dir, 0o700))
	s.write("1.blk", nil)
	var err error
	s.Stream, err = disksync.Open(disksync.Config{
		Dir: filepath.Dir(s.dir), Fsync: s.fsync, Timeout: time.Hour,
		Synced: func(time.Duration) {}, Failed: func(err error) { s.failed <- err },
	})
	must(t, err)
	t.Cleanup(s.Close)
	return s
}

func (s *store) fsync(f *os.File) error {
	s.synced = append(s.synced, filepath.Base(f.Name()))
	during := s.during
	if s.during = nil; during != nil {
		return during()
	}
	return nil
}

func record(seq uint64) []byte {
	r := make([]byte, 40)
	binary.LittleEndian.PutUint32(r, 40|1<<31)
	binary.LittleEndian.PutUint64(r[4:], seq)
	return r
}

func (s *store) write(name string, data []byte) {
	s.t.Helper()
	f, err := os.OpenFile(filepath.Join(s.dir, name), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	must(s.t, err)
	_, err = f.Write(data)
	must(s.t, errors.Join(err, f.Close()))
}

// expect calls Sync and checks which files it syncs.
func (s *store) expect(seq uint64, want ...string) {
	s.t.Helper()
	s.synced = nil
	must(s.t, s.Sync(s.t.Context(), seq))
	if !slices.Equal(s.synced, want) {
		s.t.Errorf("Sync(%d) synced %q, want %q", seq, s.synced, want)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestSyncSkipsWhatIsOnDisk(t *testing.T) {
	t.Parallel()
	s := newStore(t)
	s.write("1.blk", slices.Concat(record(1), record(2)))
	s.expect(1, "1.blk")
	s.expect(2)
	s.expect(disksync.All)
	s.write("1.blk", record(1|1<<62)) // a tombstone
	s.expect(disksync.All, "1.blk", "msgs")
	s.write("1.blk", record(3))
	s.expect(3, "1.blk")
}

func TestOnlyCompleteRecordsCountAsSynced(t *testing.T) {
	t.Parallel()
	s := newStore(t)
	s.write("1.blk", slices.Concat(record(1), record(2)[:35]))
	s.expect(1, "1.blk")
	s.expect(100) // not in the stream
	s.write("1.blk", record(2)[35:])
	s.expect(2, "1.blk")
}

func TestSyncFollowsNewBlocks(t *testing.T) {
	t.Parallel()
	s := newStore(t)
	s.write("1.blk", record(1))
	s.write("2.blk", record(2))
	s.write("4.blk", record(4)) // block 3 was emptied and removed
	s.expect(4, "1.blk", "2.blk", "4.blk", "msgs")
	s.write("4.blk", record(5))
	s.expect(5, "4.blk")
	must(t, os.Remove(filepath.Join(s.dir, "4.blk")))
	s.write("5.blk", record(6))
	s.expect(6, "5.blk", "msgs")
}

func TestSyncCoversABlockThatIsReplacedMeanwhile(t *testing.T) {
	t.Parallel()
	s := newStore(t)
	s.write("1.blk", record(1))
	s.write("1.new", record(1))
	s.during = func() error { return os.Rename(filepath.Join(s.dir, "1.new"), filepath.Join(s.dir, "1.blk")) }
	s.expect(1, "1.blk", "1.blk", "msgs")
}

func TestSyncSurvivesAPurge(t *testing.T) {
	t.Parallel()
	s := newStore(t)
	must(t, os.Rename(s.dir, s.dir+".purged"))
	s.expect(1)
	must(t, os.Mkdir(s.dir, 0o700))
	s.write("2.blk", record(2))
	s.expect(2, "2.blk", "msgs", "EV")

	must(t, os.RemoveAll(filepath.Dir(s.dir)))
	if err := s.Sync(t.Context(), 3); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("Sync without the stream's directory: %v, want ErrNotExist", err)
	}
}

func TestFailedSyncIsNeverRetried(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		release := make(chan struct{})
		s.during = func() error { <-release; return syscall.EIO }
		fails := func(seq uint64) {
			if err := s.Sync(t.Context(), seq); !errors.Is(err, disksync.ErrFailed) || !errors.Is(err, syscall.EIO) {
				t.Errorf("Sync(%d): %v, want ErrFailed and EIO", seq, err)
			}
		}
		var callers sync.WaitGroup
		for seq := range uint64(2) {
			s.write("1.blk", record(seq+1))
			callers.Go(func() { fails(seq + 1) })
			synctest.Wait()
		}
		close(release)
		callers.Wait()
		fails(1)
		synctest.Wait()
		if len(s.synced) != 1 || len(s.failed) != 1 {
			t.Errorf("%d syncs and %d reported failures, want one of each", len(s.synced), len(s.failed))
		}
	})
}

func TestCallersDoNotWaitForeverForAHungDisk(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newStore(t)
		release := make(chan struct{})
		s.during = func() error { <-release; return nil }
		s.write("1.blk", record(1))
		if err := s.Sync(t.Context(), 1); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("Sync: %v, want os.ErrDeadlineExceeded", err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := s.Sync(ctx, 1); !errors.Is(err, context.Canceled) {
			t.Errorf("Sync: %v, want context.Canceled", err)
		}
		close(release)
		must(t, s.Sync(t.Context(), 1))
	})
}
