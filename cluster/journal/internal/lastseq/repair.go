package lastseq

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
)

// Repair restores the last sequence of every replica that has a receipt for its snapshot but no longer reaches it.
// The server must not be running. Failures are only logged, because a replica can still catch up from a leader.
func Repair(d *datadir.Dir, log zerolog.Logger) {
	streams, _ := os.ReadDir(filepath.Join(d.Path, streamsDir)) // missing in a new log; the server reports other errors
	for _, s := range streams {
		if seq, err := repair(d, s.Name()); err != nil {
			log.Warn().Err(err).Str("stream", s.Name()).Msg("cannot check the last sequence of this node's replica")
		} else if seq != 0 {
			log.Info().Str("stream", s.Name()).Uint64("seq", seq).Msg("restored the last sequence of this node's replica after an unclean shutdown")
		}
	}
}

// repair returns the sequence that it restored, or 0 if it restored none.
func repair(d *datadir.Dir, stream string) (uint64, error) {
	receiptPath := filepath.Join(d.Path, streamsDir, stream, receiptFile)
	r, err := readReceipt(receiptPath)
	if err != nil || r.LastSeq == 0 {
		return 0, datadir.IgnoreMissing(err)
	}
	snapshot, err := os.Stat(filepath.Join(d.Path, groupsDir, r.Snapshot))
	if err != nil { // the replica has a newer snapshot, or starts again without one
		return 0, errors.Join(datadir.IgnoreMissing(err), os.Remove(receiptPath))
	}
	dir := filepath.Join(streamsDir, stream, blockfile.PurgeDir)
	blocks, err := blockfile.List(filepath.Join(d.Path, dir))
	if len(blocks) == 0 { // no purge was interrupted
		dir = filepath.Join(streamsDir, stream, blockfile.Dir)
		blocks, err = blockfile.List(filepath.Join(d.Path, dir))
	}
	if err != nil {
		return 0, err
	}
	reached, err := reaches(filepath.Join(d.Path, dir), stream, blocks, r)
	if errors.Is(err, errDamaged) { // the server is about to truncate the block, which removes the evidence
		err = errors.Join(err, os.Remove(receiptPath))
	}
	if err != nil || reached {
		return 0, err
	}
	index := blocks[len(blocks)-1] + 1
	return r.LastSeq, d.Replace(filepath.Join(dir, blockfile.Name(index)), func(w io.Writer) error {
		_, err := w.Write(blockfile.KeyOf(stream, index).Tombstone(r.LastSeq, snapshot.ModTime()))
		return err
	})
}

var errDamaged = errors.New("synced messages are damaged or missing; the replica must catch up from another node")

// reaches reports whether the server will recover at least the receipt's sequence from the blocks. It relies on
// tombstones only in the newest block that has records, because the server may ignore the others.
func reaches(dir, stream string, blocks []int, r receipt) (bool, error) {
	if len(blocks) == 0 { // the server creates the next block before it deletes the last one
		return false, errDamaged
	}
	newest := true
	for _, index := range slices.Backward(blocks) {
		data, err := os.ReadFile(filepath.Join(dir, blockfile.Name(index))) // #nosec G304 -- in the log's own directory
		if err != nil {
			return false, err
		}
		c := blockfile.KeyOf(stream, index).Scan(data)
		switch {
		case c.Message >= r.LastSeq, newest && c.Removed >= r.LastSeq:
			return true, nil
		case c.Invalid && index <= r.Block:
			return false, errDamaged
		case c.Message > 0:
			return false, nil
		}
		newest = newest && c.Removed == 0
	}
	return false, nil
}
