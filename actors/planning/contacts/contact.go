package contacts

import (
	"cmp"
	"encoding/json"
	"maps"
	"math"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Contact is a person or a business, with the addresses at which they are reached.
type Contact struct {
	ID         string            `json:"id,omitempty" doc:"Derived from the owner. Ignored in requests."`
	Owner      map[string]string `json:"owner,omitempty" maxProperties:"8" doc:"The supplier or couple, such as supplierId=42. Default: the API key's owner, or else a new supplierId."`
	Name       string            `json:"name,omitempty" maxLength:"200"`
	Role       string            `json:"role,omitempty" maxLength:"80" example:"photographer"`
	Language   string            `json:"language,omitempty" maxLength:"35" example:"de" doc:"The language of messages. If an account has no messages in it, the account's language is used."`
	TimeZone   string            `json:"timeZone,omitempty" maxLength:"64" example:"Europe/Berlin"`
	QuietHours Hours             `json:"quietHours,omitzero" doc:"A daily period in which only cancellations and date changes are sent. It requires a time zone."`
	Prefers    string            `json:"prefers,omitempty" maxLength:"32" example:"email" doc:"The kind of address that gets the messages about weddings. The others are used if it fails, for reminders and for urgent changes. Default: all get every message."`
	Addresses  []ContactAddress  `json:"addresses,omitempty" doc:"In the order in which reminders try them."`
	Revision   uint64            `json:"revision,omitempty" doc:"Changes with the contact. Ignored in requests; use If-Match."`
}

// Hours is a daily period in a contact's time zone. The zero value is no period.
type Hours struct {
	From string `json:"from,omitempty" example:"22:00"`
	To   string `json:"to,omitempty" example:"07:00"`
}

// ContactAddress is one of a contact's addresses.
type ContactAddress struct {
	Address string `json:"address" minLength:"1" maxLength:"254" doc:"An email address or a phone number."`
	Kind    string `json:"kind,omitempty" maxLength:"32" doc:"The contact method, such as email, whatsapp or sms. Default: that of the account."`
	Account string `json:"account,omitempty" maxLength:"64" doc:"The integration that sends the messages. Default: the first in portal.accounts that can send to the address."`

	Integration string `json:"integration,omitempty" doc:"The integration that deliveries to this address name. Ignored in requests."`
	Managed     bool   `json:"managed,omitempty" doc:"False if an admin has created the integration, which the contact then never changes or deletes. Ignored in requests."`
	Verified    bool   `json:"verified,omitempty" doc:"The contact has entered a code that was sent to the address. Ignored in requests."`
	Unreachable string `json:"unreachable,omitempty" doc:"Why messages do not arrive: bounced, complained, opted_out, unsubscribed, disabled, no_account or no_mapping. Ignored in requests."`
}

// Reasons why an address is unreachable, besides those of a tracking.Method.
const (
	reasonDisabled  = "disabled"
	reasonNoAccount = "no_account"
)

// takes reports whether the address is one of the given kind.
func (a *ContactAddress) takes(kind event.AddressKind) bool {
	return contract.ReachByKind(a.Kind).Address == kind
}

// First returns the contact's first address of a kind, or "".
func (c *Contact) First(kind event.AddressKind) string {
	return collect.First(c.Addresses, func(a ContactAddress) bool { return a.takes(kind) }).Address
}

// Get returns the contact with the given ID, if it exists and the editor may see it.
func (s *Service) Get(by Editor, id string) (Contact, bool) {
	record := s.registry.Contacts.Get(id)
	if record == nil || !by.manages(record.Owner, record.ChargedTo) {
		return Contact{}, false
	}
	return s.view(by, record), true
}

// Of returns an owner's contact. Its ID is empty if there is none, or if the editor may not see it.
func (s *Service) Of(by Editor, owner map[string]string) Contact {
	c, _ := s.Get(by, registry.ContactID(owner))
	return c
}

// NameOf returns the name in an owner's contact, or "".
func (s *Service) NameOf(owner map[string]string) string {
	if len(owner) == 0 {
		return ""
	}
	if record := s.registry.Contacts.Get(registry.ContactID(owner)); record != nil {
		return record.Name
	}
	return ""
}

// EverStored reports whether an owner has a contact, or had one that was deleted.
func (s *Service) EverStored(owner map[string]string) bool {
	return s.registry.Contacts.EverStored(registry.ContactID(owner))
}

// Query selects contacts. Empty fields match everything.
type Query struct {
	Text  string            // words from the name, role, owner or addresses, or one address in any spelling
	Owner map[string]string // variables that the owner must have
	After string            // the last ID of the previous page
	Limit int

	NoCouples bool
}

// List returns the matching contacts that the editor may see, sorted by ID.
func (s *Service) List(by Editor, q Query) []Contact {
	wanted := func(record *registry.Contact) bool {
		if q.NoCouples && facts.Owner(record.Owner).Couple() != "" {
			return false
		}
		return (len(q.Owner) == 0 || facts.Owner(q.Owner).Includes(record.Owner)) && by.manages(record.Owner, record.ChargedTo)
	}
	words, all := searchWords(q.Text), []Contact{}
	sought, _ := address.Parse(q.Text, by.Country) // most searches are not for an address
	expected, mayMatch := q.Limit, s.sieve(words, sought.Value)
	if expected <= 0 || len(words) > 0 {
		expected = math.MaxInt
	}
	for record := range s.registry.Contacts.After(q.After, expected, wanted) {
		if !mayMatch(record) {
			continue
		}
		if c := s.view(by, record); c.matches(words, sought.Value) {
			if all = append(all, c); len(all) == q.Limit {
				break
			}
		}
	}
	return all
}

// view combines a stored contact with its owner's integrations.
func (s *Service) view(by Editor, record *registry.Contact) Contact {
	return s.combine(by, record, s.integrationsOf(record))
}

func (s *Service) combine(by Editor, record *registry.Contact, integrations []event.Integration) Contact {
	c := Contact{
		ID: registry.ContactID(record.Owner), Owner: maps.Clone(record.Owner), Name: record.Name, Role: record.Role, Revision: record.Revision,
		Language: record.Language, TimeZone: record.TimeZone, QuietHours: Hours{record.QuietFrom, record.QuietTo}, Prefers: record.Prefers,
	}
	for _, in := range integrations {
		if isAddress(&in) && by.manages(in.Owner, in.ChargedTo) {
			c.Addresses, c.Revision = append(c.Addresses, s.describe(record, &in)), max(c.Revision, in.Revision)
		}
	}
	return c
}

// isAddress reports whether an integration is an address, rather than a system or an account.
func isAddress(in *event.Integration) bool { return in.Account != "" }

// linkOf returns a copy of an integration's link, which is zero if it has none. record may be nil.
func linkOf(record *registry.Contact, integration string) registry.ContactLink {
	return collect.First(cmp.Or(record, &registry.Contact{}).Links, func(l registry.ContactLink) bool { return l.Integration == integration })
}

func (s *Service) describe(record *registry.Contact, in *event.Integration) ContactAddress {
	link := linkOf(record, in.ID)
	a := ContactAddress{
		Address: setting(in, settingTo), Kind: contract.ReachOf(in.Category).Kind, Account: in.Account,
		Integration: in.ID, Managed: link.Own, Verified: link.Verified, Unreachable: s.suppressionReason(in.ID),
	}
	_, hasAccount := s.registry.Lookup(in.Account)
	switch {
	case a.Unreachable != "":
	case in.Disabled:
		a.Unreachable = reasonDisabled
	case !hasAccount:
		a.Unreachable = reasonNoAccount
	case link.Own && len(s.mappingsOf(record, in.ID)) == 0 && len(s.registry.MappingsTo(in.ID)) == 0:
		a.Unreachable = messaging.ReasonNoMapping
	}
	return a
}

// suppressionReason returns why an integration's address is known to fail, or "".
func (s *Service) suppressionReason(integration string) string {
	if s.weddings == nil {
		return ""
	}
	m, _ := s.weddings.Directory().Describe(tracking.Address{Integration: integration})
	return m.Unreachable
}

// OfIntegration returns the ID of the contact that an integration belongs to, or "".
func (s *Service) OfIntegration(in *event.Integration) string {
	if id := registry.ContactID(in.Owner); linkOf(s.registry.Contacts.Get(id), in.ID).Own {
		return id
	}
	return ""
}

// Verified reports whether an integration is an address that its owner has verified.
func (s *Service) Verified(in *event.Integration) bool {
	return linkOf(s.registry.Contacts.Get(registry.ContactID(in.Owner)), in.ID).Verified
}

// OfMapping returns the ID of the contact that a mapping belongs to, or "".
func (s *Service) OfMapping(m *event.Mapping) string {
	if len(m.Targets) != 1 {
		return ""
	}
	if e, ok := s.registry.Lookup(m.Targets[0].Integration); ok {
		if id := registry.ContactID(e.Integration.Owner); slices.Contains(linkOf(s.registry.Contacts.Get(id), e.Integration.ID).Mappings, m.ID) {
			return id
		}
	}
	return ""
}

// The settings that an integration keeps apart from its account.
const (
	settingTo       = "to"
	settingLanguage = "language"
	settingZone     = "time_zone"
)

// setting returns the text of one of an integration's own settings.
func setting(in *event.Integration, name string) (text string) {
	var all map[string]json.RawMessage
	if json.Unmarshal(in.Settings, &all) == nil && json.Unmarshal(all[name], &text) != nil {
		return string(all[name]) // a number, or nothing
	}
	return text
}

// setSetting changes one of an integration's settings. An empty value removes it.
func setSetting(in *event.Integration, name, value string) {
	all := map[string]json.RawMessage{}
	_ = json.Unmarshal(in.Settings, &all) // a new integration has none
	if all[name], _ = json.Marshal(value); value == "" {
		delete(all, name)
	}
	in.Settings, _ = json.Marshal(all) // the values are valid JSON
}
