package access

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/stream"
)

var personName = regexp.MustCompile(`^[^/\p{Cc}]{1,64}$`)

// RoleError reports an invitation of a person who already has another role.
type RoleError struct{ Email, Role string }

func (e *RoleError) Error() string { return e.Email + " is already invited as " + e.Role }

// Invite stores the person with in's address, name, role and owner, under the rules of [Keyring.Create]. She expires
// with the caller. If her owner already has a person with that address, Invite renews her, or returns a *RoleError if
// she has another role. Concurrent calls store one person, also on different nodes.
func (p *People) Invite(ctx context.Context, by *Caller, in Key) (k Key, former string, err error) {
	return p.store(ctx, by, in, false)
}

// Assign is like Invite, but also changes an existing person's role. It returns her former role.
func (p *People) Assign(ctx context.Context, by *Caller, in Key) (k Key, former string, err error) {
	return p.store(ctx, by, in, true)
}

func (p *People) store(ctx context.Context, by *Caller, in Key, changeRole bool) (k Key, former string, err error) {
	wanted, err := p.invitee(by, in)
	if err != nil {
		return Key{}, "", err
	}
	keys := p.Sessions.cfg.Keys
	for {
		seen := keys.applied()
		if stored := keys.recordsOf(by, &wanted); len(stored) > 0 {
			former = formerRole(former, stored)
			if former != wanted.Role && !changeRole {
				return Key{}, "", &RoleError{wanted.Email, former}
			}
			k, err = p.change(ctx, by, stored, wanted)
		} else {
			k, err = p.create(ctx, by, wanted)
		}
		if !errors.Is(err, stream.ErrConflict) {
			return k, former, err
		}
		if _, err := keys.await(ctx, func(at uint64) bool { return at > seen }); err != nil {
			return Key{}, "", err
		}
	}
}

// invitee returns the person that an invitation describes, if the caller may invite her.
func (p *People) invitee(by *Caller, in Key) (k Key, err error) {
	k = Key{Name: strings.TrimSpace(in.Name), Role: in.Role, Owner: inherited(by, in.Owner), ExpiresAt: by.expires}
	k.Scopes = scopesOf(k.Role, k.Owner)
	if k.Email, err = readEmail(in.Email); err != nil {
		return Key{}, err
	}
	if !personName.MatchString(k.Name) {
		return Key{}, &event.FieldError{Field: "name", Reason: "must have 1 to 64 characters, without a slash or a line break"}
	}
	err = p.Sessions.cfg.Keys.checkNew(by, &k)
	return k, err
}

// formerRole returns the role of a person's records, or the one that is already known. Admin takes precedence.
func formerRole(known string, records []*cachedKey) string {
	if slices.ContainsFunc(records, func(k *cachedKey) bool { return k.key.Role == RoleAdmin }) {
		return RoleAdmin
	}
	return cmp.Or(known, records[0].key.Role)
}

// Records returns all records of a person, which [Keyring.Revoke] would delete. It fails like that method.
func (p *People) Records(by *Caller, id string) ([]Key, error) {
	return p.Sessions.cfg.Keys.revocable(by, id)
}

// recordsOf returns the records of a person that the caller can access, oldest first. An earlier release may have
// stored her more than once.
func (r *Keyring) recordsOf(by *Caller, person *Key) (all []*cachedKey) {
	for _, k := range r.all() {
		if k.key.isSamePerson(person) && by.Manages(k.key.Owner, k.caller.chargedTo) {
			all = append(all, k)
		}
	}
	slices.SortFunc(all, byAge)
	return all
}

func (k *Key) isSamePerson(other *Key) bool {
	return k.Email != "" && k.Email == other.Email && maps.Equal(k.Owner, other.Owner)
}

func byAge(a, b *cachedKey) int {
	return cmp.Or(a.key.CreatedAt.Compare(b.key.CreatedAt), strings.Compare(a.key.ID, b.key.ID))
}

// create stores a new person. It fails with journal.ErrConflict if another invitation has come first.
func (p *People) create(ctx context.Context, by *Caller, k Key) (_ Key, err error) {
	if k.ID, err = p.reserveID(ctx, by, &k); err != nil {
		return Key{}, err
	}
	_, discarded := newText()
	return p.Sessions.cfg.Keys.add(ctx, by, k, discarded)
}

// reserveID returns the ID that all concurrent invitations of a person use, so that only one can create her record. The
// ID is not derived from her address, because events have it and outlast her erasure. A reservation grants nothing.
func (p *People) reserveID(ctx context.Context, by *Caller, person *Key) (id string, err error) {
	err = modify(ctx, p.Codes, reservationKey(person), func(reserved *string) error {
		holder := p.Sessions.cfg.Keys.all()[*reserved]
		if *reserved == "" || holder != nil && !by.Manages(holder.key.Owner, holder.caller.chargedTo) {
			*reserved, _ = newText()
		}
		id = *reserved
		return nil
	})
	return id, err
}

// ReleaseID makes a later invitation of a person use a new ID. Call it before removing her.
func (p *People) ReleaseID(ctx context.Context, person *Key) error {
	return p.Codes.Delete(ctx, reservationKey(person))
}

func reservationKey(person *Key) string {
	return "invitee." + hashOf(event.TenantOf(person.Owner)+" "+person.Email)
}

// change gives a person's records k's name, role and expiry, and returns the newest.
func (p *People) change(ctx context.Context, by *Caller, records []*cachedKey, k Key) (Key, error) {
	for _, old := range records {
		if err := old.key.within(by); err != nil {
			return Key{}, err
		}
	}
	for _, old := range records {
		k.ID, k.CreatedBy, k.CreatedAt = old.key.ID, old.key.CreatedBy, old.key.CreatedAt
		if err := p.update(ctx, old, k, old.subject); err != nil {
			return Key{}, err
		}
	}
	return k, nil
}

// update replaces a person's record and keeps her sessions. It fails if she was changed or removed in the meantime.
func (p *People) update(ctx context.Context, old *cachedKey, k Key, subject string) error {
	keys := p.Sessions.cfg.Keys
	record := keyRecord{V: event.Version, Key: k, Hash: hex.EncodeToString(old.caller.hash[:]), ChargedTo: old.caller.chargedTo, Subject: subject}
	data, _ := json.Marshal(record) // cannot fail
	revision, err := keys.cfg.Bucket.Update(ctx, recordPrefix+k.ID, data, old.revision)
	if err != nil {
		return err
	}
	return keys.enforce(ctx, func(at uint64) bool { return at >= revision })
}
