package weddingstore

import (
	"bytes"
	"testing"
)

func FuzzWeddingEncoding(f *testing.F) {
	f.Add("w1", []byte("{}"))
	f.Add("", []byte{0xff, 0xff})
	f.Fuzz(func(t *testing.T, id string, data []byte) {
		_, _, _ = decodeRecord(data) // must not panic
		_, _, _ = decodeRecord(appendBody([]byte(compressedMark), id, data))
		if gotID, got, err := decodeRecord(compressRecord(id, data)); err != nil || gotID != id || !bytes.Equal(got, data) {
			t.Errorf("compressed, %q and %q became %q and %q, %v", id, data, gotID, got, err)
		}
		if body, err := encodeWedding(id, data); err == nil {
			if gotID, got, err := decodeRecord(body); err != nil || gotID != id || !bytes.Equal(got, data) {
				t.Errorf("%q and %q became %q and %q, %v", id, data, gotID, got, err)
			}
		}
	})
}
