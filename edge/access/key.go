package access

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// MinKeyBytes is the minimum length of a configured key. Keys are stored as a fast hash, so they must be too
// long to guess.
const MinKeyBytes = 20

// Limits on a key's name and channel patterns.
const (
	maxName     = 64 // size of an API key's name; if exceeded: key_spec_invalid
	maxChannels = 32 // channel patterns of an API key; if exceeded: key_spec_invalid
)

// Key describes an API key, or a person. It does not include the secret.
type Key struct {
	ID        string            `json:"id,omitempty" doc:"Assigned by the server. It is part of the key itself and is not secret."`
	Name      string            `json:"name" doc:"Who uses the key: 1 to 64 printable characters without spaces."`
	Scopes    []Scope           `json:"scopes" nullable:"false" doc:"The operations that the key may perform."`
	Owner     map[string]string `json:"owner,omitempty" minProperties:"1" doc:"Restricts the key to one owner's data, such as supplierId=42."`
	Channels  []string          `json:"channels,omitempty" minItems:"1" doc:"Patterns of the channels that the key can access. {supplierId} is replaced with the owner's value. Default: all channels, or none if the key has an owner. A key with channels and no owner cannot access any owner's data or change integrations."`
	ExpiresAt time.Time         `json:"expiresAt,omitzero" doc:"Default: never."`
	CreatedBy string            `json:"createdBy,omitempty"`
	CreatedAt time.Time         `json:"createdAt,omitzero"`

	LastUsedAt time.Time `json:"lastUsedAt,omitzero" doc:"Accurate to the minute. Omitted if the key was never used. Requests rejected for a missing scope count as use."`

	Email string `json:"email,omitempty" readOnly:"true" doc:"Set for a person, who signs in to the admin page and has no secret. See POST /api/people."`
	Role  string `json:"role,omitempty" readOnly:"true" doc:"A person's role, which determines her scopes: admin, planner or viewer."`
}

// keyRecord is a key as stored in the bucket.
type keyRecord struct {
	V int `json:"v"`
	Key
	Hash      string `json:"hash"`                // hex SHA-256 of the full key
	ChargedTo string `json:"chargedTo,omitempty"` // the tenant of the bound key that created this key, if any
	Subject   string `json:"subject,omitempty"`   // the hash of a person's Attempt.Subject, if she has one
	// AgencyScopes are stored apart from Scopes, because an earlier release would apply them to all owners.
	AgencyScopes []Scope `json:"agencyScopes,omitempty"`
}

// InvalidError reports that the settings for a new key or invitation are invalid.
type InvalidError struct{ Err error }

func (e *InvalidError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *InvalidError) Unwrap() error { return e.Err }

// ExceedsError reports that a key or invitation has more access than the caller.
type ExceedsError struct{ What string }

func (e *ExceedsError) Error() string { return e.What }

const prefix = "wsk_"

// newText generates a key with 256 random bits, and returns its id and its full text.
func newText() (id string, text event.Secret) {
	id = strings.ToLower(rand.Text()[:10])
	var raw [32]byte
	_, _ = rand.Read(raw[:]) // never fails
	return id, event.SecretOf(prefix + id + "_" + base64.RawURLEncoding.EncodeToString(raw[:]))
}

// idOf returns the id part of a key, or "" if the key does not have one.
func idOf(text string) string {
	rest, ok := strings.CutPrefix(text, prefix)
	id, _, found := strings.Cut(rest, "_")
	if !ok || !found {
		return ""
	}
	return id
}

// KeyID returns the id part of a key, or "" if it has no valid one. The id is not secret, so it can be logged.
func KeyID(text string) string {
	if id := idOf(text); event.CheckID(id) == nil {
		return id
	}
	return ""
}

func checkName(name string) error {
	badLength := name == "" || len(name) > maxName
	if badLength || strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return fmt.Errorf("name %.70q: must have 1 to %d printable characters without spaces", name, maxName)
	}
	return nil
}

// check validates a new key.
func (k *Key) check(now time.Time) error {
	if err := checkName(k.Name); err != nil && k.Email == "" {
		return err
	}
	if len(k.Owner) > event.MaxChannelSegments {
		return fmt.Errorf("owner: has %d variables; the limit is %d", len(k.Owner), event.MaxChannelSegments)
	}
	for name, v := range k.Owner {
		if _, err := event.ParseTemplate("{" + name + "}"); err != nil {
			return fmt.Errorf("owner: %.80q is not a valid variable name; use letters, digits and _, as in supplierId", name)
		}
		if !event.ValidSegment(v) {
			return fmt.Errorf("owner: %s=%.80q is not a valid channel segment", name, v)
		}
	}
	if err := checkScopes(k.Scopes, k.Owner, len(k.Channels) > 0); err != nil {
		return err
	}
	if len(k.Channels) > maxChannels {
		return fmt.Errorf("channels: has %d patterns; the limit is %d", len(k.Channels), maxChannels)
	}
	for i, text := range k.Channels {
		if err := checkChannel(text, k.Owner); err != nil {
			return fmt.Errorf("channels[%d]: %w", i, err)
		}
	}
	if !k.ExpiresAt.IsZero() && !k.ExpiresAt.After(now) {
		return fmt.Errorf("expiresAt %s is not in the future", k.ExpiresAt.Format(time.RFC3339))
	}
	return nil
}

