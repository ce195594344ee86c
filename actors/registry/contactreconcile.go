package registry

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// ContactWrites is the state that a contact's last change requires of its integrations and mappings.
//
// The record keeps it only until it is reconciled, and it does not apply to what was written after the record. Admins
// and nodes of earlier releases write integrations and mappings directly, and their changes must not be undone.
type ContactWrites struct {
	Integrations       []event.Integration        `json:"integrations,omitempty"`   // of an existing one, only the settings change
	FormerSettings     map[string]json.RawMessage `json:"formerSettings,omitempty"` // of the existing ones, by ID; set by the registry
	Mappings           []event.Mapping            `json:"mappings,omitempty"`
	DeleteIntegrations []string                   `json:"deleteIntegrations,omitempty"`
	DeleteMappings     []string                   `json:"deleteMappings,omitempty"`
	DeleteContact      bool                       `json:"deleteContact,omitempty"` // the contact no longer exists
}

// IsZero reports whether there is nothing to write.
func (p *ContactWrites) IsZero() bool { return !p.stores() && !p.deletes() }

func (p *ContactWrites) stores() bool { return len(p.Integrations)+len(p.Mappings) > 0 }

func (p *ContactWrites) deletes() bool {
	return p.DeleteContact || len(p.DeleteIntegrations)+len(p.DeleteMappings) > 0
}

func (p *ContactWrites) onlyDeletes() bool { return p.deletes() && !p.stores() }

// reconciled returns a shallow copy of the contact without its pending writes.
func (c *Contact) reconciled() *Contact {
	copied := *c
	copied.Pending = ContactWrites{}
	return &copied
}

// Pending returns the revision of each contact that is not reconciled yet, by ID.
func (cs *Contacts) Pending() map[string]uint64 {
	cs.r.mu.RLock()
	defer cs.r.mu.RUnlock()
	all := map[string]uint64{}
	for id, c := range cs.r.index.pendingContacts {
		all[id] = c.Revision
	}
	return all
}

// Obsolete reports whether a contact has removed an integration that is not deleted yet, and its successors exist.
func (cs *Contacts) Obsolete(integration string) bool {
	cs.r.mu.RLock()
	defer cs.r.mu.RUnlock()
	missing := func(in event.Integration) bool { return cs.r.index.entry(in.ID) == nil }
	for _, c := range cs.r.index.pendingContacts {
		if slices.Contains(c.Pending.DeleteIntegrations, integration) {
			return !slices.ContainsFunc(c.Pending.Integrations, missing)
		}
	}
	return false
}

// Reconcile makes a contact's integrations and mappings agree with its record. Any number of nodes may call it
// at any time.
func (cs *Contacts) Reconcile(ctx context.Context, id string) error {
	cs.r.mu.RLock()
	c := cs.r.index.pendingContacts[id]
	cs.r.mu.RUnlock()
	if c == nil {
		return nil
	}
	return cs.reconcile(ctx, c)
}

// reconcile makes the writes that a stored contact requires. Each is chosen from one state of the index, and fails if
// its key has changed since. A slow node therefore cannot repeat a write after a later change has undone it.
func (cs *Contacts) reconcile(ctx context.Context, c *Contact) error {
	for {
		w, err := cs.nextWrite(c)
		if err != nil {
			return err
		}
		if w == nil {
			cs.r.awaitOtherNodes(ctx, configBucket)
			return nil
		}
		if w.data == nil && strings.HasPrefix(w.key.key, integrationPrefix) {
			err := cs.r.remove(ctx, recordKey{secretsBucket, w.key.key})
			if err != nil && !errors.Is(err, ErrNotFound) {
				return err
			}
		}
		w.expiring = c.ForWedding
		if _, err := cs.r.writeAfter(ctx, *w); err != nil && !errors.Is(err, ErrConflict) {
			return err
		}
	}
}

// nextWrite returns the first write that a stored contact still requires, or nil.
//
// A mapping has no effect without its target, so each address starts and stops with one write. New addresses start
// before old ones stop, so that no event is missed.
func (cs *Contacts) nextWrite(c *Contact) (*fencedWrite, error) {
	cs.r.mu.RLock()
	defer cs.r.mu.RUnlock()
	p, own := &c.Pending, contactKey(ContactID(c.Owner))
	current := cs.r.revision(own) == c.Revision
	older := func(key recordKey) bool { return cs.r.lastWriteLocked(key) < c.Revision }
	for _, m := range p.Mappings {
		if key := (recordKey{configBucket, mappingPrefix + m.ID}); older(key) {
			return cs.derivedWrite(key, m)
		}
	}
	for _, in := range p.Integrations {
		key, stored := recordKey{configBucket, integrationPrefix + in.ID}, cs.r.index.entry(in.ID)
		former, existed := p.FormerSettings[in.ID]
		switch {
		case !existed && older(key):
			return cs.derivedWrite(key, in)
		case stored == nil, bytes.Equal(stored.Integration.Settings, in.Settings):
		case older(key), current && bytes.Equal(stored.Integration.Settings, former): // a pause does not cancel the change
			changed := stored.Copy()
			changed.Settings = in.Settings
			return cs.derivedWrite(key, changed)
		}
	}
	for _, id := range p.DeleteIntegrations {
		if key := (recordKey{configBucket, integrationPrefix + id}); cs.r.revision(key) != 0 && (current || older(key)) {
			return cs.derivedWrite(key, nil)
		}
	}
	for _, id := range p.DeleteMappings {
		if key := (recordKey{configBucket, mappingPrefix + id}); cs.r.revision(key) != 0 && older(key) {
			return cs.derivedWrite(key, nil)
		}
	}
	switch {
	case !current, p.IsZero():
		return nil, nil
	case p.DeleteContact:
		return cs.derivedWrite(own, nil)
	}
	return cs.derivedWrite(own, c.reconciled())
}

// derivedWrite returns the write that stores a record, or deletes the key if record is nil. It may use the bucket's
// reserve, because the contact has taken that space and releases it. The caller must hold r.mu.
func (cs *Contacts) derivedWrite(key recordKey, record any) (w *fencedWrite, err error) {
	w = &fencedWrite{key: key, last: cs.r.lastWriteLocked(key), reserved: true}
	if record != nil {
		w.data, err = json.Marshal(record)
	}
	return w, err
}
