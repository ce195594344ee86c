package access

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Errors that callers can check with errors.Is.
var (
	// ErrUnknown means that the key does not exist.
	ErrUnknown = errors.New("there is no such API key")
	// ErrExpired means that the key has expired.
	ErrExpired = errors.New("the API key has expired")
	// ErrClosed means that the keyring is closed.
	ErrClosed = errors.New("the keyring is closed")
)

// Bucket is a key-value bucket in the log. [*journal.Bucket] implements it.
type Bucket interface {
	Create(ctx context.Context, key string, data []byte) (revision uint64, err error)
	Put(ctx context.Context, key string, data []byte) (revision uint64, err error)
	// Update fails with journal.ErrConflict unless the key's value has that revision.
	Update(ctx context.Context, key string, data []byte, revision uint64) (uint64, error)
	Delete(ctx context.Context, key string) error
	WatchKeys(ctx context.Context, filter string, change func(journal.Change), ready func()) error
}

var _ Bucket = (*journal.Bucket)(nil)

const recordPrefix = "key."

// Configured is an API key from the node's configuration. It has every permission.
type Configured struct {
	hash   [sha256.Size]byte
	caller *Caller
}

// NewConfigured returns a configured key with the given secret. The name appears in audit records.
func NewConfigured(name string, secret event.Secret) (Configured, error) {
	if err := checkName(name); err != nil {
		return Configured{}, fmt.Errorf("api key: %w", err)
	}
	if n := len(secret.Reveal()); n < MinKeyBytes {
		return Configured{}, fmt.Errorf("api key %s: is %d bytes long; use at least %d random bytes", name, n, MinKeyBytes)
	}
	c := Configured{sha256.Sum256([]byte(secret.Reveal())), Everybody(name)}
	c.caller.setKey("", c.hash)
	return c, nil
}

// Config configures [Open]. Bucket is required.
type Config struct {
	Bucket     Bucket
	Configured []Configured
	Logger     zerolog.Logger
	Now        func() time.Time      // default time.Now
	Metrics    prometheus.Registerer // optional
	Nodes      journal.Nodes         // the other nodes; nil on a standalone node
	Quota      Quota                 // limits the keys that owners create; optional
}

// Keyring stores and authenticates API keys. It is safe for concurrent use.
type Keyring struct {
	watcher
	cfg         Config
	cache       atomic.Pointer[map[string]*cachedKey] // by id; copy-on-write
	notes       chan *cachedKey                       // keys whose last use has not been stored yet
	droppedUses prometheus.Counter
}

// Open loads the keys and watches for changes until Close. ctx limits only the initial load.
func Open(ctx context.Context, cfg Config) (*Keyring, error) {
	if cfg.Bucket == nil {
		return nil, errors.New("access: Config.Bucket is missing")
	}
	if slices.ContainsFunc(cfg.Configured, func(c Configured) bool { return c.caller == nil }) {
		return nil, errors.New("access: Config.Configured has a zero value; use NewConfigured")
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	r := &Keyring{cfg: cfg, notes: make(chan *cachedKey, maxNotes)}
	watching := r.start(ctx, cfg.Nodes, "access.keys", cfg.Logger)
	r.cache.Store(&map[string]*cachedKey{})
	r.droppedUses = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "wedsync_api_key_uses_unnoted_total", Help: "API key uses that were not recorded because the log was slow or unavailable. The key's last-used time may be out of date.",
	})
	if cfg.Metrics != nil {
		if err := cfg.Metrics.Register(r.droppedUses); err != nil {
			r.Close()
			return nil, fmt.Errorf("access: metrics: %w", err)
		}
	}
	r.watch.Go(func() { r.recordUses(watching) })
	if err := journal.Follow(ctx, watching, &r.watch, r.follow); err != nil {
		r.Close()
		return nil, fmt.Errorf("load API keys: %w", err)
	}
	return r, nil
}

// Find authenticates a key and returns its caller. It fails with [ErrUnknown] or [ErrExpired]. Hashes are
// compared in constant time. The lookup by id is not, but the id is not secret.
func (r *Keyring) Find(text string) (*Caller, error) {
	return r.find(idOf(text), sha256.Sum256([]byte(text)), func(hash [sha256.Size]byte) [sha256.Size]byte { return hash })
}

// find returns the caller of the key for which of(hash) equals proof. It tries the configured keys first,
// then the stored key with the given id.
func (r *Keyring) find(id string, proof [sha256.Size]byte, of func(hash [sha256.Size]byte) [sha256.Size]byte) (*Caller, error) {
	proves := func(hash [sha256.Size]byte) bool {
		made := of(hash)
		return subtle.ConstantTimeCompare(proof[:], made[:]) == 1
	}
	for i := range r.cfg.Configured {
		if c := &r.cfg.Configured[i]; proves(c.hash) {
			return c.caller, nil
		}
	}
	k := (*r.cache.Load())[id]
	if k == nil || !proves(k.hash) {
		return nil, ErrUnknown
	}
	now := r.cfg.Now()
	if k.key.expired(now) {
		return nil, ErrExpired
	}
	r.use(k, now)
	return k.caller, nil
}

