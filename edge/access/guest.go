package access

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// LinkAge is how long a portal link is valid.
const LinkAge = 10 * time.Minute

// Invitation gives an owner, such as a supplier or a couple, access to the portal.
type Invitation struct {
	Owner    map[string]string `json:"owner"`
	Channels []string          `json:"channels"`       // patterns of the owner's channels, as in a Key
	Page     json.RawMessage   `json:"page,omitempty"` // settings for the portal page; opaque to this package
}

// guestScopes returns the scopes that the portal needs.
func guestScopes() []Scope {
	return []Scope{
		ChannelsRead, IntegrationsRead, IntegrationsWrite, SecretsWrite, MappingsRead, MappingsWrite, DeliveriesRead, DeadRead, DeadReplay,
	}
}

// key returns a key with the same permissions as the guest.
func (i *Invitation) key() Key {
	return Key{Name: "portal", Scopes: guestScopes(), Owner: i.Owner, Channels: i.Channels}
}

// caller returns the guest's identity. Its name in audit records has the form "portal:supplierId=42".
func (i *Invitation) caller() *Caller {
	k := i.key()
	c := k.caller()
	var who []string
	for _, name := range slices.Sorted(maps.Keys(i.Owner)) {
		who = append(who, name+"="+i.Owner[name])
	}
	c.actor = "portal:" + strings.Join(who, ",")
	return c
}

// setKey records which API key the caller presented.
func (c *Caller) setKey(id string, hash [sha256.Size]byte) {
	proof := proofOf(hash)
	c.key, c.proof = id, hex.EncodeToString(proof[:])
}

// sameIdentity reports whether two sessions belong to the same key or the same guest.
func (s *session) sameIdentity(other *session) bool {
	if s.Guest != nil && other.Guest != nil {
		return maps.Equal(s.Guest.Owner, other.Guest.Owner)
	}
	return s.Guest == nil && other.Guest == nil && s.Proof == other.Proof
}

// Invite returns the token of a single-use portal link, and its expiry time. It fails with an [*InvalidError]
// if the invitation is invalid, and with an [*ExceedsError] if the caller cannot access the owner. It fails
// with [ErrUnknown] if the caller has no API key, because a guest session is tied to a key.
func (s *Sessions) Invite(ctx context.Context, by *Caller, i Invitation) (token event.Secret, until time.Time, err error) {
	if by.proof == "" {
		return token, until, ErrUnknown
	}
	k, now := i.key(), s.cfg.Now()
	if len(i.Owner) == 0 {
		return token, until, &InvalidError{errors.New("owner: required; for example, supplierId=42")}
	}
	if err := k.check(now); err != nil {
		return token, until, &InvalidError{err}
	}
	k.Scopes = nil // the caller does not need the guest's scopes
	if err := k.within(by); err != nil {
		return token, until, err
	}
	until = now.Add(LinkAge).UTC()
	token, err = s.store(ctx, session{V: guestVersion, Key: by.key, Proof: by.proof, Ends: until, Guest: &i, Link: true})
	return token, until, err
}

// Accept redeems a link and returns the token of the new session. It fails with [ErrUnknown] if the link was
// already used on any node, and with [ErrExpired] if it has expired.
func (s *Sessions) Accept(ctx context.Context, link string) (token event.Secret, err error) {
	name, now := nameOf(link), s.cfg.Now()
	one, ok := (*s.open.Load())[name]
	switch {
	case !ok || !one.Link:
		return token, ErrUnknown
	case !now.Before(one.Ends):
		return token, ErrExpired
	}
	if _, err := s.keyOf(&one); err != nil {
		return token, err
	}
	used := one
	used.Ends = now.UTC()
	data, err := json.Marshal(used)
	if err != nil {
		return token, err
	}
	if _, err := s.cfg.Bucket.Update(ctx, sessionPrefix+name, data, one.revision); err != nil {
		if errors.Is(err, journal.ErrConflict) {
			err = fmt.Errorf("%w: the link has already been used", ErrUnknown)
		}
		return token, err
	}
	s.change(func(all map[string]session) { delete(all, name) })
	one.Link = false
	return s.begin(ctx, one)
}

// Guest returns the guest that a session token belongs to, and the invitation, which must not be modified. It
// returns the same errors as [Sessions.Find].
func (s *Sessions) Guest(token string) (*Caller, *Invitation, error) {
	name, now := nameOf(token), s.cfg.Now()
	one, ok := (*s.open.Load())[name]
	switch {
	case !ok || one.Guest == nil || one.Link:
		return nil, nil, ErrUnknown
	case !now.Before(one.Ends):
		return nil, nil, ErrExpired
	}
	if _, err := s.keyOf(&one); err != nil {
		return nil, nil, err
	}
	s.use(name, one, now)
	return one.Guest.caller(), one.Guest, nil
}

// Dismiss revokes all of an owner's sessions and unused links, and returns their number. It fails with an
// [*ExceedsError] if the caller cannot access the owner.
func (s *Sessions) Dismiss(ctx context.Context, by *Caller, owner map[string]string) (ended int, err error) {
	if !by.Owns(owner) {
		return 0, exceeds("owner: the calling API key has no access to this owner")
	}
	for name, one := range *s.open.Load() {
		if one.Guest == nil || !maps.Equal(one.Guest.Owner, owner) {
			continue
		}
		if err := s.end(ctx, name); err != nil {
			return ended, err
		}
		ended++
	}
	return ended, nil
}
