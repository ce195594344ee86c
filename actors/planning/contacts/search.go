package contacts

import (
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// searchWords returns the words that a contact must have.
func searchWords(text string) []string {
	words := strings.Fields(facts.Fold(text))
	for i, word := range words {
		if len(word) > 1 && strings.Trim(word, "0123456789") == "" {
			words[i] = strings.TrimPrefix(word, "0") // stored numbers have no trunk prefix
		}
	}
	return words
}

// matches reports whether the contact has all of some words, or the address that is sought.
func (c *Contact) matches(words []string, sought string) bool {
	texts := []string{c.Name, c.Role, event.TenantOf(c.Owner)}
	for _, a := range c.Addresses {
		if address.Same(a.Address, sought) {
			return true
		}
		texts = append(texts, a.Address)
	}
	text := facts.Fold(strings.Join(texts, " "))
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
}

// sieve returns a function that rules out most of the contacts that do not match, without decoding their addresses.
func (s *Service) sieve(words []string, sought string) (mayMatch func(*registry.Contact) bool) {
	if len(words) == 0 {
		return func(*registry.Contact) bool { return true }
	}
	mentions := s.registry.Owners.Mentioning(words, sought)
	return func(record *registry.Contact) bool {
		owner := event.TenantOf(record.Owner)
		text := facts.Fold(record.Name + " " + record.Role + " " + owner)
		lacks := func(word string) bool {
			return !strings.Contains(text, word) && !mentions[registry.Mention{Owner: owner, Word: word}]
		}
		return !record.Pending.IsZero() || !slices.ContainsFunc(words, lacks)
	}
}
