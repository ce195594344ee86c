package cluster

import (
	"crypto/aes"
	"crypto/cipher"
	"errors"
	"fmt"
	"slices"
)

// ErrNotSealed means that no key in the keyring can decrypt the data.
var ErrNotSealed = errors.New("cluster: none of this node's cluster keys can decrypt the data")

// Seal encrypts data that nodes share through the log. It uses AES-256-GCM with the primary key and prepends a
// random nonce. purpose is not secret, but Open must be given the same value.
func (r *Keyring) Seal(purpose string, plain []byte) []byte {
	return newAEAD(r.all()[0]).Seal(nil, nil, plain, []byte(purpose)) // #nosec G407 -- the AEAD generates its own nonces
}

// Open decrypts the output of Seal with any key in the keyring, or fails with ErrNotSealed. If primary is false,
// the secondary key was used and the caller should seal the data again.
func (r *Keyring) Open(purpose string, sealed []byte) (plain []byte, primary bool, err error) {
	for i, k := range r.all() {
		if plain, err := newAEAD(k).Open(nil, nil, sealed, []byte(purpose)); err == nil {
			return plain, i == 0, nil
		}
	}
	return nil, false, fmt.Errorf("%s: %w", purpose, ErrNotSealed)
}

func (r *Keyring) all() []Key {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.keys)
}

func newAEAD(k Key) cipher.AEAD {
	block, _ := aes.NewCipher(k.derive("seal", KeyBytes)) // fails only for a key of another size
	box, _ := cipher.NewGCMWithRandomNonce(block)         // fails only for another cipher
	return box
}
