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
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/cluster/stream"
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

// Bucket is a key-value bucket in the log. [*buckets.Bucket] implements it.
type Bucket interface {
	Create(ctx context.Context, key string, data []byte) (revision uint64, err error)
	Put(ctx context.Context, key string, data []byte) (revision uint64, err error)
	// Update fails with journal.ErrConflict unless the key's value has that revision.
	Update(ctx context.Context, key string, data []byte, revision uint64) (uint64, error)
	Delete(ctx context.Context, key string) error
	WatchKeys(ctx context.Context, filter string, change func(stream.Change), ready func()) error
}

const recordPrefix = "key."

// Configured is an API key from the node's configuration. It has every permission.
type Configured struct{ caller *Caller }

// NewConfigured returns a configured key with the given secret. The name appears in audit records.
func NewConfigured(name string, secret event.Secret) (Configured, error) {
	if err := checkName(name); err != nil {
		return Configured{}, fmt.Errorf("api key: %w", err)
	}
	if n := len(secret.Reveal()); n < MinKeyBytes {
		return Configured{}, fmt.Errorf("api key %s: is %d bytes long; use at least %d random bytes", name, n, MinKeyBytes)
	}
	c := Configured{Everybody(name)}
	c.caller.setKey("", sha256.Sum256([]byte(secret.Reveal())))
	return c, nil
}

// Config configures [Open]. Bucket is required.
type Config struct {
	Bucket     Bucket
	Configured []Configured
	Logger     zerolog.Logger
	Jobs       *job.Supervisor       // optional; supervises the watch and the background writes
	Now        func() time.Time      // default time.Now
	Metrics    prometheus.Registerer // optional
	Nodes      bus.Nodes             // the other nodes; nil on a standalone node
	Quota      Quota                 // limits the keys that owners create; optional
}

// Keyring stores and authenticates API keys. It is safe for concurrent use.
type Keyring struct {
	replica[*cachedKey] // by id
	cfg                 Config
	droppedUses         prometheus.Counter
}

// Open loads the keys and watches for changes until Close. ctx limits only the initial load.
func Open(ctx context.Context, cfg Config) (*Keyring, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	r := &Keyring{cfg: cfg}
	r.replica = replica[*cachedKey]{bucket: cfg.Bucket, prefix: recordPrefix, decode: r.read, absorb: applyUse}
	r.droppedUses = promauto.With(cfg.Metrics).NewCounter(prometheus.CounterOpts{
		Name: "wedsync_api_key_uses_unnoted_total", Help: "API key uses that were not recorded because the log was slow or unavailable. The key's last-used time may be out of date.",
	})
	if err := r.open(ctx, cfg.Nodes, "keys", cfg.Jobs, cfg.Logger); err != nil {
		return nil, fmt.Errorf("load API keys: %w", err)
	}
	return r, nil
}

// read decodes a stored key, which keeps the last use of the one that it replaces.
func (r *Keyring) read(id string, v stream.Value, was *cachedKey) (*cachedKey, bool) {
	k, err := decode(id, v.Data)
	if err != nil {
		r.cfg.Logger.Error().Err(err).Str("key", v.Key).Uint64("revision", v.Revision).Msg("a stored API key is unreadable; requests that use it are rejected")
		return nil, false
	}
	if k.revision = v.Revision; was != nil {
		k.used = was.used
	}
	return k, true
}

// Find authenticates a key and returns its caller. It fails with [ErrUnknown] or [ErrExpired]. Hashes are
// compared in constant time. The lookup by id is not, but the id is not secret.
func (r *Keyring) Find(text string) (*Caller, error) {
	hash := sha256.Sum256([]byte(text))
	return r.find(idOf(text), func(c *Caller) bool { return subtle.ConstantTimeCompare(hash[:], c.hash[:]) == 1 })
}

