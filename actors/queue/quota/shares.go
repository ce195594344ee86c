package quota

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
)

// Each owner may use a share of the work queue (queue.go) and of the dead letters (dead.go).
//
// The log is the only record of what an owner uses, so a restart, a takeover or a removal needs no bookkeeping. A node
// measures the owner's usage and grants itself credit: the room that is left, but at most one step. Writes use up
// the credit without a request to the log, and the node measures again when none is left. Nodes do not know each
// other's credit, so each further node can exceed a share by one step and one entry.

// shareSteps is the number of steps in a share.
const shareSteps = 16

// Shares limits how much of the work queue and the dead letters each owner uses. Its methods may be called concurrently.
type Shares struct {
	*deps.Common
	ctx         context.Context
	reached     *prometheus.CounterVec
	queue, dead *sharedPart
}

// NewShares returns Shares that follow changes to the registry until ctx is done. reached counts the times that a
// share was full, by setting.
func NewShares(ctx context.Context, common *deps.Common, limits event.OwnerLimits, reached *prometheus.CounterVec) *Shares {
	s := &Shares{Common: common, ctx: ctx, reached: reached}
	s.queue = newSharedPart(s, "owners.queuePercent", limits.QueuePercent, s.Journal.Work.QueueUsage)
	s.dead = newSharedPart(s, "owners.deadPercent", limits.DeadPercent, s.Journal.Work.DeadUsage)
	return s
}

// sharedPart is a part of the log in which each owner has a share.
type sharedPart struct {
	shares   *Shares
	setting  string
	percent  int
	newUsage func() *workqueue.Usage
	listed   sync.Once // see listIntegrations

	mu       sync.Mutex
	byTenant map[string]*share
	// byIntegration keeps a deleted integration until it has no entries, so that deleting it does not free its share.
	byIntegration map[string]*share
}

func newSharedPart(s *Shares, setting string, percent int, newUsage func() *workqueue.Usage) *sharedPart {
	return &sharedPart{shares: s, setting: setting, percent: percent, newUsage: newUsage, byTenant: map[string]*share{}, byIntegration: map[string]*share{}}
}

// share is one owner's share of a part, as this node sees it.
type share struct {
	part   *sharedPart
	tenant string
	lock   *semaphore.Weighted // a lock that yields to a context; its holder may measure and use usage
	usage  *workqueue.Usage

	// part.mu guards the remaining fields. Sizes are in bytes.
	integrations []string
	credit       int64     // may be written before the next measurement; negative if more was written
	reserved     int64     // may be written at any moment
	written      int64     // all that this node has written
	measured     bool      // the work queue share has been measured
	fullAt       time.Time // when a measurement last found the work queue share full
}

// shareOf returns the share to which an integration's entries count, or nil if they are not limited.
func (p *sharedPart) shareOf(id string) *share {
	if p.percent >= 100 {
		return nil
	}
	if entry, ok := p.shares.Registry.Lookup(id); ok {
		return p.assign(id, entry.Integration.Tenant())
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.byIntegration[id]
}

// assign notes the owner of an integration and returns the owner's share. An empty tenant has none.
func (p *sharedPart) assign(id, tenant string) *share {
	p.mu.Lock()
	defer p.mu.Unlock()
	if sh := p.byIntegration[id]; sh != nil {
		if sh.tenant == tenant {
			return sh
		}
		sh.integrations = slices.DeleteFunc(sh.integrations, func(other string) bool { return other == id })
		delete(p.byIntegration, id)
	}
	if tenant == "" {
		return nil
	}
	sh := p.byTenant[tenant]
	if sh == nil {
		sh = &share{part: p, tenant: tenant, lock: semaphore.NewWeighted(1), usage: p.newUsage()}
		p.byTenant[tenant] = sh
	}
	sh.integrations, p.byIntegration[id] = append(sh.integrations, id), sh
	return sh
}

// listIntegrations assigns all integrations, including those for which this node has written nothing, and follows
// later changes. Listing is slow, so it happens only once, when an owner may first be near its limit.
func (p *sharedPart) listIntegrations() {
	p.listed.Do(func() {
		registry := p.shares.Registry
		context.AfterFunc(p.shares.ctx, registry.Subscribe(func(id string) { p.shareOf(id) }))
		for _, in := range registry.Integrations() {
			p.assign(in.ID, in.Tenant())
		}
	})
}

// limit returns the size of the share.
func (sh *share) limit() int64 { return sh.usage.Capacity() / 100 * int64(sh.part.percent) }

// step returns the most credit that one measurement grants.
func (sh *share) step() int64 { return sh.limit() / shareSteps }

// room measures how much of the share is neither used nor reserved, up to want bytes. The result is negative if the
// owner is above the limit. The caller must hold the lock.
func (sh *share) room(ctx context.Context, want int64) (int64, error) {
	p := sh.part
	p.mu.Lock()
	before := sh.written
	p.mu.Unlock()
	left := func(used int64) int64 {
		p.mu.Lock()
		defer p.mu.Unlock()
		return min(want, sh.limit()-used-sh.reserved-(sh.written-before)) // the measurement may have missed concurrent writes
	}
	total, err := sh.usage.Total(ctx)
	if err != nil {
		return 0, err
	}
	if left(total) == want { // there is room even if everything in this part belongs to the owner
		return want, nil
	}
	used, err := sh.measure(ctx)
	return left(used), err
}

// measure returns the size of the owner's entries in the log.
func (sh *share) measure(ctx context.Context) (used int64, err error) {
	p := sh.part
	p.listIntegrations()
	p.mu.Lock()
	ids, idle := slices.Clone(sh.integrations), sh.reserved == 0
	p.mu.Unlock()
	sizes, err := sh.usage.Measure(ctx, ids)
	if err != nil {
		return 0, err
	}
	for _, id := range ids {
		used += sizes[id]
		if idle && sizes[id] == 0 && p.shares.Registry.Deleted(id) {
			p.assign(id, "")
			p.shareOf(id) // in case it has just been created again
		}
	}
	return used, nil
}

// Reservation is room in a share for an entry that may be written. The zero value reserves nothing.
type Reservation struct {
	share *share
	size  int64
}

// reserve uses up credit for an entry. The caller must hold part.mu.
func (sh *share) reserve(size int64) Reservation {
	sh.credit -= size
	sh.reserved += size
	return Reservation{sh, size}
}

// Release ends the reservation. If the entry was not written, its credit can be used again.
func (r Reservation) Release(written bool) {
	sh := r.share
	if sh == nil {
		return
	}
	sh.part.mu.Lock()
	defer sh.part.mu.Unlock()
	sh.reserved -= r.size
	if written {
		sh.written += r.size
	} else {
		sh.credit += r.size
	}
}
