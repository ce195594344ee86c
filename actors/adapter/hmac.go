package adapter

import (
	"crypto/hmac"
	"crypto/sha256"
	"hash"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// readSignatures decodes the strings that start with prefix, skipping any that decode rejects.
func readSignatures(texts []string, prefix string, decode func(string) ([]byte, error)) (all [][]byte) {
	for _, text := range texts {
		if code, ok := strings.CutPrefix(text, prefix); ok {
			if signature, err := decode(code); err == nil {
				all = append(all, signature)
			}
		}
	}
	return all
}

// macOf returns the HMAC of the concatenated parts.
func macOf(key event.Secret, with func() hash.Hash, parts ...[]byte) []byte {
	mac := hmac.New(with, []byte(key.Reveal()))
	for _, p := range parts {
		mac.Write(p)
	}
	return mac.Sum(nil)
}

// signedBy returns the signature that matches the HMAC of parts under any of the keys, or nil. It compares in
// constant time and fails closed: with no keys, nothing matches.
func signedBy(keys []event.Secret, with func() hash.Hash, signatures [][]byte, parts ...[]byte) []byte {
	for _, key := range keys {
		mac := macOf(key, with, parts...)
		for _, signature := range signatures {
			if hmac.Equal(signature, mac) {
				return signature
			}
		}
	}
	return nil
}

// Keyholder is a Connection whose webhook secret can also verify vendor-neutral channel events, which carry
// their signature in the body.
type Keyholder interface {
	// SignedBy reports, in constant time, whether mac is the HMAC-SHA256 of the concatenated parts under any
	// active webhook secret. It returns false if there is no secret.
	SignedBy(mac []byte, parts ...[]byte) bool
}

var _ Keyholder = (*signedConn)(nil)

// SignedBy uses the decoded bytes of the webhook secrets as keys, as Standard Webhooks does.
func (c *signedConn) SignedBy(mac []byte, parts ...[]byte) bool {
	return signedBy(c.webhook, sha256.New, [][]byte{mac}, parts...) != nil
}
