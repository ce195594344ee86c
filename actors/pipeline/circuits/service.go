// Package circuits decides which failures belong to a shared account, and shares its circuit breaker between all nodes. Package
// circuit has the breaker's rules.
//
// A breaker is one value in the log, which any node changes with compare-and-swap. Every node watches these values, so a
// call through a working account only reads memory. The package starts no goroutines.
package circuits

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/circuit"
	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/actors/metrics"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/stream"
)

const (
	// keyPrefix, followed by an account's ID, is the key of its breaker in the "seen" bucket. Release 1.5 has other rules,
	// and uses "circuit.".
	keyPrefix = "breaker."
	// logTimeout limits each wait for the log. After that, the node continues with its own copy of the breaker.
	logTimeout = 2 * time.Second
)

// Config has the dependencies of a Service. All fields are required.
type Config struct {
	*deps.Common
	Breaker delivery.BreakerConfig
	Metrics *metrics.Set
	// Changed is called when an account's outage begins, changes or ends, or circuit.State.Refusing changes. It must not block.
	Changed func(account string)
}

// Service is a node's access to the breakers. Its methods may be called concurrently.
type Service struct {
	cfg    Config
	loaded chan struct{}
	pacer  pacer

	mu       sync.RWMutex
	replicas map[string]*replica // by account
}

// replica is this node's copy of a breaker.
type replica struct {
	record   record // guarded by Service.mu
	revision uint64 // likewise
	// writing is locked while this node stores a result. New calls wait for that, because it may stop them.
	writing sync.RWMutex
}

// record is a stored breaker.
type record struct {
	circuit.State
	Version version `json:"version"`
}

// version identifies an account's settings and secrets. A later version starts with a closed breaker.
type version struct {
	Settings uint64 `json:"settings"`
	Secrets  uint64 `json:"secrets"`
}

func (v version) after(other version) bool {
	return v.Settings > other.Settings || v.Secrets > other.Secrets
}

// at returns the breaker that applies to a version of its account.
func (r record) at(v version) record {
	if v.after(r.Version) {
		return record{Version: v}
	}
	return r
}

func decode(data []byte) record {
	var r record
	if json.Unmarshal(data, &r) != nil {
		return record{}
	}
	return r
}

// New returns a Service. The caller must run Follow.
func New(cfg Config) *Service {
	cfg.Breaker = cfg.Breaker.WithDefaults()
	return &Service{cfg: cfg, loaded: make(chan struct{}), replicas: map[string]*replica{}}
}

// Follow keeps this node's copies up to date, until ctx is done or the log fails.
func (s *Service) Follow(ctx context.Context) error {
	apply := func(c stream.Change) { s.apply(strings.TrimPrefix(c.Key, keyPrefix), decode(c.Data), c.Revision) }
	return s.cfg.Seen().WatchKeys(ctx, keyPrefix+"*", apply, func() { waits.Close(s.loaded) })
}

// apply replaces this node's copy, unless that is newer.
func (s *Service) apply(account string, next record, revision uint64) {
	r := s.replicaOf(account)
	s.mu.Lock()
	notify := false
	if revision >= r.revision {
		notify = r.record.Open() || next.Open() || r.record.Refusing() != next.Refusing()
		r.record, r.revision = next, revision
	}
	s.mu.Unlock()
	if notify {
		s.cfg.Changed(account)
	}
}

func (s *Service) replicaOf(account string) *replica {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.replicas[account] == nil {
		s.replicas[account] = new(replica)
	}
	return s.replicas[account]
}

// read returns this node's copy of a breaker.
func (s *Service) read(account string) (_ record, revision uint64) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if r := s.replicas[account]; r != nil {
		return r.record, r.revision
	}
	return record{}, 0
}

// change applies edit to the stored breaker, and returns the states before and after. It calls edit again after a conflict.
// If the log fails, it changes only this node's copy and also returns the error.
func (s *Service) change(ctx context.Context, a Account, edit func(circuit.State) (circuit.State, bool)) (before, after circuit.State, err error) {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	r := s.replicaOf(a.ID)
	r.writing.Lock()
	defer r.writing.Unlock()

	var next record
	step := func(current record) (changed bool) {
		next = current.at(a.version)
		before = next.State
		next.State, changed = edit(before)
		return changed
	}
	_, revision := s.read(a.ID) // applies if the value has expired
	written, err := logops.Change(ctx, s.cfg.Seen(), keyPrefix+a.ID, func(stored stream.Value) ([]byte, error) {
		revision = cmp.Or(stored.Revision, revision)
		if !step(decode(stored.Data)) {
			return nil, nil
		}
		return json.Marshal(next)
	})
	if err != nil {
		s.cfg.Log.Warn().Err(err).Str("integration", a.ID).Msg("cannot store the account's circuit breaker; using this node's copy")
		next, revision = s.read(a.ID)
		step(next)
	}
	s.apply(a.ID, next, max(written, revision))
	return before, next.State, err
}

// Reset closes the breaker of an account. It does nothing for any other integration.
func (s *Service) Reset(ctx context.Context, id string) error {
	if !s.cfg.Registry.IsAccount(id) {
		return nil
	}
	_, _, err := s.change(ctx, s.account(id), func(state circuit.State) (circuit.State, bool) { return circuit.State{}, state.Unhealthy() })
	return err
}

// Stopped returns the IDs of the accounts that have an outage, or through which nothing passes.
func (s *Service) Stopped() []string {
	s.mu.RLock()
	ids := slices.Collect(maps.Keys(s.replicas))
	s.mu.RUnlock()
	return slices.DeleteFunc(ids, func(id string) bool { return !s.account(id).State().Unhealthy() })
}

// Of returns an integration's view of the account that it shares, or of its own account.
func (s *Service) Of(in *event.Integration) Account {
	a := s.account(cmp.Or(in.Account, in.ID))
	a.user = in
	a.userHash = hash(in.ID)
	return a
}

func (s *Service) account(id string) Account {
	entry, ok := s.cfg.Registry.Lookup(id)
	if !ok {
		return Account{}
	}
	return Account{ID: id, service: s, version: version{entry.Revision, entry.SecretsRevision}, perSecond: entry.Integration.Limits.PerSecond}
}
