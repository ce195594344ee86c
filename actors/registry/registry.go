package registry

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"golang.org/x/sync/semaphore"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wording/custom"
	"github.com/wedsync/wedsync/cluster/clock"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/cluster/upgrade"
)

// Bucket is a key-value bucket in the log, implemented by *buckets.Bucket. Its methods are safe for concurrent use.
// Revisions increase across all keys of the bucket.
type Bucket interface {
	// Get fails with stream.ErrNotFound if the key has no value.
	Get(ctx context.Context, key string) (stream.Value, error)
	Put(ctx context.Context, key string, data []byte) (revision uint64, err error)
	// Create fails with stream.ErrConflict if the key has a value.
	Create(ctx context.Context, key string, data []byte) (revision uint64, err error)
	// Update fails with stream.ErrConflict unless the key's value, or its deletion, has that revision.
	Update(ctx context.Context, key string, data []byte, revision uint64) (uint64, error)
	Delete(ctx context.Context, key string) error
	// DeleteWithNote stores a note in the delete marker, which Watch reports as the data of the deletion.
	DeleteWithNote(ctx context.Context, key string, note []byte) error
	// DeleteRevision is like DeleteWithNote, but fails with stream.ErrConflict unless the key has that revision.
	DeleteRevision(ctx context.Context, key string, note []byte, revision uint64) error
	// Size returns the bucket's limit in bytes, which is not positive if there is none.
	Size(ctx context.Context) (int64, error)
	// Watch calls change for every existing value, then calls ready. After that it calls change for each update,
	// in order and one at a time, until ctx is done.
	Watch(ctx context.Context, change func(stream.Change), ready func()) error
}

// Store holds the buckets that are the registry's source of truth.
type Store struct {
	Config  Bucket // integrations and mappings
	Secrets Bucket // sealed secrets
}

// Config configures a Registry. Store and Sealer are required.
type Config struct {
	Store  Store
	Sealer *Sealer
	Node   string    // this node's name; if empty, the node neither reports its keys nor re-encrypts or retires secrets
	Nodes  bus.Nodes // the other nodes; nil if there are none
	Leases Leases    // optional; ends the lock of a token's renewal early if its node has failed
	Logger zerolog.Logger
	Jobs   *job.Supervisor  // optional; supervises the watches and the upkeep of secrets
	Clock  *clock.Clock     // nil is the real time
	Now    func() time.Time // default Clock.Now
	// RequireTLS blocks calls to vendors without TLS, except on loopback.
	RequireTLS bool
	Owners     event.OwnerLimits     // see OwnerLimits for defaults
	Metrics    prometheus.Registerer // if nil, metrics are not exported
	Fixed      Settings              // each field that is set takes precedence over the stored one
	// Google is the client of the Google calendars that have none of their own.
	Google contract.OAuthClient
	// EventTypes has the declarations of the product's own event types. It may be nil.
	EventTypes custom.Types
	// Upgrade knows which releases the other nodes run. It is nil if there are none.
	Upgrade *upgrade.Gate
}

// WithDefaults returns the config with each zero field set to its default.
func (c Config) WithDefaults() Config {
	if c.Now == nil {
		c.Now = c.Clock.Now
	}
	c.Owners = c.Owners.WithDefaults()
	return c
}

// Validate returns an error that names the first missing required field.
func (c Config) Validate() error {
	switch {
	case c.Store.Config == nil:
		return errors.New("registry: Store.Config is required")
	case c.Store.Secrets == nil:
		return errors.New("registry: Store.Secrets is required")
	case c.Sealer == nil:
		return errors.New("registry: Sealer is required")
	}
	return nil
}

// Registry holds the configuration of all integrations and mappings, and keeps it up to date from the log. It is
// safe for concurrent use. Lookups use only memory and hold a read lock for microseconds.
type Registry struct {
	Agencies *Agencies
	Basis    *Basis
	Contacts *Contacts
	Owners   *Owners
	Planners *Planners
	Admins   *Admins
	Quota    *Quota
	Secrets  *SecretStore
	Settings *SettingsStore
	grants   *grantStore

	replica

	log      zerolog.Logger
	cancel   context.CancelFunc
	watches  sync.WaitGroup
	weddings atomic.Pointer[Weddings]

	// mu also guards these two.
	remapped    chan struct{}      // like changed, for the mappings, the settings and the contacts' roles
	subscribers []*func(id string) // copied on write, so that it can be iterated without the lock

	changing sync.Mutex // serializes applying changes and notifying subscribers
}

