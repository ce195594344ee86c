package blockfile_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// reviewed lists the declarations of nats-server on which the log's durability depends, with a hash of the code that was
// last compared with ours.
var reviewed = []struct{ file, name, hash, reliedOn string }{
	{"filestore.go", "msgDir", "e052de6f8430c618", "blockfile: the names of files, and the sizes and flags of records"},
	{"filestore.go", "ebit", "783879fdf6359ff1", "blockfile: the flags of records"},
	{"filestore.go", "msgBlock.writeMsgRecordLocked", "b65588fabcf66f73", "blockfile: the layout of a record; disksync: it is written before the acknowledgement"},
	{"filestore.go", "fileStore.hashKeyForBlock", "50d02d08c89f83fe", "blockfile: the key of the checksums"},
	{"filestore.go", "fileStore.newMsgBlockForWrite", "fff1217a2f67b45e", "disksync: only the highest block grows"},
	{"filestore.go", "msgBlock.compactWithFloor", "bf866fcc899ee21d", "disksync and revisions: a block is replaced by a rename"},
	{"filestore.go", "fileStore.removeMsgBlock", "e0e32746c3387d93", "revisions and lastseq: an emptied block is deleted, or compacted to its tombstones"},
	{"filestore.go", "msgBlock.rebuildStateFromBufLocked", "bc4f016b2769b50c", "lastseq: what is truncated, and which tombstones count"},
	{"filestore.go", "fileStore.recoverMsgs", "6783b2027166b19a", "lastseq: how the last sequence is recovered"},
	{"filestore.go", "fileStore.syncBlocks", "b60379631fa82e7a", "disksync and revisions: the periodic sync never compacts the highest block"},
	{"filestore.go", "fileStore.removeMsgFromBlock", "098730a742e3c6f3", "revisions and lastseq: which removals write a tombstone, and only an erasure overwrites a record"},
	{"filestore.go", "msgBlock.eraseMsg", "bd9d686c835fcc8b", "damage: an erased record has a valid checksum, and its block is replaced by a rename"},
	{"filestore.go", "msgBlock.indexCacheBuf", "b6a74c20fcfe0dac", "damage: a warning names a corrupt block before it is cut off"},
	{"filestore.go", "fileStore.recoverFullState", "e76f04b3ad25595d", "damage: a further block makes the server rebuild its index"},
	{"filestore.go", "fileStore.recoverPartialPurge", "f40eb7fc1588fc49", "damage: which blocks the server discards when it starts"},
	{"filestore.go", "fileStore.writeStreamMeta", "df0651518c63ac99", "blockfile: the checksum of a definition; damage: either is replaced by a rename"},
	{"filestore.go", "CompressionInfo.UnmarshalMetadata", "c9d7cfd5a04395a7", "blockfile: the header of a compressed block"},
	{"raft.go", "raft.encodeSnapshot", "f10ef9099d167972", "blockfile: the layout of a snapshot"},
}

func TestServerSourceIsUnchanged(t *testing.T) {
	t.Parallel()
	out, err := exec.CommandContext(t.Context(), "go", "list", "-f", "{{.Dir}}", "github.com/nats-io/nats-server/v2/server").Output()
	if err != nil {
		t.Fatalf("locating the source of nats-server: %v", err)
	}
	files := map[string]map[string]string{}
	for _, r := range reviewed {
		if files[r.file] == nil {
			files[r.file] = hashes(t, filepath.Join(strings.TrimSpace(string(out)), r.file))
		}
		if got := files[r.file][r.name]; got != r.hash {
			t.Errorf("nats-server has changed or removed %s in %s. Check that this still holds: %s. "+
				"Then run the power cuts of `make chaos`, and set the hash to %q.", r.name, r.file, r.reliedOn, got)
		}
	}
}

// hashes returns a hash of each of a file's methods and constant groups, without comments. A group has the name of each member.
func hashes(t *testing.T, path string) map[string]string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	for _, decl := range file.Decls {
		var code bytes.Buffer
		if err := printer.Fprint(&code, token.NewFileSet(), decl); err != nil {
			t.Fatal(err)
		}
		hash := fmt.Sprintf("%.8x", sha256.Sum256(bytes.Join(bytes.Fields(code.Bytes()), nil)))
		switch d := decl.(type) {
		case *ast.FuncDecl:
			if d.Recv == nil {
				continue
			}
			if pointer, ok := d.Recv.List[0].Type.(*ast.StarExpr); ok {
				all[fmt.Sprint(pointer.X, ".", d.Name)] = hash
			}
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				if v, ok := spec.(*ast.ValueSpec); ok {
					all[v.Names[0].Name] = hash
				}
			}
		}
	}
	return all
}
