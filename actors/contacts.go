package actors

import (
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/registry"
)

// Contacts reads and changes contacts; see [System.Contacts].
type Contacts = contacts.Service

// The arguments and results of the methods of [Contacts].
type (
	// Contact is a person or a business, with the addresses at which they are reached.
	Contact = contacts.Contact
	// ContactAddress is one of a contact's addresses.
	ContactAddress = contacts.ContactAddress
	// ContactHours is a daily period in a contact's time zone.
	ContactHours = contacts.Hours
	// ContactAccount is an integration through which contacts are reached.
	ContactAccount = contacts.Account
	// ContactEditor describes who makes a request, and the settings that apply to it.
	ContactEditor = contacts.Editor
	// ContactQuery selects contacts.
	ContactQuery = contacts.Query
	// ContactClaim is an address that its owner has entered.
	ContactClaim = contacts.Claim
	// ContactCorrection is a participant's correct address.
	ContactCorrection = contacts.Correction
	// ContactPreferences says which updates an address or a system gets, and when.
	ContactPreferences = contacts.Preferences
	// ContactSubscription is an address with its owner's choices.
	ContactSubscription = contacts.Subscription
)

// Errors of the methods of [Contacts].
var (
	ErrNoContact     = contacts.ErrNotFound
	ErrContactExists = contacts.ErrExists
)

// Contacts returns the directory of people and businesses.
func (s *System) Contacts() *Contacts { return s.contacts }

// NewContacts returns the contacts in a registry, for a program that has no System. w may be nil.
func NewContacts(r *registry.Registry, w *Weddings) *Contacts { return contacts.New(r, w) }
