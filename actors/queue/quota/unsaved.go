package quota

import (
	"context"
	"slices"
	"sync"
	"time"
)

// Most owners use little of their budgets. A node therefore counts an owner's messages in memory, and stores them in batches,
// until the budget is nearly spent. Other nodes do not see an unsaved batch, and a crash loses it.
const (
	// batchShare is the part of a budget that a batch may have, as a divisor. A smaller budget has no batches.
	batchShare = 32
	// maxBatch is well below chargesKept, so that a budget recognizes a batch that it already has.
	maxBatch = 64
)

// chargeBatch is what a node knows about one owner's budget today.
type chargeBatch struct {
	stored  int      // the highest count that this node has read or written
	charges []charge // those that the stored budget may lack
}

// unsavedCharges holds a node's batches. It is safe for concurrent use.
type unsavedCharges struct {
	mu       sync.Mutex
	day      tally
	byTenant map[string]*chargeBatch
}

// today returns the current day's batches, and drops any others. The caller must hold mu.
func (u *unsavedCharges) today(now time.Time) map[string]*chargeBatch {
	if u.day.advance(now, 24*time.Hour) || u.byTenant == nil {
		u.byTenant = map[string]*chargeBatch{}
	}
	return u.byTenant
}

// add counts a delivery in memory, once. It returns false if the stored budget must decide.
func (u *unsavedCharges) add(tenant string, c charge, limit int, now time.Time) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	batch := u.today(now)[tenant]
	switch {
	case batch == nil:
		return false
	case slices.Contains(batch.charges, c):
		return true
	case len(batch.charges) >= min(limit/batchShare, maxBatch), inReserve(batch.stored+len(batch.charges), limit):
		return false
	}
	batch.charges = append(batch.charges, c)
	return true
}

// compare notes the state of a stored budget, and returns the charges that it lacks.
func (u *unsavedCharges) compare(tenant string, stored *budget, now time.Time) []charge {
	u.mu.Lock()
	defer u.mu.Unlock()
	batches := u.today(now)
	if batches[tenant] == nil {
		batches[tenant] = new(chargeBatch)
	}
	batch := batches[tenant]
	batch.stored = max(batch.stored, stored.today(now))
	batch.charges = slices.DeleteFunc(batch.charges, stored.charged)
	return slices.Clone(batch.charges)
}

// tenants returns the tenants that have unsaved charges.
func (u *unsavedCharges) tenants(now time.Time) (all []string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for tenant, batch := range u.today(now) {
		if len(batch.charges) > 0 {
			all = append(all, tenant)
		}
	}
	return all
}

// updateBudget is like updateCounter, for an owner's budget. edit gets today's usage, including this node's unsaved charges.
func (a *Accounts) updateBudget(ctx context.Context, tenant string, edit func(*budget) bool) error {
	var written *budget
	err := updateCounter(ctx, a, budgetKey(tenant), func(b *budget) bool {
		for _, c := range a.unsaved.compare(tenant, b, a.Now()) {
			b.add(c)
		}
		written = nil
		if edit(b) {
			written = b
		}
		return written != nil
	})
	if err == nil && written != nil {
		a.unsaved.compare(tenant, written, a.Now())
	}
	return err
}

// Flush stores the charges that are only in memory, before the node stops. It gives up after counterTimeout.
func (a *Accounts) Flush(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, counterTimeout)
	defer cancel()
	for _, tenant := range a.unsaved.tenants(a.Now()) {
		if err := a.updateBudget(ctx, tenant, func(*budget) bool { return true }); err != nil {
			a.Log.Warn().Err(err).Msg("cannot save all message budgets; some owners can send a few more messages today")
			return
		}
	}
}
