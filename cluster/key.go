package cluster

import (
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
)

// KeyBytes is the length of a cluster key.
const KeyBytes = 32

// Key is the secret that the nodes of a cluster share. Printing or marshaling a Key shows only its id. The zero
// Key means no key.
type Key struct{ open func() []byte } // a closure, so that reflection cannot print the bytes

// GenerateKey returns a new key.
func GenerateKey() Key {
	for {
		raw := make([]byte, KeyBytes)
		_, _ = rand.Read(raw)                      // never fails
		if k := keyOf(raw); k.Reveal()[0] != '-' { // a leading "-" would look like a command-line flag
			return k
		}
	}
}

func keyOf(raw []byte) Key { return Key{func() []byte { return raw }} }

// base64url is the canonical key encoding. ParseKey converts other alphabets and padding to it.
var base64url = base64.RawURLEncoding.Strict()

// ParseKey parses 32 base64-encoded bytes, as produced by GenerateKey or "openssl rand -base64 32". The error
// never includes the input.
func ParseKey(text string) (Key, error) {
	plain := strings.NewReplacer("+", "-", "/", "_").Replace(strings.TrimRight(strings.TrimSpace(text), "="))
	raw, err := base64url.DecodeString(plain)
	switch {
	case plain == "":
		return Key{}, errors.New("the cluster key is empty; it must be 32 random bytes in base64")
	case err != nil:
		return Key{}, fmt.Errorf("the cluster key (%d characters) is not base64; it must be 32 random bytes in base64", len(text))
	case len(raw) != KeyBytes:
		return Key{}, fmt.Errorf("the cluster key has %d bytes; it must be 32 random bytes in base64", len(raw))
	}
	return keyOf(raw), nil
}

// Reveal returns the key in base64, or "" for the zero Key.
func (k Key) Reveal() string {
	if k.open == nil {
		return ""
	}
	return base64url.EncodeToString(k.open())
}

// ID returns a public identifier of ten hexadecimal digits. The key cannot be derived from it.
func (k Key) ID() string {
	if k.open == nil {
		return ""
	}
	return hex.EncodeToString(k.derive("id", 5))
}

// Format writes the id.
func (k Key) Format(f fmt.State, _ rune) { _, _ = fmt.Fprintf(f, "[key %s]", k.ID()) }

// MarshalText returns the id.
func (k Key) MarshalText() ([]byte, error) { return []byte(k.ID()), nil }

// derive returns an n-byte subkey for one purpose, using HKDF (RFC 5869). Subkeys are independent of each other.
func (k Key) derive(purpose string, n int) []byte {
	out, err := hkdf.Key(sha256.New, k.open(), nil, "wedsync cluster "+purpose, n)
	if err != nil {
		panic(err) // only if n exceeds 255 hash lengths
	}
	return out
}
