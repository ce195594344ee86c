package access

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/cluster/stream"
)

// Identify returns the entrances of the people whom a code has tied to an [Attempt.Subject], or [ErrUnknown]. A later
// invitation of the same address needs a new code, because it may replace a person whose account was stolen.
func (p *People) Identify(ctx context.Context, subject string) ([]Entrance, error) {
	subject = hashOf(subject)
	return p.admit(ctx, p.where(func(k *cachedKey) bool { return k.subject == subject }), "")
}

// Unconfirmed returns an address of the entrances for which a code would yield a further one, or "".
func (p *People) Unconfirmed(all []Entrance) string {
	for _, e := range all {
		if slices.ContainsFunc(p.withEmail(e.Person.Email), func(k *cachedKey) bool { return !leadsTo(all, &k.key) }) {
			return e.Person.Email
		}
	}
	return ""
}

// savedSubject is a subject that a provider has authenticated in a browser.
type savedSubject struct {
	Subject string    `json:"subject"` // hashed
	At      time.Time `json:"at"`
}

func savedSubjectKey(browser string) string { return "sign-in-subject." + hashOf(browser) }

// SaveSubject remembers an attempt's subject for CodeAge, so that its browser can name the invited address afterward.
func (p *People) SaveSubject(ctx context.Context, a Attempt) error {
	data, _ := json.Marshal(savedSubject{hashOf(a.Subject), p.Sessions.cfg.Now().UTC()}) // cannot fail
	_, err := p.Codes.Put(ctx, savedSubjectKey(a.Browser), data)
	return err
}

// subjectOf returns the hash of the subject that an attempt's code ties to its address, or "".
func (p *People) subjectOf(ctx context.Context, a Attempt) (string, error) {
	if a.Subject != "" {
		return hashOf(a.Subject), nil
	}
	if !a.UseSavedSubject {
		return "", nil
	}
	value, err := p.Codes.Get(ctx, savedSubjectKey(a.Browser))
	if err != nil && !errors.Is(err, stream.ErrNotFound) {
		return "", err
	}
	var saved savedSubject
	if json.Unmarshal(value.Data, &saved) != nil || p.Sessions.cfg.Now().Sub(saved.At) >= CodeAge {
		return "", ErrExpired
	}
	return saved.Subject, nil
}
