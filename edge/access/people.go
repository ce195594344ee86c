package access

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/stream"
)

// The roles of people.
const (
	RoleAdmin   = "admin"
	RolePlanner = "planner"
	RoleViewer  = "viewer"
)

// scopesOf returns a role's scopes, or nil if it is unknown. An owner's admin has all that an owner's key can have. Only
// an agency's planner has settings and accounts, because the installation's send the codes of all people.
func scopesOf(role string, owner map[string]string) (all []Scope) {
	switch planner := []Scope{WeddingsRead, WeddingsWrite, PeopleWrite}; {
	case role == RoleViewer:
		return []Scope{WeddingsRead}
	case role == RolePlanner && isAgency(owner):
		return append(planner, ContactsRead, ContactsWrite, SettingsWrite, IntegrationsRead, IntegrationsWrite, SecretsWrite, AuditRead)
	case role == RolePlanner:
		return planner
	case role == RoleAdmin && len(owner) == 0:
		return []Scope{Admin}
	}
	for _, k := range table {
		if role == RoleAdmin && !k.Unbound {
			all = append(all, k.Scope)
		}
	}
	return all
}

// PersonPrefix begins a person's [Caller.Actor] and [Caller.Pseudonym].
const PersonPrefix = "person:"

// PersonID returns the caller's [Key.ID] if the caller is a person, and "" otherwise.
func (c *Caller) PersonID() string {
	if strings.HasPrefix(c.actor, PersonPrefix) {
		return c.key
	}
	return ""
}

// Pseudonym is like Actor, but has a person's ID in place of her name and address.
func (c *Caller) Pseudonym() string {
	if c.PersonID() != "" {
		return PersonPrefix + c.key
	}
	return c.actor
}

// People invites people and signs them in. The keyring lists and removes them. It is safe for concurrent use.
type People struct {
	Sessions *Sessions
	Codes    *buckets.Bucket // the log's "answers" bucket
}

// where returns the people who match and have not expired, oldest first.
func (p *People) where(matches func(*cachedKey) bool) (all []*cachedKey) {
	keys := p.Sessions.cfg.Keys
	for _, k := range keys.all() {
		if k.key.Email != "" && matches(k) && !k.key.expired(keys.cfg.Now()) {
			all = append(all, k)
		}
	}
	slices.SortFunc(all, byAge)
	return all
}

// Planners returns the sorted addresses of an agency's planners or, if it has none, of its admins. If agency is empty, it returns
// those of the people without an owner.
func (r *Keyring) Planners(agency string) []string {
	byRole := r.emailsByRole(agency)
	if len(byRole[RolePlanner]) == 0 {
		return slices.Sorted(slices.Values(byRole[RoleAdmin]))
	}
	return slices.Sorted(slices.Values(byRole[RolePlanner]))
}

// Admins returns the addresses of the admins without an owner.
func (r *Keyring) Admins() []string { return r.emailsByRole("")[RoleAdmin] }

func (r *Keyring) emailsByRole(agency string) map[string][]string {
	byRole := map[string][]string{}
	for _, cached := range r.all() {
		key := &cached.key
		belongs := isAgency(key.Owner) && key.Owner[event.AgencyVar] == agency
		if len(key.Owner) == 0 {
			belongs = agency == ""
		}
		if belongs && key.Email != "" && !key.expired(r.cfg.Now()) {
			byRole[key.Role] = append(byRole[key.Role], key.Email)
		}
	}
	return byRole
}

func (p *People) withEmail(email string) []*cachedKey {
	return p.where(func(k *cachedKey) bool { return k.key.Email == email })
}

// Any reports whether anybody can sign in.
func (p *People) Any() bool { return len(p.where(func(*cachedKey) bool { return true })) > 0 }

// readEmail returns the one spelling of an address that is stored, compared and written to.
func readEmail(text string) (string, error) {
	a, err := address.ParseEmail(text)
	if err != nil {
		return "", &event.FieldError{Field: "email", Reason: err.Error()}
	}
	return strings.ToLower(a.Value), nil
}

// Entrance is a single-use link to one person's pages. An address has one for each owner that has invited it.
type Entrance struct {
	Person Key
	Token  event.Secret // for [Sessions.Enter], within LinkAge
}

// admit returns an entrance for each person, or [ErrUnknown]. It gives them the subject, unless that is empty.
func (p *People) admit(ctx context.Context, people []*cachedKey, subject string) (all []Entrance, err error) {
	if len(people) == 0 {
		return nil, ErrUnknown
	}
	for _, k := range people {
		if subject != "" && subject != k.subject {
			if err := p.update(ctx, k, k.key, subject); err != nil {
				return nil, err
			}
		}
		if leadsTo(all, &k.key) {
			continue
		}
		link := session{V: event.Version, Key: k.key.ID, Proof: k.caller.proof, Ends: p.Sessions.cfg.Now().Add(LinkAge).UTC(), Link: true}
		token, err := p.Sessions.store(ctx, link)
		if err != nil {
			return nil, err
		}
		all = append(all, Entrance{k.snapshot(), token})
	}
	return all, nil
}

// leadsTo reports whether one of the entrances gives a person her role.
func leadsTo(all []Entrance, person *Key) bool {
	return slices.ContainsFunc(all, func(e Entrance) bool { return e.Person.isSamePerson(person) && e.Person.Role == person.Role })
}

