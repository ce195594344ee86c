package blockfile

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"

	"github.com/nats-io/nats-server/v2/server"
)

// DefinitionSum is the file in a stream's directory that has the checksum of the stream's definition.
const DefinitionSum = server.JetStreamMetaFileSum

// MissingSum returns the contents that DefinitionSum should have in a stream's directory. It returns nil if the file has
// them already, or if there is no complete definition.
func MissingSum(dir string) []byte {
	definition, err := os.ReadFile(filepath.Join(dir, server.JetStreamMetaFile)) // #nosec G304 -- in the log's own directory
	if err != nil || !json.Valid(definition) {
		return nil
	}
	sum := hex.AppendEncode(nil, Key(sha256.Sum256([]byte(filepath.Base(dir)))).hasher().checksum(definition))
	if stored, _ := os.ReadFile(filepath.Join(dir, DefinitionSum)); bytes.Equal(stored, sum) { // #nosec G304 -- as above
		return nil
	}
	return sum
}
