package suppression

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/stream"
)

// List is this node's copy of the suppression list. Its methods may be called concurrently.
type List struct {
	common *deps.Common
	ready  chan struct{}

	mu       sync.RWMutex
	groups   map[string]group
	revision uint64        // of the latest change
	changed  chan struct{} // closed by the next change
}

// NewList returns an empty List.
func NewList(common *deps.Common) *List {
	return &List{common: common, ready: make(chan struct{}), groups: map[string]group{}, changed: make(chan struct{})}
}

// Follow loads the list and keeps it up to date, until ctx is done or the log fails.
func (l *List) Follow(ctx context.Context) error {
	return l.common.ConfigBucket().WatchKeys(ctx, keyPrefix+"*", l.apply, func() { waits.Close(l.ready) })
}

// Await returns when the list has been loaded.
func (l *List) Await(ctx context.Context) error { return waits.Await(ctx, l.ready) }

// Loaded reports whether Await would return immediately.
func (l *List) Loaded() bool { return waits.IsClosed(l.ready) }

// Changed returns a channel that is closed when the list next changes.
func (l *List) Changed() <-chan struct{} {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.changed
}

func (l *List) apply(c stream.Change) {
	g := l.decode(c.Value)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.groups[c.Key] = g
	if len(g) == 0 {
		delete(l.groups, c.Key)
	}
	close(l.changed)
	l.revision, l.changed = max(l.revision, c.Revision), make(chan struct{})
}

func (l *List) decode(stored stream.Value) group {
	var g group
	if len(stored.Data) > 0 && event.Decode(stored.Data, &g) != nil {
		l.common.Log.Warn().Str("key", stored.Key).Msg("cannot decode a group of unreachable addresses; treating them as reachable")
	}
	if g == nil {
		g = group{}
	}
	return g
}

// Empty reports whether no address is listed.
func (l *List) Empty() bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return len(l.groups) == 0
}

// ReasonFor returns why an agency's messages cannot reach an address, or "".
func (l *List) ReasonFor(agency string, a Address) string {
	return cmp.Or(l.Reason(a.ForAgency(agency)), l.Reason(a))
}

// Reason returns why an address is unreachable, or "".
func (l *List) Reason(a Address) (why string) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if len(l.groups) == 0 {
		return ""
	}
	for name, key := range a.keys {
		if !IsRefusal(why) {
			why = cmp.Or(l.groups[name][key].Reason, why)
		}
	}
	return why
}

// Add lists an address. A bounce does not replace the recipient's own refusal.
func (l *List) Add(ctx context.Context, a Address, reason string) error {
	for name, key := range a.keys {
		return l.change(ctx, name, func(g group) {
			if old := g[key].Reason; old == reason || IsRefusal(old) && !IsRefusal(reason) {
				return
			}
			delete(g, key)
			if len(g) >= maxGroupEntries {
				delete(g, g.expendable())
			}
			g[key] = entry{Reason: reason, At: l.common.Now().Unix()}
		})
	}
	return nil
}

// Remove removes an address, whatever the reason for which it is listed.
func (l *List) Remove(ctx context.Context, a Address) error {
	return l.RemoveUnless(ctx, a, func(string) bool { return false })
}

// Reenter removes the entries of an address that a planner has entered again. At an account that other agencies use too, an
// agency cannot undo a refusal.
func (l *List) Reenter(ctx context.Context, agency string, a Address) error {
	switch {
	case agency == "":
		return l.Remove(ctx, a)
	case a.Owner == "" && IsRefusal(l.Reason(a)):
		return &event.FieldError{Field: "address", Reason: "its holder has asked for no more messages, and only she can take that back; enter another one, or call"}
	}
	return errors.Join(l.Remove(ctx, a), l.Remove(ctx, a.ForAgency(agency)))
}

// RemoveUnless removes an address's entries, except those with a reason for which keep returns true.
func (l *List) RemoveUnless(ctx context.Context, a Address, keep func(reason string) bool) (err error) {
	for name, key := range a.keys {
		err = errors.Join(err, l.change(ctx, name, func(g group) {
			if !keep(g[key].Reason) {
				delete(g, key)
			}
		}))
	}
	return err
}

// Erase removes the entries of a person's address, or all of an agency's. An agency has its unsubscriptions, and the entries at its
// own accounts.
func (l *List) Erase(ctx context.Context, who *event.DataSubject) error {
	all, err := l.common.ConfigBucket().List(ctx, keyPrefix+"*")
	if err != nil {
		return err
	}
	for _, stored := range all {
		theirs := func(key string) bool { return belongsTo(who, stored.Key, key) }
		if !slices.ContainsFunc(slices.Collect(maps.Keys(l.decode(stored))), theirs) {
			continue
		}
		if err := l.change(ctx, stored.Key, func(g group) {
			maps.DeleteFunc(g, func(key string, _ entry) bool { return theirs(key) })
		}); err != nil {
			return err
		}
	}
	return nil
}

// change edits a stored group, and returns when this node's copy has the result. It also stores a group that edit has left
// unchanged, because the read may have come from a lagging replica.
func (l *List) change(ctx context.Context, name string, edit func(group)) error {
	revision, err := logops.Change(ctx, l.common.ConfigBucket().Patient(), name, func(stored stream.Value) ([]byte, error) {
		g := l.decode(stored)
		edit(g)
		if stored.Revision == 0 && len(g) == 0 {
			return nil, nil
		}
		return event.Encode(g)
	})
	if err != nil {
		return fmt.Errorf("store the unreachable addresses: %w", err)
	}
	for {
		l.mu.RLock()
		done, changed := l.revision >= revision, l.changed
		l.mu.RUnlock()
		if done {
			return nil
		}
		if err := waits.Await(ctx, changed); err != nil {
			return err
		}
	}
}
