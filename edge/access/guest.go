package access

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/stream"
)

// LinkAge is how long a portal link is valid.
const LinkAge = 10 * time.Minute

// Invitation gives an owner, such as a supplier or a couple, access to the portal.
type Invitation struct {
	Owner    map[string]string `json:"owner"`
	Channels []string          `json:"channels"`       // patterns of the owner's channels, as in a Key
	Page     json.RawMessage   `json:"page,omitempty"` // settings for the portal page; opaque to this package
	// Preview is set if an admin is looking at the owner's portal. The session then cannot answer in the owner's name.
	Preview bool `json:"preview,omitempty"`

	chargedTo string // the tenant of the key that created the link; set by Sessions.Guest
}

// key returns a key with the same permissions as the guest.
func (i *Invitation) key() Key {
	needed := []Scope{ChannelsRead, IntegrationsRead, IntegrationsWrite, SecretsWrite, MappingsRead, MappingsWrite, DeliveriesRead, DeadRead, DeadReplay}
	return Key{Name: "portal", Scopes: needed, Owner: i.Owner, Channels: i.Channels}
}

// Caller returns the guest's identity. Its name in audit records has the form "portal:supplierId=42".
func (i *Invitation) Caller() *Caller {
	k := i.key()
	c := k.caller()
	c.actor, c.chargedTo = "portal:"+event.TenantOf(i.Owner), i.chargedTo
	return c
}

// Principal is like [Caller.Principal], for the guest. The result must not be modified.
func (i *Invitation) Principal() map[string]string { return event.Principal(i.Owner, i.chargedTo) }

// Patterns returns the channel patterns with the owner's IDs filled in, sorted and without duplicates.
func (i *Invitation) Patterns() []string {
	all := make([]string, len(i.Channels))
	for n, pattern := range i.Channels {
		all[n] = fill(pattern, i.Owner)
	}
	slices.Sort(all)
	return slices.Compact(all)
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
	return s.redeem(ctx, link, true)
}

// Enter is like Accept, for the token of a person's [Entrance].
func (s *Sessions) Enter(ctx context.Context, link string) (token event.Secret, err error) {
	return s.redeem(ctx, link, false)
}

func (s *Sessions) redeem(ctx context.Context, link string, guest bool) (token event.Secret, err error) {
	one, _, err := s.lookup(link, guest, true)
	if err != nil {
		return token, err
	}
	name := hashOf(link)
	one.Ends = s.cfg.Now().UTC()
	if err := s.update(ctx, name, one); errors.Is(err, stream.ErrConflict) {
		return token, fmt.Errorf("%w: the link has already been used", ErrUnknown)
	} else if err != nil {
		return token, err
	}
	s.change(0, func(all map[string]session) { delete(all, name) })
	one.Link = false
	return s.begin(ctx, one)
}

// Guest returns the guest that a session token belongs to, and the invitation, which must not be modified. It
// returns the same errors as [Sessions.Find].
func (s *Sessions) Guest(token string) (*Caller, *Invitation, error) {
	one, by, err := s.lookup(token, true, false)
	if err != nil {
		return nil, nil, err
	}
	s.use(hashOf(token), one)
	invited := *one.Guest
	invited.chargedTo = by.Tenant() // a bound key cannot escape its limits by inviting guests
	return invited.Caller(), &invited, nil
}

// Dismiss revokes all of an owner's sessions and unused links, and returns their number. This includes those
// with additional owner variables, which the owner's own API keys can create. It fails with an [*ExceedsError]
// if the caller cannot access the owner.
func (s *Sessions) Dismiss(ctx context.Context, by *Caller, owner map[string]string) (ended int, err error) {
	if !by.Owns(owner) {
		return 0, exceeds("owner: the calling API key has no access to this owner")
	}
	dismissed := (&Invitation{Owner: owner}).Caller()
	for name, one := range s.all() {
		if one.Guest == nil || len(owner) == 0 || !dismissed.Owns(one.Guest.Owner) {
			continue
		}
		if err := s.end(ctx, name); err != nil {
			return ended, err
		}
		ended++
	}
	return ended, nil
}

// FindGuests counts the stored portal sessions and links that mention a couple or a person, including expired
// and used ones. If remove is true, it deletes them. Otherwise it passes each as JSON to found, which may be nil.
func (s *Sessions) FindGuests(ctx context.Context, who *event.DataSubject, remove bool, found func([]byte)) (count int, err error) {
	all, err := buckets.Listed(ctx, func(ctx context.Context, change func(stream.Change), ready func()) error {
		return s.cfg.Bucket.WatchKeys(ctx, sessionPrefix+">", change, ready)
	})
	if err != nil {
		return 0, err
	}
	for _, value := range all {
		var one session
		if json.Unmarshal(value.Data, &one) != nil || one.Guest == nil || !who.Covers(one.Guest.Owner) {
			continue
		}
		kind := "session"
		if one.Link {
			kind = "link"
		}
		channels := slices.DeleteFunc(one.Guest.Patterns(), func(p string) bool { return !who.In(p) }) // the rest concern others
		data, err := json.Marshal(map[string]any{"kind": kind, "owner": one.Guest.Owner, "channels": channels, "page": one.Guest.Page, "ends": one.Ends})
		switch {
		case err != nil:
			return count, err
		case !who.InJSON(data):
			continue
		case remove:
			if err := s.end(ctx, strings.TrimPrefix(value.Key, sessionPrefix)); err != nil {
				return count, err
			}
		case found != nil:
			found(data)
		}
		count++
	}
	return count, nil
}
