package blockfile

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"os"
	"path/filepath"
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
	Dir         = "msgs"
	PurgeDir    = "__new_msgs__" // replaces Dir at the end of a purge
	IndexFile   = "index.db"     // in Dir; the server rebuilds it from the blocks if it is missing or outdated
	blockSuffix = ".blk"

	headerBytes   = 22
	ChecksumBytes = 8
	emptyRecord   = headerBytes + ChecksumBytes
	PrefixBytes   = 4 + 8 // the length and the sequence

	hasHeaders  = 1 << 31 // in the length
	isErased    = 1 << 63 // in the sequence
	isTombstone = 1 << 62 // in the sequence
)

// Name returns the file name of a block.
func Name(index int) string { return strconv.Itoa(index) + blockSuffix }

// List returns the indexes of the blocks in dir, in ascending order.
func List(dir string) (indexes []int, err error) {
	d, err := os.Open(dir) // #nosec G304 -- in the log's own directory
	if err != nil {
		return nil, err
	}
	names, err := d.Readdirnames(0)
	for _, name := range names {
		if digits, ok := strings.CutSuffix(name, blockSuffix); ok {
			if index, err := strconv.Atoi(digits); err == nil {
				indexes = append(indexes, index)
			}
		}
	}
	slices.Sort(indexes)
	return indexes, errors.Join(err, d.Close())
}

// Discarded reports whether the server was deleting or purging the stream or Raft log in a directory. It then deletes the
// blocks when it starts.
func Discarded(dir string) bool {
	replacements, _ := List(filepath.Join(dir, PurgeDir)) // usually missing
	return len(replacements) > 0 || strings.HasPrefix(filepath.Base(dir), ".")
}

// Prefix reads the first PrefixBytes of a record. The sequence may also be that of a tombstone or an erased message. ok is
// false if no record can be that short.
func Prefix(data []byte) (length int64, seq uint64, ok bool) {
	length = int64(binary.LittleEndian.Uint32(data) &^ hasHeaders)
	return length, binary.LittleEndian.Uint64(data[4:]) &^ (isErased | isTombstone), length >= emptyRecord
}

// Key is the key of a block's checksums.
type Key [sha256.Size]byte

// KeyOf returns the key of a stream's block.
func KeyOf(stream string, index int) Key {
	return sha256.Sum256(fmt.Appendf(nil, "%s-%d", stream, index))
}

// hasher computes the checksums of one block. It is not safe for concurrent use.
type hasher struct {
	hash hash.Hash64
	sum  [ChecksumBytes]byte
}

func (k Key) hasher() *hasher {
	h, _ := highwayhash.New64(k[:]) // fails only for a key of another size
	return &hasher{hash: h}
}

// checksum returns the checksum of the parts, which is valid until the next call.
func (h *hasher) checksum(parts ...[]byte) []byte {
	h.hash.Reset()
	for _, p := range parts {
		_, _ = h.hash.Write(p)
	}
	return h.hash.Sum(h.sum[:0])
}

func timeOf(record []byte) time.Time {
	return time.Unix(0, int64(binary.LittleEndian.Uint64(record[12:]))) // #nosec G115 -- it was signed
}

// Tombstone returns a record that marks a sequence as used and removed.
func (k Key) Tombstone(seq uint64, at time.Time) []byte {
	record := make([]byte, headerBytes, emptyRecord)
	binary.LittleEndian.PutUint32(record, emptyRecord)
	binary.LittleEndian.PutUint64(record[4:], seq|isTombstone)
	binary.LittleEndian.PutUint64(record[12:], uint64(at.UnixNano()))
	return append(record, k.hasher().checksum(record[4:20])...)
}

// Contents describes a block up to its first invalid record, where the server truncates it.
type Contents struct {
	Message uint64 // the highest sequence of a message
	Removed uint64 // the highest sequence of a tombstone or an erased message
	Invalid bool   // there is an invalid record
}

// Scan summarizes the records of a block.
func (k Key) Scan(data []byte) (c Contents) {
	h := k.hasher()
	for len(data) > 0 {
		length, ok := h.validate(data)
		if !ok {
			c.Invalid = true
			break
		}
		if seq := binary.LittleEndian.Uint64(data[4:]); seq&(isErased|isTombstone) == 0 {
			c.Message = max(c.Message, seq)
		} else {
			c.Removed = max(c.Removed, seq&^(isErased|isTombstone))
		}
		data = data[length:]
	}
	return c
}

// Message is a stored message. Its slices refer to the block's data.
type Message struct {
	Seq          uint64
	Time         time.Time
	Subject      string
	Header, Body []byte
}

// Messages returns a block's messages up to its first invalid record. They include those that were removed without
// being erased.
func (k Key) Messages(data []byte) (all []Message) {
	h := k.hasher()
	for length, ok := h.validate(data); ok; length, ok = h.validate(data) {
		record := data[:length-ChecksumBytes]
		data = data[length:]
		subjectEnd := headerBytes + int(binary.LittleEndian.Uint16(record[20:]))
		m := Message{
			Seq: binary.LittleEndian.Uint64(record[4:]), Time: timeOf(record),
			Subject: string(record[headerBytes:subjectEnd]), Body: record[subjectEnd:],
		}
		if binary.LittleEndian.Uint32(record)&hasHeaders != 0 {
			size, rest := int(binary.LittleEndian.Uint32(m.Body)), m.Body[4:]
			m.Header, m.Body = rest[:size], rest[size:]
		}
		if m.Seq&(isErased|isTombstone) == 0 {
			all = append(all, m)
		}
	}
	return all
}

// validate returns the length of the first record in data, and whether that record is intact.
func (h *hasher) validate(data []byte) (length int, ok bool) {
	if len(data) < emptyRecord {
		return 0, false
	}
	flagged := binary.LittleEndian.Uint32(data)
	length = int(flagged &^ hasHeaders)
	subjectEnd := headerBytes + int(binary.LittleEndian.Uint16(data[20:]))
	rest, end := subjectEnd, length-ChecksumBytes
	if flagged&hasHeaders != 0 {
		rest += 4
	}
	if length > len(data) || rest > end {
		return 0, false
	}
	if flagged&hasHeaders != 0 && int(binary.LittleEndian.Uint32(data[subjectEnd:])) > end-rest { // the checksum does not cover it
		return 0, false
	}
	return length, bytes.Equal(data[end:length], h.checksum(data[4:20], data[headerBytes:subjectEnd], data[rest:end]))
}
