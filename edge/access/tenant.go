package access

import (
	"cmp"
	"context"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// Quota stores the records that count toward an owner's limits, in the keyring's bucket. *registry.Registry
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
// resources, but that does not show them to the owner whom those variables name. The caller must therefore be the
// tenant, a part of the tenant, or an owner that the tenant is a part of.
func (c *Caller) Manages(owner map[string]string, chargedTo string) bool {
	if !c.Owns(owner) {
		return false
	}
	shared := 0
	for pair := range strings.SplitSeq(chargedTo, ",") {
		if name, value, ok := strings.Cut(pair, "="); ok && c.owner[name] == value {
			shared++
		}
	}
	return chargedTo == "" || event.AgencyOf(owner) != "" || shared == len(c.owner) || shared == strings.Count(chargedTo, ",")+1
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
