package actors

import (
	"context"
	"errors"
	"time"

	"github.com/wedsync/wedsync/actors/internal/contacts"
	"github.com/wedsync/wedsync/actors/internal/deps"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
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

// adoptRetry is the wait after contacts could not be adopted.
const adoptRetry = time.Minute

// adoptContacts creates the contacts for the addresses that earlier releases have stored.
func (s *System) adoptContacts(ctx context.Context) {
	for {
		adopted, err := s.contacts.Adopt(ctx, s.common.ConfigBucket().Patient())
		if adopted > 0 {
			s.log.Info().Int("contacts", adopted).Msg("adopted contacts from an earlier release")
		}
		if err == nil || ctx.Err() != nil || errors.Is(err, journal.ErrClosed) {
			return
		}
		s.log.Warn().Err(err).Msg("cannot adopt all contacts from an earlier release; they still get their messages; retrying")
		if !deps.Pause(ctx, adoptRetry) {
			return
		}
	}
}

// repairEvery is how often a node looks for changes of contacts that were interrupted.
const repairEvery = time.Second

// repairContacts reconciles each contact that has been pending since the previous look, until ctx is done.
func (s *System) repairContacts(ctx context.Context) {
	previous := s.cfg.Registry.PendingContacts()
	for {
		pending := s.cfg.Registry.PendingContacts()
		for id, revision := range pending {
			if previous[id] != revision {
				continue // its request is probably still running
			}
			if err := s.cfg.Registry.ReconcileContact(ctx, id); err != nil && ctx.Err() == nil {
				s.log.Warn().Err(err).Str("contact", id).Msg("cannot complete an interrupted change of a contact; retrying")
			}
		}
		previous = pending
		if !deps.Pause(ctx, repairEvery) {
			return
		}
	}
}
