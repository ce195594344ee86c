package blockfile

import (
	"bytes"
	"encoding/binary"
	"io"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/klauspost/compress/s2"
)

// sectorBytes is the smallest unit that a disk writes.
const sectorBytes = 512

// Shape says what a span of a block looks like.
type Shape int

// The shapes of a span.
const (
	Intact     Shape = iota // one record with a valid checksum
	Incomplete              // the file ends before the record does
	Blank                   // it has zeros in place of data, as if a sector had never been written
	Altered                 // any other bytes
)

// Span is one intact record, or all the bytes up to the next one.
type Span struct {
	Start, End int
	Shape      Shape
	Seq        uint64    // 0 unless the span is an intact message
	Time       time.Time // when that message was stored
}

// Spans divides a block into spans. Unlike the server, it continues after an invalid record.
func (k Key) Spans(data []byte) iter.Seq[Span] {
	return func(yield func(Span) bool) {
		h := k.hasher()
		for start := 0; start < len(data); {
			s := h.spanAt(data, start)
			if !yield(s) {
				return
			}
			start = s.End
		}
	}
}

func (h *hasher) spanAt(data []byte, start int) Span {
	if length, ok := h.validate(data[start:]); ok {
		s := Span{Start: start, End: start + length}
		if seq := binary.LittleEndian.Uint64(data[start+4:]); seq&(isErased|isTombstone) == 0 {
			s.Seq, s.Time = seq, timeOf(data[start:])
		}
		return s
	}
	s := Span{Start: start, End: h.nextRecord(data, start+1), Shape: Altered}
	switch {
	case s.End == len(data) && isIncomplete(data[start:]):
		s.Shape = Incomplete
	case hasBlankSector(data, s):
		s.Shape = Blank
	}
	return s
}

// nextRecord returns the offset of the first intact record at or after from, or the length of data.
func (h *hasher) nextRecord(data []byte, from int) int {
	const implausibleSeq = 1 << 48 // saves hashing megabytes for each offset in random data
	for at := from; at+emptyRecord <= len(data); at++ {
		if _, seq, ok := Prefix(data[at:]); !ok || seq >= implausibleSeq {
			continue
		}
		if _, ok := h.validate(data[at:]); ok {
			return at
		}
	}
	return len(data)
}

func isIncomplete(rest []byte) bool {
	if len(rest) < emptyRecord {
		return true
	}
	length, _, _ := Prefix(rest)
	return length > int64(len(rest))
}

// hasBlankSector reports whether a span has only zeros in one of its sectors, or ends with a checksum of zeros.
func hasBlankSector(data []byte, s Span) bool {
	var zeros [sectorBytes]byte
	for at := s.Start; at < s.End; {
		end := min(at-at%sectorBytes+sectorBytes, s.End)
		if bytes.Equal(data[at:end], zeros[:end-at]) {
			return true
		}
		at = end
	}
	return bytes.HasSuffix(data[s.Start:s.End], zeros[:ChecksumBytes])
}

// Merge returns a block with the intact records of several versions of one block. A later version's record replaces an
// earlier one with the same sequence, so an erased message stays erased.
func (k Key) Merge(versions ...[]byte) (merged []byte) {
	records := map[uint64][]byte{}
	for _, data := range versions {
		for s := range k.Spans(data) {
			if s.Shape == Intact {
				records[binary.LittleEndian.Uint64(data[s.Start+4:])&^isErased] = data[s.Start:s.End]
			}
		}
	}
	for _, seq := range slices.Sorted(maps.Keys(records)) { // their flag puts the tombstones last
		merged = append(merged, records[seq]...)
	}
	return merged
}

// Decompress returns the records of a compressed block, and any other data as it is. The journal never turns compression
// on, but a backup from an external server can.
func Decompress(data []byte) []byte {
	rest, ok := bytes.CutPrefix(data, []byte(compressedPrefix))
	_, sizeBytes := binary.Uvarint(rest)
	end := len(rest) - ChecksumBytes // the last record's checksum is not compressed
	if !ok || sizeBytes <= 0 || end < sizeBytes {
		return data
	}
	records, err := io.ReadAll(s2.NewReader(bytes.NewReader(rest[sizeBytes:end])))
	if err != nil {
		return data
	}
	return append(records, rest[end:]...)
}

// compressedPrefix begins a block that is compressed with S2. The original size follows.
const compressedPrefix = "cmp\x01"