// find returns the caller of the key that has been proved. It tries the configured keys first, then the stored key
// with the given id.
func (r *Keyring) find(id string, proved func(*Caller) bool) (*Caller, error) {
	for _, c := range r.cfg.Configured {
		if proved(c.caller) {
			return c.caller, nil
		}
	}
	k := r.all()[id]
	if k == nil || !proved(k.caller) {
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
	for _, k := range r.all() {
		if by.Manages(k.key.Owner, k.caller.chargedTo) {
			all = append(all, k.snapshot())
		}
	}
	slices.SortFunc(all, func(a, b Key) int { return strings.Compare(a.ID, b.ID) })
	return all
}

// Key returns a key that the caller can access, or [ErrUnknown].
func (r *Keyring) Key(by *Caller, id string) (Key, error) {
	if k := r.all()[id]; k != nil && by.Manages(k.key.Owner, k.caller.chargedTo) {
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
	if err := r.checkNew(by, &k); err != nil {
		return Key{}, event.Secret{}, err
	}
	var text event.Secret
	k.ID, text = newText()
	k, err := r.add(ctx, by, k, text)
	return k, text, err
}

// inherited returns the caller's owner variables, with owner's values taking precedence.
func inherited(by *Caller, owner map[string]string) map[string]string {
	if !by.Bound() {
		return owner
	}
	all := by.Owner()
	maps.Copy(all, owner)
	return all
}

// checkNew returns an error unless the caller may store a key or a person.
func (r *Keyring) checkNew(by *Caller, k *Key) error {
	if err := k.check(r.cfg.Now().Truncate(time.Second)); err != nil {
		return &InvalidError{err}
	}
	return cmp.Or(k.within(by), k.outlasts(by))
}

// add stores a key or a person. It fails with journal.ErrConflict if the ID is taken.
func (r *Keyring) add(ctx context.Context, by *Caller, k Key, text event.Secret) (Key, error) {
	k.CreatedBy, k.CreatedAt, k.LastUsedAt = by.Pseudonym(), r.cfg.Now().UTC().Truncate(time.Second), time.Time{}
	data, err := encode(k, text, by.Tenant())
	if err == nil {
		err = r.create(ctx, by.Tenant(), recordPrefix+k.ID, data)
	}
	if err != nil {
		return Key{}, err
	}
	return k, r.enforce(ctx, func(uint64) bool { return r.all()[k.ID] != nil })
}

// revocable returns any other records of the same person, followed by the key with the ID.
func (r *Keyring) revocable(by *Caller, id string) (all []Key, err error) {
	named, err := r.Key(by, id)
	if err != nil {
		return nil, err
	}
	for _, other := range r.recordsOf(by, &named) {
		if other.key.ID != id {
			all = append(all, other.snapshot())
		}
	}
	all = append(all, named)
	for _, k := range all {
		if err := k.within(by); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Revoke deletes a key, or all records of a person, and returns it once all reachable nodes have applied the change. It
// fails with [ErrUnknown] if the caller cannot see the key, and with an [*ExceedsError] if the key has more access than
// the caller.
func (r *Keyring) Revoke(ctx context.Context, by *Caller, id string) (Key, error) {
	all, err := r.revocable(by, id)
	if err != nil {
		return Key{}, err
	}
	for _, k := range all {
		if err := r.remove(ctx, k.ID); err != nil {
			return Key{}, err
		}
	}
	return all[len(all)-1], nil
}

// remove deletes one record, and waits until all reachable nodes have applied that.
func (r *Keyring) remove(ctx context.Context, id string) error {
	old := r.all()[id]
	if old == nil {
		return nil
	}
	tenant := old.caller.Tenant()
	if err := r.delete(ctx, tenant, recordPrefix+id); err != nil {
		return err
	}
	err := r.enforce(ctx, func(uint64) bool {
		k := r.all()[id]
		return k == nil || k.caller.proof != old.caller.proof // a concurrent invitation may use the ID again
	})
	_ = r.delete(ctx, tenant, recordPrefix+id+usedSuffix) // a leftover record is harmless
	return err
}

// Publishers returns the distinct owners who had a key that could publish on a channel at a given time. It does not
// know of keys that have since been revoked.
func (r *Keyring) Publishers(channel string, at time.Time) (owners []map[string]string) {
	for _, k := range r.all() {
		c := k.caller
		publishes := c.Bound() && c.Has(ChannelsPublish) && c.Reaches(channel)
		if publishes && k.key.CreatedAt.Before(at.Add(clockSkew)) &&
			!slices.ContainsFunc(owners, func(o map[string]string) bool { return maps.Equal(o, c.Principal()) }) {
			owners = append(owners, c.Principal())
		}
	}
	return owners
}

// clockSkew allows for the difference between the clocks of two nodes.
const clockSkew = time.Minute
