// Package quota enforces the limits that keep one owner from using up what all owners share: the work queue, the dead
// letters, the rate, message budget and ceiling of shared accounts, and people's attention.
package quota

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Accounts enforces the rate limits of shared accounts and the owners' message budgets, across all nodes. The state and
// the rate limit of a shared account apply to every integration that sends through it.
type Accounts struct {
	*deps.Common
	MessagesPerDay int                    // each owner's budget
	CeilingPercent int                    // each agency's share of a ceiling
	Reached        *prometheus.CounterVec // counts the times that a limit was reached, by setting

	counters  counterLocks
	rateLines rateLines
	unsaved   unsavedCharges
}

// ratePrefix, followed by an account's ID, is the key of its rate counter.
const ratePrefix = "rate."

// AccountOf returns the account that an integration shares, or nil if it has none or the account is missing.
func AccountOf(reg *registry.Registry, in *event.Integration) *event.Integration {
	if in.Account == "" {
		return nil
	}
	if entry, ok := reg.Lookup(in.Account); ok {
		return &entry.Integration
	}
	return nil
}

// AccountStopped returns an error if an admin has paused or disabled the account, which may be nil. The error omits
// the reason for the pause, which is meant for admins. An automatic pause does not count, because the account's
// circuit breaker decides whether the vendor refuses everyone.
func AccountStopped(account *event.Integration) error {
	switch {
	case account == nil:
	case account.Disabled:
		return fmt.Errorf("the shared account %s is disabled; an admin must enable it", account.ID)
	case account.Paused.Wanted():
		return fmt.Errorf("the shared account %s is paused; an admin must resume it", account.ID)
	}
	return nil
}

// accountRate is the stored state of an account's rate limit. It uses the same algorithm as delivery.Limiter, but
// reserves calls in advance, so that senders are served in order and do not poll.
type accountRate struct {
	Due       time.Time `json:"due"`                 // when the reserved calls will have finished at the steady rate
	Revision  uint64    `json:"revision"`            // the newest revision of the account that was used
	PerSecond float64   `json:"perSecond,omitempty"` // that revision's rate; release 1.6 leaves it out
}

// reserve reserves a call and returns how long the caller must wait before making it.
func (r *accountRate) reserve(account *event.Integration, now time.Time) time.Duration {
	const day = float64(24 * time.Hour) // caps both durations, to prevent overflow
	// A sender may not have seen the newest revision yet. At a former, lower rate, its call would delay all the others.
	if account.Revision >= r.Revision || r.PerSecond == 0 {
		r.PerSecond = account.Limits.PerSecond
	}
	interval := min(float64(time.Second)/r.PerSecond, day)
	tolerance := time.Duration(min(interval*float64(max(account.Limits.Burst, 1)-1), 365*day))
	if account.Revision > r.Revision { // senders discard their reservations when the account changes
		r.Revision = account.Revision
		if latest := now.Add(tolerance + time.Duration(interval)); r.Due.After(latest) {
			r.Due = latest
		}
	}
	r.Due = times.Later(r.Due, now)
	wait := max(r.Due.Sub(now)-tolerance, 0)
	r.Due = r.Due.Add(time.Duration(interval))
	return wait
}

// ReserveCall returns how long to wait before a call through a rate-limited account. It reserves the call only if
// the wait is at most patience.
func (a *Accounts) ReserveCall(ctx context.Context, account *event.Integration, patience time.Duration) (wait time.Duration, err error) {
	err = updateCounter(ctx, a, ratePrefix+account.ID, func(r *accountRate) bool {
		wait = r.reserve(account, a.Now())
		return wait <= patience
	})
	return wait, err
}

// A counter is a small JSON value in the "seen" bucket that all nodes update with compare-and-swap. It expires
// eight days after its last update.

// counterTimeout is the timeout of one update of a counter.
const counterTimeout = 2 * time.Second

// counterLocks serializes a node's updates of each counter, so that only different nodes can conflict.
type counterLocks [64]struct {
	sync.Mutex
	failure atomic.Pointer[error] // the last error from the log
}

// updateCounter reads a counter, calls edit, and stores the result if edit returns true. After a conflict it calls
// edit again. A counter that is missing or cannot be decoded starts from its zero value.
func updateCounter[T any](ctx context.Context, a *Accounts, key string, edit func(*T) bool) error {
	lock := &a.counters[crc32.ChecksumIEEE([]byte(key))%uint32(len(a.counters))]
	before := lock.failure.Load()
	lock.Lock()
	defer lock.Unlock()
	if failure := lock.failure.Load(); failure != before {
		return *failure // the log failed while this update waited; do not let the timeouts add up
	}
	limited, cancel := context.WithTimeout(ctx, counterTimeout)
	defer cancel()
	_, err := logops.Change(limited, a.Seen(), key, func(stored stream.Value) ([]byte, error) {
		value := new(T)
		if json.Unmarshal(stored.Data, value) != nil {
			value = new(T)
		}
		if !edit(value) {
			return nil, nil
		}
		return json.Marshal(value)
	})
	if err != nil && ctx.Err() == nil {
		lock.failure.Store(&err)
	}
	return err
}