// Link returns the entrance of a person who has no more access than the caller, and does not expire later. It fails
// like [Keyring.Revoke].
func (p *People) Link(ctx context.Context, by *Caller, id string) ([]Entrance, error) {
	found := p.where(func(k *cachedKey) bool { return k.key.ID == id && by.Manages(k.key.Owner, k.caller.chargedTo) })
	for _, k := range found {
		if err := cmp.Or(k.key.within(by), k.key.outlasts(by)); err != nil {
			return nil, err
		}
	}
	return p.admit(ctx, found, "")
}

// Limits on sign-in codes, across all nodes. They allow 25 guesses an hour at an address's codes of eight digits.
const (
	CodeAge      = 15 * time.Minute
	codeTries    = 5 // tries for a sign-in code; if exceeded: the code no longer works
	codesPerHour = 5 // sign-in codes for one address, per hour; if exceeded: status 429
)

// ErrTooManyCodes means that an hourly limit on sign-in codes has been reached.
var ErrTooManyCodes = errors.New("too many codes were requested")

// Attempt describes who is trying to sign in with a code.
type Attempt struct {
	Email   string
	Browser string // a random secret in a cookie; other browsers can neither use the code nor spend its tries
	Subject string // the issuer and subject that an OpenID provider has authenticated, if any
	// UseSavedSubject makes the subject of [People.SaveSubject] the default.
	UseSavedSubject bool
}

// sentCode is a code of the last hour. An address's codes are stored together, under its hash.
type sentCode struct {
	Browser string    `json:"browser"` // hashed, like the subject
	Subject string    `json:"subject,omitempty"`
	Hash    string    `json:"hash"` // of the browser's secret and the code
	At      time.Time `json:"at"`
	Tries   int       `json:"tries,omitempty"`
	For     []string  `json:"for,omitempty"` // the proofs of the people who had the address; empty in an earlier release's code
}

// excludes reports whether a person was invited after the code was sent.
func (c *sentCode) excludes(k *cachedKey) bool {
	return len(c.For) > 0 && !slices.Contains(c.For, k.caller.proof)
}

// modify stores a record as edit leaves it, unless edit fails. It repeats if another request has changed the record.
func modify[T any](ctx context.Context, bucket *buckets.Bucket, key string, edit func(*T) error) error {
	_, err := logops.Change(ctx, bucket, key, func(stored stream.Value) ([]byte, error) {
		var record T
		_ = json.Unmarshal(stored.Data, &record) // a missing record is the zero value
		if err := edit(&record); err != nil {
			return nil, err
		}
		return json.Marshal(record)
	})
	return err
}

// changeCodes is like modify, for an address's codes of the last hour.
func (p *People) changeCodes(ctx context.Context, email string, edit func(all []sentCode, now time.Time) ([]sentCode, error)) error {
	return modify(ctx, p.Codes, "sign-in-code."+hashOf(email), func(all *[]sentCode) (err error) {
		now := p.Sessions.cfg.Now().UTC()
		*all, err = edit(slices.DeleteFunc(*all, func(c sentCode) bool { return now.Sub(c.At) >= time.Hour }), now)
		return err
	})
}

// NewCode stores a code for an attempt, and returns it with the address to send it to. That is "" if nobody has the
// address, which is otherwise treated the same. NewCode fails with an [*event.FieldError] or [ErrTooManyCodes], and
// with [ErrExpired] if it needs a saved subject and there is none.
func (p *People) NewCode(ctx context.Context, a Attempt) (code, to string, err error) {
	email, err := readEmail(a.Email)
	if err != nil {
		return "", "", err
	}
	sent := sentCode{Browser: hashOf(a.Browser)}
	if sent.Subject, err = p.subjectOf(ctx, a); err != nil {
		return "", "", err
	}
	for _, k := range p.withEmail(email) {
		to = email
		sent.For = append(sent.For, k.caller.proof)
	}
	number, _ := rand.Int(rand.Reader, big.NewInt(1e8)) // never fails
	code = fmt.Sprintf("%08d", number)
	return code, to, p.changeCodes(ctx, email, func(all []sentCode, now time.Time) ([]sentCode, error) {
		if len(all) >= codesPerHour {
			return nil, ErrTooManyCodes
		}
		sent.Hash, sent.At = hashOf(a.Browser+" "+code), now
		return append(all, sent), nil
	})
}

// CheckCode spends one try of each of the browser's codes, and all tries of the right one. It fails with [ErrUnknown]
// if the code is wrong, used or expired.
func (p *People) CheckCode(ctx context.Context, a Attempt, code string) ([]Entrance, error) {
	email, _ := readEmail(a.Email) // an invalid address has no codes
	var people []*cachedKey
	var subject string
	err := p.changeCodes(ctx, email, func(all []sentCode, now time.Time) (_ []sentCode, err error) {
		people, err = nil, ErrUnknown
		for i := range all {
			if c := &all[i]; c.Browser == hashOf(a.Browser) && c.Tries < codeTries && now.Sub(c.At) < CodeAge {
				if c.Tries, err = c.Tries+1, nil; c.Hash == hashOf(a.Browser+" "+strings.Join(strings.Fields(code), "")) {
					c.Tries, subject = codeTries, c.Subject
					people = slices.DeleteFunc(p.withEmail(email), c.excludes)
				}
			}
		}
		return all, err
	})
	if err != nil {
		return nil, err
	}
	return p.admit(ctx, people, subject)
}
