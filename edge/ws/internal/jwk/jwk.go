// Package jwk reads the public keys that verify clients' tokens.
package jwk

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rsa"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/go-jose/go-jose/v4"
)

// minRSABits is the smallest key size that RS256 allows (RFC 7518 section 3.3).
const minRSABits = 2048

// webKey has the members that define a public key (RFC 7518 section 6). A flaw in another member, such as a certificate,
// must not make the key unusable.
type webKey struct {
	Kty string `json:"kty"`
	Kid string `json:"kid"`
	Use string `json:"use,omitempty"`
	Alg string `json:"alg,omitempty"`
	Crv string `json:"crv,omitempty"`
	N   string `json:"n,omitempty"`
	E   string `json:"e,omitempty"`
	X   string `json:"x,omitempty"`
	Y   string `json:"y,omitempty"`
}

// ParseSet returns the RS256 and ES256 signing keys by ID. It skips other keys.
func ParseSet(data []byte) (map[string]any, error) {
	var set struct{ Keys []webKey }
	if err := json.Unmarshal(data, &set); err != nil {
		return nil, fmt.Errorf("the response is not a JWK set: %w", err)
	}
	keys := make(map[string]any, len(set.Keys))
	for _, k := range set.Keys {
		if !k.isSupported() {
			continue
		}
		key, err := k.public()
		if err != nil {
			return nil, fmt.Errorf("key %.80q: %w", k.Kid, err)
		}
		keys[k.Kid] = key
	}
	if len(keys) == 0 {
		return nil, errors.New("the key set has no RS256 or ES256 key")
	}
	return keys, nil
}

// isSupported reports whether the key is for RS256 or ES256 signatures.
func (k webKey) isSupported() bool {
	if cmp.Or(k.Use, "sig") != "sig" {
		return false
	}
	if k.Kty == "RSA" {
		return cmp.Or(k.Alg, "RS256") == "RS256"
	}
	return k.Kty == "EC" && k.Crv == "P-256"
}

func (k webKey) public() (any, error) {
	text, _ := json.Marshal(k) // strings always encode
	var parsed jose.JSONWebKey
	if err := parsed.UnmarshalJSON(text); err != nil {
		return nil, err
	}
	return parsed.Key, Check(parsed.Key)
}

// Check returns an error if the key cannot be used for RS256 or ES256.
func Check(key any) error {
	switch k := key.(type) {
	case *rsa.PublicKey:
		if n := k.N.BitLen(); n < minRSABits {
			return fmt.Errorf("has %d bits; RS256 needs at least %d", n, minRSABits)
		}
		return nil
	case *ecdsa.PublicKey:
		if k.Curve == elliptic.P256() {
			return nil
		}
	}
	return fmt.Errorf("is a %T; use an RSA key or an ECDSA key on P-256", key)
}
