package lastseq

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/minio/highwayhash"
)

// The layout of a stream's files, from filestore.go in nats-server. A record consists of its length (4 bytes), its
// sequence (8), its time (8), the subject's length (2), the subject, the headers' length (4, only with
// hasHeaders), the headers, the body and a checksum (8).
const (
	blocksDir      = "msgs"
	purgeBlocksDir = "__new_msgs__" // replaces blocksDir at the end of a purge
	blockSuffix    = ".blk"

	headerBytes   = 22
	checksumBytes = 8
	emptyRecord   = headerBytes + checksumBytes

	hasHeaders  = 1 << 31 // in the length
	isErased    = 1 << 63 // in the sequence
	isTombstone = 1 << 62 // in the sequence
)

func blockName(index int) string { return strconv.Itoa(index) + blockSuffix }

// listBlocks returns the indexes of the blocks in dir, in ascending order.
func listBlocks(dir string) (indexes []int, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if digits, ok := strings.CutSuffix(e.Name(), blockSuffix); ok {
			if index, err := strconv.Atoi(digits); err == nil {
				indexes = append(indexes, index)
			}
		}
	}
	slices.Sort(indexes)
	return indexes, err
}

// blockKey is the key of a block's checksums.
type blockKey [sha256.Size]byte

func keyOf(stream string, index int) blockKey {
	return sha256.Sum256(fmt.Appendf(nil, "%s-%d", stream, index))
}

// checksum covers a record's sequence and time, and the given parts.
func (k blockKey) checksum(record []byte, parts ...[]byte) []byte {
	h, _ := highwayhash.New64(k[:]) // fails only for a key of another size
	_, _ = h.Write(record[4:20])
	for _, p := range parts {
		_, _ = h.Write(p)
	}
	return h.Sum(nil)
}

// tombstone returns a record that marks a sequence as used and removed.
func (k blockKey) tombstone(seq uint64, at time.Time) []byte {
	record := make([]byte, headerBytes, emptyRecord)
	binary.LittleEndian.PutUint32(record, emptyRecord)
	binary.LittleEndian.PutUint64(record[4:], seq|isTombstone)
	binary.LittleEndian.PutUint64(record[12:], uint64(at.UnixNano()))
	return append(record, k.checksum(record)...)
}

// contents describes a block up to its first invalid record, where the server truncates it.
type contents struct {
	message uint64 // the highest sequence of a message
	removed uint64 // the highest sequence of a tombstone or an erased message
	invalid bool   // there is an invalid record
}

func (k blockKey) scan(data []byte) (c contents) {
	for len(data) > 0 {
		length, ok := k.validate(data)
		if !ok {
			c.invalid = true
			break
		}
		if seq := binary.LittleEndian.Uint64(data[4:]); seq&(isErased|isTombstone) == 0 {
			c.message = max(c.message, seq)
		} else {
			c.removed = max(c.removed, seq&^(isErased|isTombstone))
		}
		data = data[length:]
	}
	return c
}

// validate returns the length of the first record in data, and whether that record is intact.
func (k blockKey) validate(data []byte) (length int, ok bool) {
	if len(data) < emptyRecord {
		return 0, false
	}
	flagged := binary.LittleEndian.Uint32(data)
	length = int(flagged &^ hasHeaders)
	subjectEnd := headerBytes + int(binary.LittleEndian.Uint16(data[20:]))
	rest, end := subjectEnd, length-checksumBytes
	if flagged&hasHeaders != 0 {
		rest += 4
	}
	if length > len(data) || rest > end {
		return 0, false
	}
	return length, bytes.Equal(data[end:length], k.checksum(data, data[headerBytes:subjectEnd], data[rest:end]))
}