// Keys returns the keys and people that the caller can access, sorted by id.
func (r *Keyring) Keys(by *Caller) []Key {
	var all []Key
	for _, k := range *r.cache.Load() {
		if by.Manages(k.key.Owner, k.caller.chargedTo) {
			all = append(all, k.snapshot())
		}
	}
	slices.SortFunc(all, func(a, b Key) int { return strings.Compare(a.ID, b.ID) })
	return all
}

// Key returns a key that the caller can access, or [ErrUnknown].
func (r *Keyring) Key(by *Caller, id string) (Key, error) {
	if k := (*r.cache.Load())[id]; k != nil && by.Manages(k.key.Owner, k.caller.chargedTo) {
		return k.snapshot(), nil
	}
	return Key{}, ErrUnknown
}

// snapshot returns a copy of the key with its last-used time.
func (k *cachedKey) snapshot() Key {
	out := k.key.clone()
	out.LastUsedAt = k.used.at()
	return out
}

func (k Key) clone() Key {
	k.Scopes, k.Channels, k.Owner = slices.Clone(k.Scopes), slices.Clone(k.Channels), maps.Clone(k.Owner)
	return k
}

// Create stores a new key and returns it with its secret text, which cannot be retrieved later. The key
// inherits the caller's owner variables. Create fails with an [*InvalidError], or with an [*ExceedsError] if
// the key would have more access than the caller. The key counts toward the limits of the caller's tenant; see
// [Quota]. Create returns once all reachable nodes know the key.
func (r *Keyring) Create(ctx context.Context, by *Caller, k Key) (Key, event.Secret, error) {
	k = k.clone()
	k.Owner, k.Email, k.Role = inherited(by, k.Owner), "", ""
	return r.add(ctx, by, k)
}

// inherited returns the caller's owner variables, overridden by those of owner.
func inherited(by *Caller, owner map[string]string) map[string]string {
	if !by.Bound() {
		return owner
	}
	all := by.Owner()
	maps.Copy(all, owner)
	return all
}

// add checks and stores a key or a person.
func (r *Keyring) add(ctx context.Context, by *Caller, k Key) (Key, event.Secret, error) {
	now := r.cfg.Now().UTC().Truncate(time.Second)
	if err := k.check(now); err != nil {
		return Key{}, event.Secret{}, &InvalidError{err}
	}
	if err := cmp.Or(k.within(by), k.outlasts(by)); err != nil {
		return Key{}, event.Secret{}, err
	}
	var text event.Secret
	k.ID, text = newText()
	k.CreatedBy, k.CreatedAt, k.LastUsedAt = by.Pseudonym(), now, time.Time{}
	data, err := encode(k, text, by.Tenant())
	if err != nil {
		return Key{}, event.Secret{}, err
	}
	if err := r.create(ctx, by.Tenant(), recordPrefix+k.ID, data); err != nil {
		return Key{}, event.Secret{}, err
	}
	return k, text, r.enforce(ctx, func() bool { return (*r.cache.Load())[k.ID] != nil })
}

// Revoke deletes a key and returns it once all reachable nodes have applied the change. It fails with
// [ErrUnknown] if the caller cannot see the key, and with an [*ExceedsError] if the key has more access than
// the caller.
func (r *Keyring) Revoke(ctx context.Context, by *Caller, id string) (Key, error) {
	k, err := r.Key(by, id)
	if err == nil {
		err = k.within(by)
	}
	if err != nil {
		return Key{}, err
	}
	tenant := r.tenantOf(id)
	if err := r.delete(ctx, tenant, recordPrefix+id); err != nil {
		return Key{}, err
	}
	err = r.enforce(ctx, func() bool { return (*r.cache.Load())[id] == nil })
	_ = r.delete(ctx, tenant, recordPrefix+id+usedSuffix) // a leftover record is harmless
	return k, err
}

// enforce waits until wanted is true on this node, and then until the other nodes have caught up.
func (r *Keyring) enforce(ctx context.Context, wanted func() bool) error {
	revision, err := r.seen.await(ctx, func(uint64) bool { return wanted() })
	if err == nil {
		r.readers.Await(ctx, "", revision)
	}
	return err
}

// Publishers returns the distinct owners who had a key that could publish on a channel at a given time. It does not
// know of keys that have since been revoked.
func (r *Keyring) Publishers(channel string, at time.Time) (owners []map[string]string) {
	for _, k := range *r.cache.Load() {
		c := k.caller
		if c.Bound() && c.Has(ChannelsPublish) && c.Reaches(channel) && k.key.CreatedAt.Before(at.Add(clockSkew)) &&
			!slices.ContainsFunc(owners, func(o map[string]string) bool { return maps.Equal(o, c.owner) }) {
			owners = append(owners, c.Owner())
		}
	}
	return owners
}

// clockSkew allows for the difference between the clocks of two nodes.
const clockSkew = time.Minute