// Open loads the configuration and keeps it up to date until Close. It returns once all stored records are loaded.
// ctx applies only to this initial load. Unreadable records are logged, and cause no error.
func Open(ctx context.Context, config Config) (*Registry, error) {
	config = config.WithDefaults()
	if err := config.Validate(); err != nil {
		return nil, err
	}
	r := &Registry{log: config.Logger, remapped: make(chan struct{})}
	var err error
	if r.Quota, err = newQuota(ctx, r, config); err != nil {
		return nil, err
	}
	watching, cancel := context.WithCancel(context.WithoutCancel(ctx))
	r.cancel = cancel
	r.init(watching, config)
	r.Agencies = &Agencies{r}
	r.Basis = &Basis{r: r}
	r.Contacts = &Contacts{r}
	r.Owners = &Owners{r}
	r.Planners = &Planners{r: r}
	r.Admins = &Admins{r: r}
	r.Secrets = &SecretStore{r: r}
	r.Settings = &SettingsStore{r: r}
	r.grants = &grantStore{r: r, process: rand.Text(), renewing: semaphore.NewWeighted(math.MaxInt64)}
	r.index.stored, r.index.tokenSourceOf = r.Settings.Stored, r.grants.tokenSource
	r.Settings.set("", Stored{})
	for name, bucket := range map[string]Bucket{configBucket: config.Store.Config, secretsBucket: config.Store.Secrets} {
		watch := config.Jobs.Watch(name+"-watch", func(ctx context.Context, ready func()) error {
			return bucket.Watch(ctx, func(c stream.Change) { r.applyChange(name, c) }, ready)
		})
		if err := buckets.Follow(ctx, watching, &r.watches, watch); err != nil {
			r.Close()
			return nil, fmt.Errorf("load bucket %s: %w", name, err)
		}
	}
	if config.Node != "" {
		r.Secrets.reportAndReseal(ctx)
		r.watches.Go(func() { config.Jobs.Loop(watching, "master-key", r.Secrets.maintainKeys) })
		r.watches.Go(func() { config.Jobs.Loop(watching, "secret-expiry", r.Secrets.keepRetiring) })
	}
	return r, nil
}

// Close stops watching the log and waits for the registry's goroutines to exit. A token's renewal gets a few seconds to finish.
// Afterwards, reads return the last known configuration and writes return ErrClosed. It is safe to call Close more than once.
func (r *Registry) Close() {
	defer time.AfterFunc(renewalGrace, r.cancel).Stop()
	_ = r.grants.renewing.Acquire(context.Background(), math.MaxInt64) // it fails only with its context
	r.cancel()
	r.grants.renewing.Release(math.MaxInt64)
	r.watches.Wait()
	if r.config.Node != "" {
		r.Secrets.removeKeyReport()
	}
}

// Resolve returns one Match for each integration and recipient that an event goes to, sorted by integration ID.
//
// A mapping that matches the event's channel and type selects the integrations that it names. In each category
// that it names, it selects the integrations whose owner variables all equal the captured values. If several
// mappings select the same integration and recipient, Resolve uses the first by ID whose condition is not false.
// The addresses of the planner in [Settings] need no mapping. An agency's integrations match only its own weddings.
//
// Disabled and misconfigured integrations are included, so that the caller can record them.
func (r *Registry) Resolve(ev *event.Event) []Match {
	chosen, _ := r.Explain(ev)
	return chosen
}

// Explain is like Resolve, but also returns in passed the integrations that were excluded because the conditions
// of all their mappings are false. Each of those matches names the first such mapping.
func (r *Registry) Explain(ev *event.Event) (chosen, passed []Match) { return r.explain(ev, nil) }

func (r *Registry) explain(ev *event.Event, trial *Trial) (chosen, passed []Match) {
	if event.IsChannelUpdate(ev) {
		return nil, nil
	}
	about := r.Agencies.subjectOf(ev)
	r.mu.RLock()
	found, open := r.index.resolve(ev.Channel, ev.Type, about, trial)
	r.mu.RUnlock()
	found = r.Agencies.filter(about, found)
	if open {
		found, passed = choose(ev, found) // outside the lock, because expressions can be slow
	}
	found = r.Admins.addMatches(ev, found, passed)
	return withinLoadRun(ev, r.Planners.addMatches(ev, found)), withinLoadRun(ev, passed)
}

// Fanout estimates how many deliveries an event causes. It evaluates no conditions, and reads the payload only for the participants.
func (r *Registry) Fanout(ev *event.Event) int {
	r.mu.RLock()
	found, _ := r.index.resolve(ev.Channel, ev.Type, subject{}, nil)
	r.mu.RUnlock()
	if slices.ContainsFunc(found, func(m Match) bool { return m.Entry == r.index.participants }) {
		return len(found) + r.participantsOf(ev)
	}
	return len(found)
}

