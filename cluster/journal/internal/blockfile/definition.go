package blockfile

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
)

// Files in the directory of a stream or a Raft group.
const (
	Definition    = "meta.inf"
	DefinitionSum = "meta.sum" // the checksum of a stream's Definition
)

// MissingSum returns the contents that DefinitionSum should have in a stream's directory. It returns nil if the file has
// them already, or if there is no complete definition.
func MissingSum(dir string) []byte {
	definition, err := os.ReadFile(filepath.Join(dir, Definition)) // #nosec G304 -- in the log's own directory
	if err != nil || !json.Valid(definition) {
		return nil
	}
	sum := hex.AppendEncode(nil, Key(sha256.Sum256([]byte(filepath.Base(dir)))).hasher().checksum(definition))
	if stored, _ := os.ReadFile(filepath.Join(dir, DefinitionSum)); bytes.Equal(stored, sum) { // #nosec G304 -- as above
		return nil
	}
	return sum
}
