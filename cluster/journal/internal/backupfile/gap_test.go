package backupfile

import (
	"bytes"
	"io"
	"testing"
)

func FuzzWithGap(f *testing.F) {
	f.Add([]byte(`{"format":1}`))
	f.Add([]byte("\xff\x06\x00\x00S2sTwO"))
	f.Fuzz(func(_ *testing.T, data []byte) { _ = writeWithGap(io.Discard, bytes.NewReader(data), 1) })
}