// Lookup returns the current version of an integration.
func (r *Registry) Lookup(id string) (*Entry, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	e := r.index.entry(id)
	return e, e != nil
}

// Deleted reports whether this node has seen the integration's deletion. An integration that is neither found nor
// deleted may be stored in a format that this node cannot read.
func (r *Registry) Deleted(id string) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	_, deleted := r.index.deleted[id]
	return deleted
}

// Integrations returns a copy of every integration, sorted by ID.
func (r *Registry) Integrations() []event.Integration {
	return decodeSorted(r.stored(func(*slot) bool { return true }))
}

// stored returns the records of the wanted integrations, in no particular order.
func (r *Registry) stored(wanted func(*slot) bool) (records []storedIntegration) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	for _, s := range r.index.integrations {
		if s.data != nil && wanted(s) {
			records = append(records, storedIntegration{s.id, s.data, s.revision})
		}
	}
	return records
}

// storedIntegration is a slot's configuration, copied so that it can be decoded without the lock.
type storedIntegration struct {
	id       string
	data     []byte
	revision uint64
}

// decodeSorted decodes integrations and sorts them by ID. It needs no lock and bypasses the cache. Listing 100,000
// integrations is slow, and should neither delay events nor leave them all in memory.
func decodeSorted(records []storedIntegration) []event.Integration {
	slices.SortFunc(records, func(a, b storedIntegration) int { return strings.Compare(a.id, b.id) })
	all := make([]event.Integration, 0, len(records))
	for _, s := range records {
		if in, err := decodeIntegration(s.id, s.data, s.revision); err == nil {
			all = append(all, in)
		}
	}
	return all
}

// IDs returns the sorted IDs of all integrations. It is much faster than Integrations.
func (r *Registry) IDs() []string {
	ids := r.idsOf(func(*slot) bool { return true })
	slices.Sort(ids)
	return ids
}

// SampleByVendor returns the IDs of up to n arbitrary integrations of each vendor.
func (r *Registry) SampleByVendor(n int) []string {
	seen := map[string]int{}
	return r.idsOf(func(s *slot) bool {
		seen[s.vendor]++
		return seen[s.vendor] <= n
	})
}

// CountByVendor returns the number of each vendor's integrations.
func (r *Registry) CountByVendor() map[string]int {
	count := map[string]int{}
	r.stored(func(s *slot) bool {
		count[s.vendor]++
		return false
	})
	return count
}

// PausedBySystem returns the IDs of the integrations that the system has paused, in no particular order.
func (r *Registry) PausedBySystem() []string {
	return r.idsOf(func(s *slot) bool { return s.pausedBySystem })
}

func (r *Registry) idsOf(wanted func(*slot) bool) []string {
	return collect.Map(r.stored(wanted), func(s storedIntegration) string { return s.id })
}

// MappingNames reports whether a mapping's pattern contains a literal segment.
func (r *Registry) MappingNames(id, segment string) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	var buf [event.MaxChannelSegments]string
	route := r.index.mappings[id]
	return route != nil && slices.Contains(split(route.mapping.Pattern, buf[:0]), segment)
}

// Mappings returns a copy of every mapping, sorted by ID.
func (r *Registry) Mappings() []event.Mapping {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return appendMappings([]event.Mapping{}, maps.Values(r.index.mappings))
}

// appendMappings appends a copy of each route's mapping to all, and sorts the result by ID.
func appendMappings(all []event.Mapping, routes iter.Seq[*route]) []event.Mapping {
	for route := range routes {
		all = append(all, cloneMapping(route.mapping))
	}
	slices.SortFunc(all, func(a, b event.Mapping) int { return strings.Compare(a.ID, b.ID) })
	return all
}

// Mapping returns the mapping with the given ID, and whether it exists.
func (r *Registry) Mapping(id string) (event.Mapping, bool) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	route := r.index.mappings[id]
	if route == nil {
		return event.Mapping{}, false
	}
	return cloneMapping(route.mapping), true
}

func cloneMapping(m event.Mapping) event.Mapping {
	m.Types, m.Targets, m.Fields = slices.Clone(m.Types), slices.Clone(m.Targets), maps.Clone(m.Fields)
	m.Offered = slices.Clone(m.Offered)
	for i := range m.Targets {
		t := &m.Targets[i]
		t.Types, t.Recipients, t.Critical = slices.Clone(t.Types), slices.Clone(t.Recipients), slices.Clone(t.Critical)
		t.Roles = slices.Clone(t.Roles)
		t.QuietHours, t.Digest = clonePointer(t.QuietHours), clonePointer(t.Digest)
	}
	return m
}
