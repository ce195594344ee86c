package team

import (
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Contacts knows the roles that people have unless a wedding gives them another.
type Contacts interface {
	// ContactRole returns the role in a person's contact, or "". See Participant.PersonKey.
	ContactRole(person string) string
}

// SameRole reports whether two names mean the same role. Case, accents and punctuation are ignored.
func SameRole(a, b string) bool { return a != "" && b != "" && facts.Slug(a) == facts.Slug(b) }

// MayBeSameRole reports whether two names mean the same role, or either is empty.
func MayBeSameRole(a, b string) bool { return a == "" || b == "" || SameRole(a, b) }

// OwnRole returns the role that was given in the wedding, or "".
func (p *Participant) OwnRole() string {
	if p.RoleFromContact {
		return ""
	}
	return p.Role
}

// ResolveRoles gives the participants who have no role of their own that of their contact.
func (tm Team) ResolveRoles(contacts Contacts) {
	for _, p := range tm {
		if !p.Removed.IsZero() {
			p = p.Former
		}
		if p != nil && p.OwnRole() == "" {
			p.Role = contacts.ContactRole(p.PersonKey())
			p.RoleFromContact = p.Role != ""
		}
	}
}

// HashRoles returns a hash of the roles in some people's contacts. It is never empty.
func HashRoles(contacts Contacts, people []string) string {
	var text strings.Builder
	for _, person := range people {
		if role := contacts.ContactRole(person); role != "" {
			text.WriteString(person + " " + role + "\n")
		}
	}
	return facts.Hash("roles\n" + text.String())
}
