package protocol

import (
	"crypto/hmac"
	"crypto/rand"
	"encoding/base64"
	"hash"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// ReadSignatures decodes the strings that start with prefix, skipping any that decode rejects.
func ReadSignatures(texts []string, prefix string, decode func(string) ([]byte, error)) (all [][]byte) {
	for _, text := range texts {
		if code, ok := strings.CutPrefix(text, prefix); ok {
			if signature, err := decode(code); err == nil {
				all = append(all, signature)
			}
		}
	}
	return all
}

// MAC returns the HMAC of the concatenated parts.
func MAC(key event.Secret, with func() hash.Hash, parts ...[]byte) []byte {
	mac := hmac.New(with, []byte(key.Reveal()))
	for _, p := range parts {
		mac.Write(p)
	}
	return mac.Sum(nil)
}

// SignedBy returns the signature that matches the HMAC of parts under any of the keys, or nil. It compares in
// constant time and fails closed: with no keys, nothing matches.
func SignedBy(keys []event.Secret, with func() hash.Hash, signatures [][]byte, parts ...[]byte) []byte {
	for _, key := range keys {
		mac := MAC(key, with, parts...)
		for _, signature := range signatures {
			if hmac.Equal(signature, mac) {
				return signature
			}
		}
	}
	return nil
}

// Limits on the signatures of a webhook.
const (
	SignatureTolerance = 5 * time.Minute // in the past or the future
	MaxSignatures      = 16              // signatures that are checked per webhook; if exceeded: signature_invalid
)

// SecretPrefix begins a secret of Standard Webhooks.
const SecretPrefix = "whsec_"

// NewSecret generates a Standard Webhooks secret from 32 random bytes.
func NewSecret() event.Secret {
	var key [32]byte
	_, _ = rand.Read(key[:]) // it never fails
	return SecretFrom(key)
}

// SecretFrom returns the Standard Webhooks secret with the given key.
func SecretFrom(key [32]byte) event.Secret {
	return event.SecretOf(SecretPrefix + base64.StdEncoding.EncodeToString(key[:]))
}

// CheckStamp rejects a Unix timestamp that is more than five minutes in the past or the future.
func CheckStamp(stamp, header string, now time.Time) error {
	seconds, err := strconv.ParseInt(stamp, 10, 64)
	if err != nil {
		return &contract.VerifyError{Code: contract.CodeTimestampInvalid, Reason: header + " is not a whole number of seconds"}
	}
	return CheckRecent(seconds, header, now)
}

// CheckRecent is like CheckStamp, for a timestamp that has been parsed.
func CheckRecent(seconds int64, header string, now time.Time) error {
	if off := now.Unix() - seconds; off > int64(SignatureTolerance/time.Second) || off < -int64(SignatureTolerance/time.Second) {
		return &contract.VerifyError{Code: contract.CodeTimestampOld, Reason: header + " is more than five minutes from now"}
	}
	return nil
}