// checkChannel validates a channel pattern. For a key with an owner, it rejects patterns that could match
// other owners' channels.
func checkChannel(text string, owner map[string]string) error {
	p, err := event.ParsePattern(fill(text, owner))
	switch {
	case err != nil:
		return err
	case len(owner) == 0 || p.IsChannel():
		return nil
	}
	for segment := range strings.SplitSeq(p.String(), ":") {
		for _, v := range owner {
			if segment == v {
				return nil
			}
		}
	}
	return fmt.Errorf("%q matches other owners' channels; include the owner's variable or value, as in supplier:dashboard:{supplierId}", text)
}

func exceeds(format string, args ...any) error { return &ExceedsError{fmt.Sprintf(format, args...)} }

// within returns an *ExceedsError if the key has any access that the caller lacks.
func (k *Key) within(by *Caller) error {
	if !by.Owns(k.Owner) {
		return exceeds("owner: the calling API key has no access to this owner")
	}
	for _, s := range k.Scopes {
		if !by.Has(s) {
			return exceeds("scopes: the calling API key does not have %s; it has %s", s, by.Scopes())
		}
	}
	if len(k.Channels) == 0 && len(k.Owner) == 0 && by.Limited() {
		return exceeds("channels: required, because the calling API key cannot access all channels")
	}
	for i, text := range k.Channels {
		if !by.Covers(text, k.Owner) || !by.Limited() && !by.Reaches(text) {
			return exceeds("channels[%d]: the calling API key cannot access all channels that match %q", i, text)
		}
	}
	return nil
}

// outlasts returns an *ExceedsError if the new key would expire later than the caller's key.
func (k *Key) outlasts(by *Caller) error {
	if !by.expires.IsZero() && (k.ExpiresAt.IsZero() || k.ExpiresAt.After(by.expires)) {
		return exceeds("expiresAt: must not be later than %s, when the calling API key expires", by.expires.Format(time.RFC3339))
	}
	return nil
}

func (k *Key) expired(now time.Time) bool { return !k.ExpiresAt.IsZero() && !now.Before(k.ExpiresAt) }

// Actor returns the key's name in audit records. A person's has her address, so that an erasure finds it.
func (k *Key) Actor() string {
	if k.Email != "" {
		return PersonPrefix + k.Name + "/" + k.ID + " <" + k.Email + ">"
	}
	return "key:" + k.Name + "/" + k.ID
}

// caller returns the identity that the key authenticates. Unknown scopes and invalid patterns grant nothing.
func (k *Key) caller() *Caller {
	c := &Caller{
		actor: k.Actor(), scopes: setOf(k.Scopes...), owner: k.Owner, expires: k.ExpiresAt,
		channels: make([]event.Pattern, len(k.Channels)),
	}
	for i, text := range k.Channels {
		c.channels[i], _ = event.ParsePattern(fill(text, k.Owner)) // the zero pattern matches nothing
	}
	if c.SomeChannels() {
		c.scopes = c.scopes.forSomeChannels() // older releases let such keys have any scope
	}
	return c
}

// cachedKey is a key in a node's memory.
type cachedKey struct {
	key    Key
	caller *Caller
	used   *usage

	subject  string
	revision uint64
}

// decode parses a stored key. The record's id must equal id, which comes from its bucket key.
func decode(id string, data []byte) (*cachedKey, error) {
	var s keyRecord
	if err := json.Unmarshal(data, &s); err != nil {
		return nil, fmt.Errorf("invalid JSON: %w", err)
	}
	hash, err := hex.DecodeString(s.Hash)
	switch {
	case s.V != event.Version:
		return nil, fmt.Errorf("the record has version %d, but this release reads version %d", s.V, event.Version)
	case s.ID != id:
		return nil, fmt.Errorf("the record has a different id, %.80q", s.ID)
	case err != nil || len(hash) != sha256.Size:
		return nil, errors.New("the record's hash is not a valid SHA-256")
	}
	s.Scopes = append(s.Scopes, s.AgencyScopes...)
	if s.Email != "" { // the stored scopes are for releases that do not know roles
		s.Scopes = scopesOf(s.Role, s.Owner)
	}
	k := &cachedKey{key: s.Key, caller: s.caller(), used: &usage{}, subject: s.Subject}
	k.caller.setKey(id, [sha256.Size]byte(hash))
	k.caller.chargedTo = s.ChargedTo
	return k, nil
}

func encode(k Key, text event.Secret, chargedTo string) ([]byte, error) {
	r := keyRecord{V: event.Version, Key: k.clone(), Hash: hashOf(text.Reveal()), ChargedTo: chargedTo, AgencyScopes: k.AgencyScopes()}
	r.Scopes = slices.DeleteFunc(r.Scopes, func(s Scope) bool { return slices.Contains(r.AgencyScopes, s) })
	return json.Marshal(r)
}

// AgencyScopes returns the scopes of an agency's key that no other owner's key can have.
func (k *Key) AgencyScopes() []Scope {
	return slices.DeleteFunc(slices.Clone(k.Scopes), func(s Scope) bool { return !isAgency(k.Owner) || !isAgencyScope(s) })
}
