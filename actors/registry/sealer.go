package registry

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/tink-crypto/tink-go/v2/aead"
	"github.com/tink-crypto/tink-go/v2/insecurecleartextkeyset"
	"github.com/tink-crypto/tink-go/v2/keyset"
	tinkpb "github.com/tink-crypto/tink-go/v2/proto/tink_go_proto"
	"github.com/tink-crypto/tink-go/v2/tink"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
)

// sealedV1 is the first byte of a sealed value. Tink's ciphertext of the JSON-encoded secrets follows it.
const sealedV1 = 1

// ErrSeal means that sealed secrets cannot be decrypted. They were encrypted with a different key or for a
// different integration, or they are corrupt.
var ErrSeal = errors.New("cannot decrypt the secrets with this node's master key; start the node with the key that encrypted them")

// Sealer seals (encrypts) and opens (decrypts) secrets with the master key. It is safe for concurrent use.
type Sealer struct {
	aead    tink.AEAD
	primary uint32   // ID of the key that encrypts
	keys    []uint32 // IDs of all keys, any of which can decrypt

	references *origin.Keys // signs the references that are sent to vendors
}

// GenerateKey returns a new master key for NewSealer: a Tink keyset in JSON with one AES-256-GCM key. Anyone who
// can read it can decrypt every secret, so store it with mode 0600.
func GenerateKey() ([]byte, error) {
	handle, err := keyset.NewHandle(aead.AES256GCMKeyTemplate())
	if err != nil {
		return nil, fmt.Errorf("generate master key: %w", err)
	}
	return writeKeyset(handle)
}

// NewestKey returns the ID of the key most recently added to a master key, and whether it is the primary key.
func NewestKey(keysetJSON []byte) (id uint32, seals bool, err error) {
	handle, err := readKeyset(keysetJSON)
	if err != nil {
		return 0, false, err
	}
	info := handle.KeysetInfo()
	return newestKey(info), newestKey(info) == info.GetPrimaryKeyId(), nil
}

func newestKey(info *tinkpb.KeysetInfo) uint32 {
	keys := info.GetKeyInfo()
	return keys[len(keys)-1].GetKeyId() // readKeyset rejects an empty keyset
}

// AddKey returns the master key with a new key added. The new key can decrypt but is not the primary key yet,
// because every node that shares the log must have it first.
func AddKey(keysetJSON []byte) ([]byte, error) {
	return editKeyset(keysetJSON, "add a key to the master key", func(m *keyset.Manager, _ *tinkpb.KeysetInfo) error {
		_, err := m.Add(aead.AES256GCMKeyTemplate())
		return err
	})
}

// PromoteKey returns the master key with its newest key as the primary key. The older keys can still decrypt. A
// node that starts with the result re-encrypts all secrets; see [SecretStore.Reseal].
func PromoteKey(keysetJSON []byte) ([]byte, error) {
	return editKeyset(keysetJSON, "promote master key", func(m *keyset.Manager, info *tinkpb.KeysetInfo) error { return m.SetPrimary(newestKey(info)) })
}

// RetireKeys returns the master key with only its primary key, and the number of keys removed. Secrets that are
// still encrypted with a removed key can no longer be decrypted.
func RetireKeys(keysetJSON []byte) (alone []byte, gone int, err error) {
	alone, err = editKeyset(keysetJSON, "retire master keys", func(m *keyset.Manager, info *tinkpb.KeysetInfo) error {
		for _, k := range info.GetKeyInfo() {
			if k.GetKeyId() != info.GetPrimaryKeyId() {
				if err := m.Delete(k.GetKeyId()); err != nil {
					return err
				}
			}
		}
		gone = len(info.GetKeyInfo()) - 1
		return nil
	})
	return alone, gone, err
}

// editKeyset returns a master key after edit has changed it. action describes the change in errors.
func editKeyset(keysetJSON []byte, action string, edit func(*keyset.Manager, *tinkpb.KeysetInfo) error) ([]byte, error) {
	handle, err := readKeyset(keysetJSON)
	if err != nil {
		return nil, err
	}
	m := keyset.NewManagerFromHandle(handle)
	if err = edit(m, handle.KeysetInfo()); err == nil {
		handle, err = m.Handle()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", action, err)
	}
	return writeKeyset(handle)
}

