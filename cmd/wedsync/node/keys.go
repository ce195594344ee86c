package node

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/file"
	"github.com/wedsync/wedsync/edge/input"
)

// Names of the key files that a node generates in its data folder on first start.
const (
	APIKeyFile    = "api.key"
	TokenKeyFile  = "ws.key"
	MasterKeyFile = "master.key"
)

// keyMakers maps each key file to the function that generates its content.
var keyMakers = map[string]func() ([]byte, error){
	APIKeyFile:    randomKey("wsk_"),
	TokenKeyFile:  randomKey(""),
	MasterKeyFile: registry.GenerateKey,
}

// nodeKeys holds the node's keys. A key that is not configured is generated on first start.
type nodeKeys struct {
	api   event.Secret
	token []event.Secret // none in insecure mode
	seal  *registry.Sealer
}

// loadKeys returns the configured keys, and gets the others from read, which is like keyFile.
func loadKeys(cfg Config, read func(path string, generate func() ([]byte, error)) (string, error)) (nodeKeys, error) {
	var k nodeKeys
	var err error
	get := func(path string, generate func() ([]byte, error)) (key string) {
		if err == nil {
			key, err = read(path, generate)
		}
		return key
	}
	own := func(name string) string { return get(filepath.Join(cfg.Data, name), keyMakers[name]) }
	if k.api = cfg.API.Key; k.api.Reveal() == "" {
		k.api = event.SecretOf(own(APIKeyFile))
	}
	if k.token = cfg.WS.TokenKeys; len(k.token) == 0 && !cfg.WS.Insecure {
		key := own(TokenKeyFile)
		// Also accept the key with its trailing newline, for programs that sign with the raw file contents.
		k.token = []event.Secret{event.SecretOf(key), event.SecretOf(key + "\n")}
	}
	master := cfg.Secrets.MasterKey.Reveal()
	if path := cfg.Secrets.MasterKeyFile; master == "" && path != "" {
		master = get(path, func() ([]byte, error) { return nil, fmt.Errorf("secrets.masterKeyFile: %s does not exist", path) })
	} else if master == "" {
		master = own(MasterKeyFile)
	}
	if err != nil {
		return k, fmt.Errorf("keys: %w", err)
	}
	k.seal, err = registry.NewSealer([]byte(master))
	return k, err
}

// refuseLostKey returns an error if this node has no master key and the log contains secrets that the offered
// key cannot decrypt. Starting with a new key would dead-letter every delivery to those integrations.
func (n *Node) refuseLostKey(ctx context.Context, offered string) error {
	if n.hasMasterKey() == nil {
		return nil
	}
	secrets, err := n.Journal.KV(ctx, "secrets")
	if err != nil {
		return err
	}
	sealed, err := registry.Sealed(ctx, secrets)
	if err != nil {
		return fmt.Errorf("secrets: %w", err)
	}
	opens := &registry.Sealer{}
	if offered != "" {
		if opens, err = registry.NewSealer([]byte(offered)); err != nil {
			return err
		}
	}
	lost := 0
	for _, s := range sealed {
		if !opens.Opens(s.Key) {
			lost += s.Integrations
		}
	}
	if lost == 0 {
		return nil
	}
	path := filepath.Join(n.cfg.Data, MasterKeyFile)
	return fmt.Errorf("%s is missing, but the log contains secrets of %d integrations that were encrypted with it. Restore it from a backup or from another node. "+
		"If no copy exists, run \"wedsync master-key add --file %s\" to create a new key, start the node, and set those secrets again", path, lost, path)
}

// keyFile returns the key stored at path. If the file does not exist, keyFile generates a key and saves it with
// owner-only permissions.
func keyFile(path string, generate func() ([]byte, error)) (string, error) {
	text, err := ReadKey(path)
	switch {
	case err == nil && len(text) == 0:
		return "", fmt.Errorf("%s is empty; restore it from a backup, or delete it to generate a new key", path)
	case !errors.Is(err, fs.ErrNotExist):
		return string(text), err
	}
	key, err := generate()
	if err != nil {
		return "", err
	}
	return string(key), file.Create(path, append(key, '\n'))
}

// ReadKey returns the key stored in a file. It tolerates the encodings and white space that editors introduce.
func ReadKey(path string) ([]byte, error) {
	raw, err := os.ReadFile(path) // #nosec G304 -- the operator chooses the file
	if err != nil {
		return nil, err
	}
	text, err := input.Text(raw)
	if err != nil {
		return nil, fmt.Errorf("%s does not contain a valid key; restore it from a backup", path) // err is omitted because it could quote the file
	}
	return bytes.TrimSpace(text), nil
}

// randomKey returns a generator of keys that consist of an identifying prefix and 32 random bytes in base64url.
func randomKey(prefix string) func() ([]byte, error) {
	return func() ([]byte, error) {
		var raw [32]byte
		_, _ = rand.Read(raw[:]) // never fails
		return []byte(prefix + base64.RawURLEncoding.EncodeToString(raw[:])), nil
	}
}
