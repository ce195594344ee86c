package roster

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"
	"weak"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// cacheLife limits how long a lost notification leaves a name out of date, and how long an unused cache watches weddings.
const cacheLife = 30 * time.Minute

// Details is what the weddings say about a supplier.
type Details struct{ Name, Role, Phone string }

// Source provides the caller's weddings.
type Source interface {
	// Read returns the details of each owner. It calls reading with the position of an owner and the key of a wedding before it
	// reads that wedding for the owner. It has a timeout of its own.
	Read(ctx context.Context, owners []string, reading func(i int, key string)) ([]Details, error)
	// WatchKey calls changed when a wedding has been saved; see weddings.Client.
	WatchKey(key string, changed func()) (stop func())
}

// Cache keeps suppliers' details until their weddings change. The zero value is empty. It is safe for concurrent use.
type Cache struct {
	mu       sync.Mutex
	byAgency map[string]*agencyCache
}

// agencyCache has the details in one agency's weddings, or in all weddings.
type agencyCache struct {
	lock    chan struct{} // guards the other fields; a channel, so that waiting can be cancelled
	details map[string]*cachedDetails
	saves   map[string]*atomic.Uint64 // by the key of each watched wedding
	unwatch []func()
}

// cachedDetails is the details of one supplier, without case and accents.
type cachedDetails struct {
	Details
	workload int
	sources  []*atomic.Uint64 // the saves of the weddings that were read
	saves    uint64           // their sum at that time
}

func (d *cachedDetails) isCurrent(workload int) bool {
	if d == nil || d.workload != workload {
		return false
	}
	var saves uint64
	for _, source := range d.sources {
		saves += source.Load()
	}
	return saves == d.saves
}

func (c *Cache) of(agency string) *agencyCache {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byAgency == nil {
		c.byAgency = map[string]*agencyCache{}
	}
	if c.byAgency[agency] == nil {
		c.byAgency[agency] = &agencyCache{lock: make(chan struct{}, 1)}
	}
	return c.byAgency[agency]
}

// complete adds their details to some suppliers, and reads those that are missing or out of date.
func (c *agencyCache) complete(ctx context.Context, source Source, suppliers []*supplier) error {
	select {
	case c.lock <- struct{}{}:
		defer func() { <-c.lock }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if c.details == nil {
		c.open()
	}
	unknown := slices.DeleteFunc(slices.Clone(suppliers), func(s *supplier) bool { return c.details[s.Owner].isCurrent(s.workload) })
	// Each letter of a search cancels the previous request, whose reads the next one needs.
	if err := c.read(context.WithoutCancel(ctx), source, unknown); err != nil {
		return err
	}
	for _, s := range suppliers {
		d := c.details[s.Owner]
		s.name, s.role, s.phone = cmp.Or(s.name, d.Name), cmp.Or(s.role, d.Role), d.Phone
	}
	return nil
}

// open begins a period of cacheLife. The caller must hold the lock.
func (c *agencyCache) open() {
	c.details, c.saves = map[string]*cachedDetails{}, map[string]*atomic.Uint64{}
	cache := weak.Make(c) // the timer must not keep a stopped node in memory
	time.AfterFunc(cacheLife, func() {
		if c := cache.Value(); c != nil {
			c.clear()
		}
	})
}

func (c *agencyCache) clear() {
	c.lock <- struct{}{}
	defer func() { <-c.lock }()
	for _, stop := range c.unwatch {
		stop()
	}
	c.details, c.saves, c.unwatch = nil, nil, nil
}

// read stores the details of some suppliers. The caller must hold the lock.
func (c *agencyCache) read(ctx context.Context, source Source, suppliers []*supplier) error {
	found := make([]cachedDetails, len(suppliers))
	details, err := source.Read(ctx, owners(suppliers), func(i int, key string) {
		saves := c.watch(source, key)
		found[i].sources = append(found[i].sources, saves)
		found[i].saves += saves.Load()
	})
	if err != nil {
		return err
	}
	for i, d := range details {
		found[i].Details = Details{facts.Fold(d.Name), facts.Fold(d.Role), facts.Fold(d.Phone)}
		found[i].workload = suppliers[i].workload
		c.details[suppliers[i].Owner] = &found[i]
	}
	return nil
}

// watch returns the counter of a wedding's saves. The caller must hold the lock.
func (c *agencyCache) watch(source Source, key string) *atomic.Uint64 {
	if c.saves[key] == nil {
		saves := new(atomic.Uint64)
		c.saves[key] = saves
		c.unwatch = append(c.unwatch, source.WatchKey(key, func() { saves.Add(1) }))
	}
	return c.saves[key]
}
