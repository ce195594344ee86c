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

// LinkAge is how long a link can be opened.
const LinkAge = 10 * time.Minute

// Invitation lets an owner, such as a supplier or a couple, into the page of their own.
type Invitation struct {
	Owner    map[string]string `json:"owner"`
	Channels []string          `json:"channels"`       // patterns of the channels that are theirs, as a key has them
	Page     json.RawMessage   `json:"page,omitempty"` // what the page is to know; nothing here depends on it
}

// guestScopes are what the portal does for its guests.
func guestScopes() []Scope {
	return []Scope{
		ChannelsRead, IntegrationsRead, IntegrationsWrite, SecretsWrite, MappingsRead, MappingsWrite, DeliveriesRead, DeadRead, DeadReplay,
	}
}

// key is one that could do what the guest can.
func (i *Invitation) key() Key {
	return Key{Name: "portal", Scopes: guestScopes(), Owner: i.Owner, Channels: i.Channels}
}

// caller returns the guest, whose name in audit records is such as "portal:supplierId=42".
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

// shown notes which key a caller has shown.
func (c *Caller) shown(id string, hash [sha256.Size]byte) {
	proof := proofOf(hash)
	c.key, c.proof = id, hex.EncodeToString(proof[:])
}

// like reports whether two sessions are of the same key, or of the same guest.
func (s *session) like(other *session) bool {
	if s.Guest != nil && other.Guest != nil {
		return maps.Equal(s.Guest.Owner, other.Guest.Owner)
	}
	return s.Guest == nil && other.Guest == nil && s.Proof == other.Proof
}

// Invite returns the token of a link that lets an owner in once, and until when. The caller must reach what is that
// owner's; it fails with an *InvalidError or an *ExceedsError, and with ErrUnknown for a caller without a key, with which
// the session would end.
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
	k.Scopes = nil // the scope to invite is enough
	if err := k.within(by); err != nil {
		return token, until, err
	}
	until = now.Add(LinkAge).UTC()
	token, err = s.store(ctx, session{V: guestVersion, Key: by.key, Proof: by.proof, Ends: until, Guest: &i, Link: true})
	return token, until, err
}

// Accept begins the session that a link leads to, and returns its token. A second try fails with ErrUnknown, on whatever
// node, and one that comes too late with ErrExpired.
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

// Guest returns whose session the token is of, and what they were invited with, which is not to be changed. It fails as
// Find does.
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

// Dismiss ends all sessions of an owner, and the links that were not opened yet, and returns how many there were. It fails
// with an *ExceedsError where the caller does not reach what is that owner's.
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
