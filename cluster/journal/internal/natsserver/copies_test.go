package natsserver

import (
	"bytes"
	"testing"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// The lower packages repeat these values, so that their importers need not link the server.
func TestCopiedValuesMatchTheServer(t *testing.T) {
	t.Parallel()
	for ours, theirs := range map[string]string{
		blockfile.Definition:    server.JetStreamMetaFile,
		blockfile.DefinitionSum: server.JetStreamMetaFileSum,
		blockfile.StreamsDir:    server.JetStreamStoreDir + "/" + server.DEFAULT_GLOBAL_ACCOUNT + "/streams",
		blockfile.GroupsDir:     server.JetStreamStoreDir + "/" + server.DEFAULT_SYSTEM_ACCOUNT + "/_js_",
	} {
		if ours != theirs {
			t.Errorf("blockfile has %q, but the server has %q", ours, theirs)
		}
	}
	if !layout.IsStreamFull(server.ErrMaxBytes) {
		t.Errorf("IsStreamFull does not recognize %q", server.ErrMaxBytes)
	}
}

func TestDecompressReadsTheServersBlocks(t *testing.T) {
	t.Parallel()
	records := bytes.Repeat([]byte("a record and its checksum"), 100)
	compressed, err := server.S2Compression.Compress(records)
	if err != nil {
		t.Fatal(err)
	}
	info := server.CompressionInfo{Algorithm: server.S2Compression, OriginalSize: uint64(len(records))}
	block := append(info.MarshalMetadata(), compressed...)
	if got := blockfile.Decompress(block); !bytes.Equal(got, records) {
		t.Errorf("got %q, want the records", got)
	}
	for _, other := range [][]byte{nil, records, block[:4], block[:10], block[:len(block)-1]} {
		if got := blockfile.Decompress(other); !bytes.Equal(got, other) {
			t.Errorf("%q became %q, although it is no complete compressed block", other, got)
		}
	}
}
