package damage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
)

const pageBytes = 4096

// block is the result of scanning one block.
type block struct {
	blockPath
	newest      bool // it has the highest index of its store
	modified    time.Time
	unreadable  bool           // the disk has reported an error for a page
	first, last blockfile.Span // its intact messages; zero if it has none
	flaws       []flaw
}

// flaw is an invalid span.
type flaw struct {
	blockfile.Span
	previous, next blockfile.Span // the nearest intact messages in the store; zero if there are none
}

// finding describes the block's first flaw that is neither an interrupted write nor excused. excused may be nil.
func (b *block) finding(excused func(flaw) bool) (_ Finding, damaged bool) {
	if b.unreadable {
		return Finding{File: b.file(), Problem: "has pages that the disk cannot read"}, true
	}
	for _, f := range b.flaws {
		interrupted := b.newest && f.Shape == blockfile.Incomplete
		if interrupted || excused != nil && excused(f) {
			continue
		}
		return Finding{File: b.file(), Problem: fmt.Sprintf("has %d invalid bytes at offset %d", f.End-f.Start, f.Start), After: f.previous.Time}, true
	}
	return Finding{}, false
}

// listBlocks returns the unscanned blocks of a store, oldest first.
func listBlocks(root, store string) ([]*block, error) {
	indexes, err := blockfile.List(filepath.Join(root, store, blockfile.Dir))
	blocks := make([]*block, len(indexes))
	for i, index := range indexes {
		blocks[i] = &block{blockPath: blockPath{store, index}, newest: i == len(indexes)-1}
	}
	return blocks, datadir.IgnoreMissing(err)
}

// scanStore scans the blocks of a stream or a Raft group, with the given number of goroutines.
func scanStore(ctx context.Context, root, store string, workers int) ([]*block, error) {
	blocks, err := listBlocks(root, store)
	if err != nil {
		return nil, err
	}
	readers := sync.Pool{New: func() any { return new(reader) }}
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(workers)
	for _, b := range blocks {
		g.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			r, _ := readers.Get().(*reader)
			defer readers.Put(r)
			return b.scan(root, r)
		})
	}
	if err := g.Wait(); err != nil {
		return nil, err
	}
	linkBlocks(blocks)
	return blocks, nil
}

// linkBlocks completes the flaws whose nearest messages are in other blocks.
func linkBlocks(blocks []*block) {
	var previous, next blockfile.Span
	for _, b := range blocks {
		for i := range b.flaws {
			b.flaws[i].previous = cmp.Or(b.flaws[i].previous, previous)
		}
		previous = cmp.Or(b.last, previous)
	}
	for _, b := range slices.Backward(blocks) {
		b.setNext(next)
		next = cmp.Or(b.first, next)
	}
}

// scan reads the block with r. A block that the server has just removed counts as empty.
func (b *block) scan(root string, r *reader) error {
	if err := r.read(filepath.Join(root, b.file())); err != nil {
		return err
	}
	b.modified, b.unreadable = r.modified, r.unreadable
	for s := range b.key().Spans(blockfile.Decompress(r.data)) {
		switch {
		case s.Shape != blockfile.Intact:
			b.flaws = append(b.flaws, flaw{Span: s, previous: b.last})
		case s.Seq != 0:
			if b.first.Seq == 0 {
				b.first = s
			}
			b.last = s
			b.setNext(s)
		}
	}
	return nil
}

// setNext completes the flaws that no message has followed so far.
func (b *block) setNext(message blockfile.Span) {
	for i := len(b.flaws) - 1; i >= 0 && b.flaws[i].next.Seq == 0; i-- {
		b.flaws[i].next = message
	}
}

// reader reads whole files into one buffer. Its fields describe the last file.
type reader struct {
	data       []byte
	modified   time.Time
	unreadable bool // data has zeros for the pages that the disk could not read
}

// read reads a file. A missing file is empty.
func (r *reader) read(path string) error {
	*r = reader{data: r.data[:0]}
	file, err := os.Open(path) // #nosec G304 -- in the log's own directory
	if err != nil {
		return datadir.IgnoreMissing(err)
	}
	defer func() { _ = file.Close() }()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	r.modified = info.ModTime()
	return r.fill(file, int(info.Size()))
}

func (r *reader) fill(file io.ReaderAt, size int) error {
	r.data = slices.Grow(r.data, size)[:size]
	for at := 0; at < size; {
		n, err := file.ReadAt(r.data[at:], int64(at))
		at += n
		switch {
		case errors.Is(err, io.EOF): // the server has just truncated it
			r.data = r.data[:at]
			return nil
		case errors.Is(err, syscall.EIO):
			end := min(at-at%pageBytes+pageBytes, size)
			clear(r.data[at:end])
			at, r.unreadable = end, true
		case err != nil:
			return err
		}
	}
	return nil
}
