package disksync

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"strconv"
	"strings"
)

// The record format, from filestore.go in nats-server.
const (
	blockSuffix   = ".blk"
	prefixBytes   = 4 + 8         // the length and the sequence
	emptyRecord   = 30            // emptyRecordLen
	lengthFlags   = 1 << 31       // hbit
	sequenceFlags = 1<<63 | 1<<62 // ebit and tbit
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
	for b.size-b.offset >= emptyRecord {
		prefix, err := r.Peek(prefixBytes)
		if err != nil {
			return err
		}
		length := int64(binary.LittleEndian.Uint32(prefix) &^ lengthFlags)
		if length < emptyRecord || length > b.size-b.offset {
			return nil
		}
		// A tombstone or an erased record also proves that its sequence was written.
		seq := binary.LittleEndian.Uint64(prefix[4:]) &^ sequenceFlags
		if _, err := r.Discard(int(length)); err != nil {
			return err
		}
		b.offset, b.seq = b.offset+length, max(b.seq, seq)
	}
	return nil
}

// newestIndex returns the highest index of the blocks in dir, or 0 if there is none.
func newestIndex(dir string) (newest int, err error) {
	d, err := os.Open(dir) // #nosec G304 -- in the log's own directory
	if err != nil {
		return 0, err
	}
	names, err := d.Readdirnames(0)
	for _, name := range names {
		if digits, ok := strings.CutSuffix(name, blockSuffix); ok {
			if index, err := strconv.Atoi(digits); err == nil {
				newest = max(newest, index)
			}
		}
	}
	return newest, errors.Join(err, d.Close())
}
