package disksync

import (
	"bufio"
	"errors"
	"io"
	"os"
	"slices"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
)

// block is an open block file. It stays open between syncs, because Linux may not report a write error to a
// descriptor that was opened after the error.
type block struct {
	file   *os.File
	info   os.FileInfo
	size   int64  // the file's size at the last scan
	synced int64  // the file's size at the last sync
	offset int64  // the end of the last complete record
	seq    uint64 // the highest sequence before offset
}

func openBlock(path string) (*block, error) {
	file, err := os.Open(path) // #nosec G304 -- in the log's own directory
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &block{file: file, info: info}, nil
}

// close closes the file. A nil block is allowed.
func (b *block) close() {
	if b != nil {
		_ = b.file.Close() // opened for reading
	}
}

// inPlace reports whether the block's path still refers to the open file.
func (b *block) inPlace() bool {
	info, err := os.Stat(b.file.Name())
	return err == nil && os.SameFile(b.info, info)
}

// scan reads the sequences of the records that were appended since the last scan, using r as a buffer. It stops
// at a record that is incomplete or malformed.
func (b *block) scan(r *bufio.Reader) error {
	info, err := b.file.Stat()
	if err != nil {
		return err
	}
	b.size = info.Size()
	r.Reset(io.NewSectionReader(b.file, b.offset, b.size-b.offset))
	for b.size-b.offset >= blockfile.PrefixBytes {
		prefix, err := r.Peek(blockfile.PrefixBytes)
		if err != nil {
			return err
		}
		length, seq, ok := blockfile.Prefix(prefix) // a tombstone or an erased record also proves that its sequence was written
		if !ok || length > b.size-b.offset {
			return nil
		}
		if _, err := r.Discard(int(length)); err != nil {
			return err
		}
		b.offset, b.seq = b.offset+length, max(b.seq, seq)
	}
	return nil
}

// newestIndex returns the highest index of the blocks in dir, or 0 if there is none.
func newestIndex(dir string) (int, error) {
	indexes, err := blockfile.List(dir)
	return slices.Max(append(indexes, 0)), err
}
