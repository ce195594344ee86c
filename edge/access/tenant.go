package access

import (
	"cmp"
	"context"

	"github.com/wedsync/wedsync/actors/event"
)

// Quota stores the records that count toward an owner's limits, in the keyring's bucket. *registry.Quota
// implements it.
type Quota interface {
	// CreateCharged fails with an [*event.OwnerLimitError] if the tenant has no room for the record.
	CreateCharged(ctx context.Context, tenant, key string, data []byte) error
	DeleteCharged(ctx context.Context, tenant, key string) error
}

// Tenant returns the owner whose limits apply to what the caller stores, or "" if the caller is not bound to an
// owner. A key that a bound key created has its creator's tenant, even if it has more owner variables.
func (c *Caller) Tenant() string { return cmp.Or(c.chargedTo, event.TenantOf(c.owner)) }

// Manages is like Owns, for a resource that records which tenant stored it. An owner can add variables to her
// resources, but that does not show them to the owner whom those variables name. The caller's tenant must therefore be
// the resource's, a part of it, or an owner that it is a part of.
func (c *Caller) Manages(owner map[string]string, chargedTo string) bool {
	if !c.Owns(owner) {
		return false
	}
	tenant := c.Tenant()
	if tenant == "" || chargedTo == "" {
		return true
	}
	if chargedTo == tenant || event.AgencyOf(owner) != "" {
		return true
	}
	own, other := event.OwnerOfTenant(tenant), event.OwnerOfTenant(chargedTo)
	return isPartOf(own, other) || isPartOf(other, own)
}

// isPartOf reports whether part has all the variables of whole.
func isPartOf(part, whole map[string]string) bool {
	for name, id := range whole {
		if got, ok := part[name]; !ok || got != id {
			return false
		}
	}
	return true
}

// create stores a record, and charges it to the tenant, if there is one.
func (r *Keyring) create(ctx context.Context, tenant, key string, data []byte) error {
	if tenant != "" && r.cfg.Quota != nil {
		return r.cfg.Quota.CreateCharged(ctx, tenant, key, data)
	}
	_, err := r.cfg.Bucket.Create(ctx, key, data)
	return err
}

// delete deletes a record, and charges its delete marker to the tenant, if there is one.
func (r *Keyring) delete(ctx context.Context, tenant, key string) error {
	if tenant != "" && r.cfg.Quota != nil {
		return r.cfg.Quota.DeleteCharged(ctx, tenant, key)
	}
	return r.cfg.Bucket.Delete(ctx, key)
}

// tenantOf returns the tenant of the stored key with the given id, or "" if it has none.
func (r *Keyring) tenantOf(id string) string {
	if k := r.all()[id]; k != nil {
		return k.caller.Tenant()
	}
	return ""
}
