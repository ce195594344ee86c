package registry

import (
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/stream"
)

const contactPrefix = "contact."

// Contact is the stored record of a person or a business. Only contacts.Service writes it.
//
// Once it is reconciled, each address is only in an integration's settings, where every release looks for it.
// The links are here and not in the integrations and mappings, because earlier releases drop unknown fields.
type Contact struct {
	V         int               `json:"v"`
	Owner     map[string]string `json:"owner"`
	ChargedTo string            `json:"chargedTo"` // the tenant whose limits the record counts toward
	Name      string            `json:"name,omitempty"`
	Role      string            `json:"role,omitempty"`
	Language  string            `json:"language,omitempty"`
	TimeZone  string            `json:"timeZone,omitempty"`
	QuietFrom string            `json:"quietFrom,omitempty"`
	QuietTo   string            `json:"quietTo,omitempty"`
	Prefers   string            `json:"prefers,omitempty"`  // a kind of method, such as email
	Links     []ContactLink     `json:"links,omitempty"`    // in the order of reminders
	Replaced  []string          `json:"replaced,omitempty"` // former phone numbers, oldest first
	Given     map[string]string `json:"given,omitempty"`    // by kind of address, the last one that came with a participant
	Pending   ContactWrites     `json:"pending,omitzero"`

	// ForWedding is set if the contact was created for a wedding's couple. It then expires, and so do its delete markers.
	ForWedding  bool      `json:"forWedding,omitempty"`
	UnusedSince time.Time `json:"unusedSince,omitzero"` // when such a contact was first found without a wedding

	Revision uint64 `json:"-"` // 0 if not stored yet
}

// ContactLink connects a contact to one of its owner's integrations.
type ContactLink struct {
	Integration string   `json:"integration"`
	Own         bool     `json:"own,omitempty"`      // the integration belongs to the contact, and not to an admin
	Verified    bool     `json:"verified,omitempty"` // the owner has entered a code that was sent to the address
	Mappings    []string `json:"mappings,omitempty"` // the mappings to the integration that belong to the contact
}

// ContactID returns the ID of an owner's contact.
func ContactID(owner map[string]string) string {
	sum := sha256.Sum256([]byte(event.TenantOf(owner)))
	return "con_" + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:10]))
}

func contactKey(id string) recordKey { return recordKey{configBucket, contactPrefix + id} }

// Position returns the index of an integration's link, or the number of links if it has none.
func (c *Contact) Position(integration string) int {
	if at := slices.IndexFunc(c.Links, func(l ContactLink) bool { return l.Integration == integration }); at >= 0 {
		return at
	}
	return len(c.Links)
}

// Clone returns a copy that the caller may modify, except for the contents of Pending.
func (c *Contact) Clone() *Contact {
	copied := *c
	copied.Owner, copied.Given = maps.Clone(c.Owner), maps.Clone(c.Given)
	copied.Links, copied.Replaced = slices.Clone(c.Links), slices.Clone(c.Replaced)
	for i := range copied.Links {
		copied.Links[i].Mappings = slices.Clone(c.Links[i].Mappings)
	}
	return &copied
}

// Contacts stores the records of contacts, and derives their integrations and mappings from them.
type Contacts struct{ r *Registry }

// Get returns the contact with the given ID, or nil. The result is shared and must not be modified.
func (cs *Contacts) Get(id string) *Contact {
	cs.r.mu.RLock()
	defer cs.r.mu.RUnlock()
	if c := cs.r.index.contacts[id]; c != nil && !c.Pending.DeleteContact {
		return c
	}
	return nil
}

// EverStored reports whether a contact exists or was deleted.
func (cs *Contacts) EverStored(id string) bool { return cs.r.lastWrite(contactKey(id)) != 0 }

// All returns all contacts, in no particular order. They are shared and must not be modified.
func (cs *Contacts) All() []*Contact {
	cs.r.mu.RLock()
	defer cs.r.mu.RUnlock()
	all := slices.Collect(maps.Values(cs.r.index.contacts))
	return slices.DeleteFunc(all, func(c *Contact) bool { return c.Pending.DeleteContact })
}

// decodeContact decodes a change of a contact. It returns nil for a deletion.
func decodeContact(id string, change stream.Change) (*Contact, error) {
	if change.Deleted {
		return nil, nil
	}
	c := &Contact{Revision: change.Revision}
	if err := decodeRecord(change.Data, c, &c.V); err != nil {
		return nil, err
	}
	if ContactID(c.Owner) != id {
		return nil, fmt.Errorf("the record has a different owner, %.80q", event.TenantOf(c.Owner))
	}
	return c, nil
}

// setContact adds or replaces a contact, or removes it if c is nil.
func (x *index) setContact(id string, c *Contact) bool {
	if x.contacts[id] = c; c == nil {
		delete(x.contacts, id)
	}
	x.suppliers.setContact(id, c)
	delete(x.pendingContacts, id)
	if c != nil && !c.Pending.IsZero() {
		x.pendingContacts[id] = c
	}
	return true
}

// roleAt returns the role of the contact that is stored under a key, or "" for any other record.
func (x *index) roleAt(key string) string {
	id, isContact := strings.CutPrefix(key, contactPrefix)
	if c := x.contacts[id]; isContact && c != nil {
		return c.Role
	}
	return ""
}

// MappingsTo returns a copy of each mapping whose only target is the given integration, sorted by ID.
func (r *Registry) MappingsTo(integration string) []event.Mapping {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return appendMappings(nil, slices.Values(r.index.mappingsTo[integration]))
}
