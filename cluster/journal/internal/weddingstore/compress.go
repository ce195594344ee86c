package weddingstore

import (
	"bytes"
	"context"

	"github.com/klauspost/compress/s2"
)

const (
	// compressedMark precedes a body whose data is an S2 block. No plain body begins with it, because no id is that long.
	compressedMark = "\xff\x7f"
	// compressAbove is the size up to which compression would not save a page of the disk.
	compressAbove = 4 << 10
)

// SaveCompressed is like Save, but compresses a large record. Get and Each return the original data, and the size
// limit of a record applies to that data.
func (s *Store) SaveCompressed(ctx context.Context, id string, data []byte, revision uint64) (uint64, error) {
	if len(data) <= compressAbove {
		return s.Save(ctx, id, data, revision)
	}
	if err := checkSizes(id, data); err != nil {
		return 0, s.fail("saving", id, err)
	}
	return s.saveBody(ctx, id, compressRecord(id, data), revision)
}

// compressRecord returns the body of a compressed record.
func compressRecord(id string, data []byte) []byte {
	return appendBody([]byte(compressedMark), id, s2.Encode(nil, data))
}

// decodeRecord is like decodeWedding, for a body that may be compressed. It returns a damaged block as it is, so that the
// caller can rebuild or erase that wedding like any other whose data it cannot read.
func decodeRecord(body []byte) (id string, data []byte, err error) {
	body, compressed := bytes.CutPrefix(body, []byte(compressedMark))
	id, data, err = decodeWedding(body)
	if err != nil || !compressed {
		return id, data, err
	}
	if original, ok := decompress(data); ok {
		return id, original, nil
	}
	return id, data, nil
}

// decompress returns false if an S2 block is damaged.
func decompress(block []byte) (data []byte, ok bool) {
	if size, err := s2.DecodedLen(block); err != nil || size > maxWeddingBytes {
		return nil, false
	}
	data, err := s2.Decode(nil, block)
	return data, err == nil
}
