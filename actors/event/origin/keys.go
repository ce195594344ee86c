package origin

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strings"
)

// Keys signs and verifies the references that vendors return in status reports. It is safe for concurrent use.
type Keys struct {
	primary uint32
	keys    map[uint32][]byte
}

// NewKeys derives one signing key from each master key. The primary key signs, and all keys verify.
func NewKeys(primary uint32, masterKeys map[uint32][]byte) *Keys {
	k := &Keys{primary: primary, keys: make(map[uint32][]byte, len(masterKeys))}
	for id, material := range masterKeys {
		k.keys[id] = sum(material, "wedsync delivery reference")
	}
	return k
}

// Claim is what a signature vouches for.
type Claim struct {
	Integration string
	Reference   string // without the signature
	Unmapped    bool   // the delivery was requested without a mapping
}

// Sign returns the signature of a claim: the key ID and 126 bits of an HMAC-SHA256, as three decimal numbers with
// dots between them. Older releases accept only such numbers in a reference. Sign returns "" if k is nil.
func (k *Keys) Sign(c Claim) string {
	if k == nil {
		return ""
	}
	return k.signature(k.primary, c)
}

// Verify reports whether signature is valid for the claim. known is false if the signature does not name one of
// the keys, for example because that key has been retired.
func (k *Keys) Verify(c Claim, signature string) (valid, known bool) {
	if k == nil {
		return false, false
	}
	for id := range k.keys {
		if strings.HasPrefix(signature, fmt.Sprintf("%d.", id)) {
			return hmac.Equal([]byte(signature), []byte(k.signature(id, c))), true
		}
	}
	return false, false
}

func (k *Keys) signature(id uint32, c Claim) string {
	mac := sum(k.keys[id], fmt.Sprintf("%s\x00%s\x00%t", c.Integration, c.Reference, c.Unmapped))
	return fmt.Sprintf("%d.%d.%d", id, binary.BigEndian.Uint64(mac)>>1, binary.BigEndian.Uint64(mac[8:])>>1)
}

// Proof returns a digest of a confirmation link's token, which a reply to a mail returns in its header. It has 16
// hexadecimal digits, and does not open the link's page.
func Proof(token string) string {
	return hex.EncodeToString(sum([]byte(token), "wedsync reply")[:8])
}

func sum(key []byte, text string) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}