func writeKeyset(handle *keyset.Handle) ([]byte, error) {
	var b bytes.Buffer
	// This is the master key itself, so there is no other key to encrypt it with.
	if err := insecurecleartextkeyset.Write(handle, keyset.NewJSONWriter(&b)); err != nil {
		return nil, fmt.Errorf("write master key: %w", err)
	}
	return b.Bytes(), nil
}

func readKeyset(keysetJSON []byte) (*keyset.Handle, error) {
	handle, err := insecurecleartextkeyset.Read(keyset.NewJSONReader(bytes.NewReader(keysetJSON)))
	if err != nil {
		// Drop the parser's error, which may quote the key.
		return nil, errors.New("master key: not a Tink keyset in JSON; generate one, or check the file or variable it comes from")
	}
	return handle, nil
}

// NewSealer parses a master key created by GenerateKey or by tinkey. The Sealer encrypts with the primary key and
// decrypts with any key in the keyset, so keys can be rotated without decrypting everything first.
func NewSealer(keysetJSON []byte) (*Sealer, error) {
	handle, err := readKeyset(keysetJSON)
	if err != nil {
		return nil, err
	}
	a, err := aead.New(handle)
	if err != nil {
		return nil, errors.New("master key: the keyset has no usable AEAD key; use AES256-GCM or another AEAD key type")
	}
	s := &Sealer{aead: a, primary: handle.KeysetInfo().GetPrimaryKeyId(), references: referenceKeys(handle)}
	for _, k := range handle.KeysetInfo().GetKeyInfo() {
		s.keys = append(s.keys, k.GetKeyId())
		if k.GetKeyId() == s.primary && k.GetOutputPrefixType() != tinkpb.OutputPrefixType_TINK {
			return nil, errors.New("master key: the primary key must use the output prefix TINK, so that encrypted data identifies its key")
		}
	}
	return s, nil
}

// sealedBy returns the ID of the key that sealed a value, or 0 if the value does not identify it. Tink's
// ciphertext starts with the byte 1 and the key ID (developers.google.com/tink/wire-format).
func sealedBy(sealed []byte) uint32 {
	if len(sealed) <= 6 || sealed[0] != sealedV1 || sealed[1] != 1 {
		return 0
	}
	return binary.BigEndian.Uint32(sealed[2:6])
}

// Opens reports whether the Sealer has the key with the given ID.
func (s *Sealer) Opens(key uint32) bool { return slices.Contains(s.keys, key) }

// Seal encrypts the secrets of an integration. The result can be decrypted only with the same id.
func (s *Sealer) Seal(id string, secrets event.Secrets) ([]byte, error) {
	open := make(map[string][]string, len(secrets))
	for name, values := range secrets {
		for _, v := range values {
			open[name] = append(open[name], v.Reveal())
		}
	}
	plain, _ := json.Marshal(open) // encoding strings cannot fail
	defer clear(plain)
	sealed, err := s.aead.Encrypt(plain, associatedData(id))
	if err != nil {
		return nil, fmt.Errorf("integration %s: encrypt secrets: %w", id, err)
	}
	return append([]byte{sealedV1}, sealed...), nil
}

// Open decrypts a value that Seal returned for the same id. An empty value gives no secrets. If decryption fails,
// the error wraps ErrSeal and names the integration.
func (s *Sealer) Open(id string, sealed []byte) (event.Secrets, error) {
	if len(sealed) == 0 {
		return nil, nil
	}
	if err := checkSealed(sealed); err != nil {
		return nil, fmt.Errorf("integration %s: %w", id, err)
	}
	plain, err := s.aead.Decrypt(sealed[1:], associatedData(id))
	defer clear(plain)
	var secrets event.Secrets
	if err != nil || json.Unmarshal(plain, &secrets) != nil {
		return nil, fmt.Errorf("integration %s: %w", id, ErrSeal)
	}
	return secrets, nil
}

// associatedData returns the associated data that binds a sealed value to its integration.
func associatedData(id string) []byte { return []byte("integration/" + id) }

// checkSealed checks the format version of a sealed value without decrypting it.
func checkSealed(sealed []byte) error {
	switch {
	case len(sealed) == 0:
		return errors.New("encrypted secrets: the value is empty")
	case sealed[0] > sealedV1:
		return fmt.Errorf("encrypted secrets: written by a newer release (version %d; this release reads version %d)", sealed[0], sealedV1)
	case sealed[0] < sealedV1:
		return fmt.Errorf("encrypted secrets: invalid version %d", sealed[0])
	}
	return nil
}
