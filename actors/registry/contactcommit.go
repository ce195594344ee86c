package registry

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// commitTimeout limits a commit and its reconciliation, which continue if the caller goes away.
const commitTimeout = 10 * time.Second

// Commit stores a contact with one compare-and-swap, and then reconciles its integrations and mappings with
// c.Pending. The caller must not use c afterwards.
//
// Nothing is stored if it returns an *InvalidError, an *event.OwnerLimitError or ErrConflict. The last means that the
// contact, or a record in c.Pending, has changed since it was read; by then this node has the newer one. After any
// other error the change may be stored, and [Contacts.Reconcile] completes it.
//
// admit may be nil. It is called after all checks, and nothing is stored if it fails. It must not write to the registry.
func (cs *Contacts) Commit(ctx context.Context, c *Contact, admit func() error) error {
	for _, tenant := range slices.Sorted(maps.Keys(cs.growth(c))) {
		unlock, err := cs.r.Quota.lock(ctx, tenant)
		if err != nil {
			return err
		}
		defer unlock() //nolint:gocritic // every tenant stays locked until the contact is stored
	}
	key := contactKey(ContactID(c.Owner))
	last := cs.r.lastWrite(key)
	if err := cs.check(c); err != nil {
		return err
	}
	data, err := json.Marshal(c)
	if err != nil {
		return err
	}
	if admit != nil {
		if err := admit(); err != nil {
			return err
		}
	}
	for _, id := range c.Pending.DeleteIntegrations {
		if err := cs.r.disconnect(ctx, id); err != nil { // a vendor can refuse, which reconciling must not
			return err
		}
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), commitTimeout)
	defer cancel()
	c.Revision, err = cs.r.writeAfter(ctx, fencedWrite{key: key, last: last, data: data, reserved: cs.freesRoom(c)})
	if err != nil {
		return err
	}
	return cs.reconcile(ctx, c)
}

// freesRoom reports whether a change only deletes, or only starts the contact's expiry. No size limit refuses it.
func (cs *Contacts) freesRoom(c *Contact) bool {
	stored := cs.Get(ContactID(c.Owner))
	startsExpiry := stored != nil && stored.UnusedSince.IsZero() && !c.UnusedSince.IsZero()
	return startsExpiry || c.Pending.onlyDeletes()
}

// check makes every check that could refuse one of a contact's writes, and completes the pending records.
func (cs *Contacts) check(c *Contact) error {
	if err := cs.checkUnchanged(contactKey(ContactID(c.Owner)), c.Revision); err != nil {
		return err
	}
	p := &c.Pending
	for i := range p.Integrations {
		if err := cs.checkPendingIntegration(p, &p.Integrations[i]); err != nil {
			return err
		}
	}
	for i := range p.Mappings {
		m := &p.Mappings[i]
		m.V = event.Version
		if err := cs.checkUnchanged(recordKey{configBucket, mappingPrefix + m.ID}, m.Revision); err != nil {
			return err
		}
		if _, err := checkMapping(*m, cs.r.vendorOf); err != nil {
			return err
		}
	}
	for tenant, growth := range cs.growth(c) {
		if limit := cs.r.Quota.exceeded(tenant, growth); limit != nil {
			cs.r.Quota.refused.WithLabelValues(limit.Setting).Inc()
			return limit
		}
	}
	return nil
}

func (cs *Contacts) checkPendingIntegration(p *ContactWrites, in *event.Integration) error {
	key := recordKey{configBucket, integrationPrefix + in.ID}
	stored, exists := cs.r.Lookup(in.ID)
	if err := cs.checkUnchanged(key, in.Revision); err != nil {
		return err
	}
	if cs.r.Deleted(in.ID) {
		return fmt.Errorf("%s: %w", key.key, ErrConflict)
	}
	if err := cs.r.check(in); err != nil {
		return &InvalidError{What: "integration", ID: in.ID, Err: err}
	}
	if exists {
		collect.Put(&p.FormerSettings, in.ID, stored.Integration.Settings)
	} else {
		in.V, in.Created = event.Version, cs.r.config.Now().UTC()
	}
	return nil
}

// checkUnchanged returns ErrConflict unless a record has the given revision, which is 0 if it does not exist.
func (cs *Contacts) checkUnchanged(key recordKey, revision uint64) error {
	if err := cs.r.writable(key); err != nil {
		return err
	}
	cs.r.mu.RLock()
	defer cs.r.mu.RUnlock()
	if cs.r.revision(key) != revision {
		return fmt.Errorf("%s: %w", key.key, ErrConflict)
	}
	return nil
}

// growth returns what a contact would add to the usage of each tenant once it is reconciled. An owner who is
// above a limit can still remove an address.
func (cs *Contacts) growth(c *Contact) map[string]usage {
	if cs.freesRoom(c) {
		return nil
	}
	all := map[string]usage{}
	add := func(tenant string, growth usage) {
		sum := all[tenant]
		sum.integrations += growth.integrations
		sum.mappings += growth.mappings
		sum.config += growth.config
		all[tenant] = sum
	}
	for _, in := range c.Pending.Integrations {
		add(in.Tenant(), cs.r.Quota.integrationGrowth(in))
	}
	for _, m := range c.Pending.Mappings {
		add(m.ChargedTo, cs.r.Quota.mappingGrowth(m))
	}
	switch stored := cs.Get(ContactID(c.Owner)); {
	case c.Pending.DeleteContact:
	case stored == nil:
		add(c.ChargedTo, usage{config: jsonSize(c.reconciled()) + recordOverhead})
	default:
		add(c.ChargedTo, usage{config: jsonSize(c.reconciled()) - jsonSize(stored)})
	}
	delete(all, "")
	return all
}
