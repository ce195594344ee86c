package answers

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"iter"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Signer issues and verifies the tokens of one wedding.
type Signer struct {
	Secrets []string // the first signs tokens; the others come from absorbed weddings
	Keys    []string // the wedding's own, followed by those of the absorbed weddings
	Version uint64

	People *People
}

// A token lets one person answer without signing in. It consists of the key of the stored wedding, the version that the person was
// shown, and a signature. The signature also identifies the person, which keeps the token short enough for an SMS. Each wedding has
// its own secret, so erasing the wedding invalidates its tokens.
//
// A supplier's mailboxes share one person, so a token in an email also has the mailbox's tag. The tag is in the upper
// bits of the version, where earlier releases accept it.

const (
	signatureBytes = 12
	versionBits    = 32
	recentVersions = 100
)

var tokenEncoding = base64.RawURLEncoding.Strict()

// Token returns a person's token for the current version. It has only the characters A-Za-z0-9_- and one dot. It is
// empty if the wedding has no secret.
func (sg *Signer) Token(key string) string { return sg.TokenAt(key, "") }

// TokenAt returns a person's token for a message to one address. A mailbox gets its own token, which can be revoked separately.
func (sg *Signer) TokenAt(key, to string) string {
	if len(sg.Secrets) == 0 || key == "" {
		return ""
	}
	return sg.sign(sg.Keys[0], sg.Secrets[0], key, MailboxTag(to)<<versionBits|sg.Version)
}

// RecentTokens returns the latest versions, newest first, each with the tokens that a message to a
// person's address may have had.
func (sg *Signer) RecentTokens(key, to string) iter.Seq2[uint64, string] {
	return func(yield func(uint64, string) bool) {
		tags := slices.Compact([]uint64{MailboxTag(to), 0}) // a message to several addresses has no tag
		for age := uint64(0); len(sg.Secrets) > 0 && age <= min(sg.Version, recentVersions); age++ {
			for _, tag := range tags {
				if version := sg.Version - age; !yield(version, sg.sign(sg.Keys[0], sg.Secrets[0], key, tag<<versionBits|version)) {
					return
				}
			}
		}
	}
}

// MailboxTag returns a number that tells an email address from a person's other ones, and 0 for any other address.
// It is too short to reveal the address.
func MailboxTag(to string) uint64 {
	if !strings.Contains(to, "@") {
		return 0
	}
	sum := sha256.Sum256([]byte(address.Key(to)))
	return 1 + uint64(binary.BigEndian.Uint16(sum[:]))
}

// TokenMailbox returns the tag of the mailbox that a token was sent to, or 0 if that is not known.
func TokenMailbox(token string) uint64 { return signedNumber(token) >> versionBits }

// signedNumber returns the tag and the version that a token claims.
func signedNumber(token string) uint64 {
	_, second, _ := strings.Cut(token, ".")
	proof, _ := tokenEncoding.DecodeString(second) // a malformed token matches no signature
	number, _ := binary.Uvarint(proof)
	return number
}

func signature(secret, key string, version uint64) []byte {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write(append(binary.AppendUvarint(nil, version), key...))
	return mac.Sum(nil)[:signatureBytes]
}

// EveryMailbox stands for all of a person's tokens in Person.Revoked.
const EveryMailbox = 1 << versionBits

// MergeRevocations gives each tag the higher of its counts in two stored weddings, so that a token that either has revoked stays invalid.
func MergeRevocations(own, other []uint64) []uint64 {
	missing := slices.Clone(other)
	for _, tag := range own {
		if at := slices.Index(missing, tag); at >= 0 {
			missing = slices.Delete(missing, at, at+1)
		}
	}
	return slices.Concat(own, missing)
}

func (sg *Signer) sign(id, secret, key string, version uint64) string {
	if p := sg.People.Get(key); p != nil {
		times := slices.DeleteFunc(slices.Clone(p.Revoked), func(tag uint64) bool { return tag != EveryMailbox && tag != version>>versionBits })
		secret += strings.Repeat(" revoked", len(times))
	}
	proof := append(binary.AppendUvarint(nil, version), signature(secret, key, version)...)
	return tokenEncoding.EncodeToString([]byte(id)) + "." + tokenEncoding.EncodeToString(proof)
}

// TokenWedding returns the key of the stored wedding that a token claims to be for, or "" if the token is malformed.
func TokenWedding(token string) string {
	first, _, _ := strings.Cut(token, ".")
	id, err := tokenEncoding.DecodeString(first)
	if err != nil || len(token) > 256 || string(id) != facts.PublicID(string(id)) {
		return ""
	}
	return string(id)
}

// Verify returns the person and the version of a token. It returns ErrNotFound unless the token is valid for one of some people.
func (sg *Signer) Verify(token string, keys []string) (key string, version uint64, err error) {
	id, number := TokenWedding(token), signedNumber(token)
	if !slices.Contains(sg.Keys, id) {
		return "", 0, facts.ErrNotFound
	}
	for _, key := range keys {
		signed := func(secret string) bool { return hmac.Equal([]byte(token), []byte(sg.sign(id, secret, key, number))) }
		switch at := slices.IndexFunc(sg.Secrets, signed); {
		case at == 0:
			return key, number % (1 << versionBits), nil
		case at > 0: // it is from an absorbed wedding, whose versions mean nothing here
			return key, 0, nil
		}
	}
	return "", 0, facts.ErrNotFound
}

// Pseudonym returns a name for a person that does not reveal their key, which may contain an address. It is empty if
// the wedding has no secret.
func (sg *Signer) Pseudonym(key string) string {
	if len(sg.Secrets) == 0 {
		return ""
	}
	return tokenEncoding.EncodeToString(signature("pseudonym "+sg.Secrets[0], key, 0))
}

// RevokeLinks invalidates the tokens with the given tags that a person has been issued so far. Tokens are signed with the number of
// their tag's revocations, so that number must never fall.
func (ps *People) RevokeLinks(key string, tags ...uint64) {
	p := ps.Ensure(key)
	p.Revoked = append(p.Revoked, tags...)
}
