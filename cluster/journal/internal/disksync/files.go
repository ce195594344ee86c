package disksync

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
)

const (
	scanBuffer = 32 << 10
	// treeWorkers is the number of files that Tree syncs concurrently, so that they share the disk's cache flushes.
	treeWorkers = 8
)

// files tracks which of a stream's files are synced. It is not safe for concurrent use.
type files struct {
	dir    string // the directory of the blocks
	fsync  func(*os.File) error
	reader *bufio.Reader
	syncs  int // calls of fsync

	dirInfo os.FileInfo // the directory at its last sync; a purge replaces it
	index   int         // all blocks below this index are synced
	last    *block      // the block at index, whose directory entry is synced; nil if there is none
}

func openFiles(streamDir string, fsync func(*os.File) error) (_ *files, err error) {
	f := &files{dir: filepath.Join(streamDir, blockfile.Dir), fsync: fsync, reader: bufio.NewReaderSize(nil, scanBuffer)}
	if f.dirInfo, err = os.Stat(f.dir); err != nil {
		return nil, err
	}
	if f.index, err = newestIndex(f.dir); err != nil {
		return nil, err
	}
	switch f.last, err = openBlock(f.path(f.index)); {
	case err == nil:
		f.last.offset = f.last.info.Size() // the older records are not needed, and may be damaged
	case !errors.Is(err, fs.ErrNotExist):
		return nil, err
	}
	return f, nil
}

func (f *files) path(index int) string { return filepath.Join(f.dir, blockfile.Name(index)) }

// flush syncs at least the messages up to want that were written before the call. It returns a sequence up to
// which all messages are on disk.
func (f *files) flush(want uint64) (uint64, error) {
	// Usually the last block has the message. That saves listing a directory with thousands of blocks.
	if b := f.last; b != nil {
		if err := b.scan(f.reader); err != nil {
			return 0, err
		}
		if b.seq >= want {
			if err := f.syncBlock(b); err != nil || b.inPlace() {
				return b.seq, err
			}
		}
	}
	return f.flushAll()
}

// flushAll syncs everything that was written before the call. It returns the same values as flush.
func (f *files) flushAll() (seq uint64, err error) {
	newest, err := newestIndex(f.dir)
	if err != nil {
		return 0, f.unlessPurged(err)
	}
	newest = max(newest, f.index)
	listed, before := newest, f.syncs
	var last *block
	defer func() {
		if last != f.last {
			last.close()
		}
	}()
	// Try every index, because a listing can miss a block that is created while the directory is being read.
	for index := f.index; index <= newest; index++ {
		if last != f.last {
			last.close()
		}
		if last, err = f.flushIndex(index); err != nil {
			return 0, err
		}
		if last != nil {
			seq = max(seq, last.seq)
		}
		if index == listed { // since the listing, a message may have been replaced by one in a new block
			newest = f.following(index)
		}
	}
	if last != f.last || f.syncs > before {
		if err := f.syncDir(); err != nil {
			return 0, f.unlessPurged(err)
		}
	}
	if last != f.last {
		f.last.close()
	}
	f.index, f.last = newest, last
	return seq, nil
}

// following returns the highest index of the blocks that directly follow index, or index if there are none.
func (f *files) following(index int) int {
	for ; ; index++ {
		if _, err := os.Stat(f.path(index + 1)); err != nil {
			return index
		}
	}
}

// flushIndex syncs the block with the given index and returns it. It returns nil if the server has removed the
// block, which then had no messages left.
func (f *files) flushIndex(index int) (b *block, err error) {
	if index == f.index {
		b = f.last
	}
	for ; ; b = nil {
		if b == nil || !b.inPlace() {
			if b, err = openBlock(f.path(index)); err != nil {
				return nil, datadir.IgnoreMissing(err)
			}
		}
		if err = b.scan(f.reader); err == nil {
			err = f.syncBlock(b)
		}
		if err == nil && b.inPlace() {
			return b, nil
		}
		if b != f.last {
			b.close()
		}
		if err != nil {
			return nil, err
		}
	}
}

// syncBlock syncs a block if its last scan found new data.
func (f *files) syncBlock(b *block) error {
	if b.size == b.synced {
		return nil
	}
	if err := f.sync(b.file); err != nil {
		return err
	}
	b.synced = b.size
	return nil
}

// syncDir syncs the directory of the blocks, and also its parent if the directory was replaced.
func (f *files) syncDir() error {
	info, err := os.Stat(f.dir)
	if err == nil {
		err = datadir.Sync(f.dir, f.sync)
	}
	if err == nil && !os.SameFile(info, f.dirInfo) {
		err = datadir.Sync(filepath.Dir(f.dir), f.sync)
	}
	if err == nil {
		f.dirInfo = info
	}
	return err
}

func (f *files) sync(file *os.File) error {
	f.syncs++
	if err := f.fsync(file); err != nil {
		return fmt.Errorf("%w: %w", ErrFailed, err)
	}
	return nil
}

// unlessPurged returns nil if err means that a purge is replacing the directory. No messages are left to sync in
// that case.
func (f *files) unlessPurged(err error) error {
	if errors.Is(err, fs.ErrNotExist) && !errors.Is(err, ErrFailed) {
		_, err = os.Stat(filepath.Dir(f.dir))
	}
	return err
}

// Tree calls fsync for root, for its parent, and for every file and directory below it. It skips those that are
// removed meanwhile.
func Tree(root string, fsync func(*os.File) error) error {
	var g errgroup.Group
	g.SetLimit(treeWorkers)
	err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if err == nil {
			g.Go(func() error { return datadir.IgnoreMissing(datadir.Sync(path, fsync)) })
		}
		return datadir.IgnoreMissing(err)
	})
	return errors.Join(err, g.Wait(), datadir.Sync(filepath.Dir(root), fsync))
}
