package weddingstore

import (
	"strings"
	"sync"

	"github.com/nats-io/nats.go"
)

// ChangedPrefix and a wedding's key form the subject on which nodes announce that its record has changed. No
// stream stores it, and the server drops an announcement for which no node has subscribed.
const ChangedPrefix = "wedchanged."

// separateWatches is the number of watched weddings that get a subscription each. A subscription costs a goroutine, so
// further weddings share one to all announcements.
const separateWatches = 1024

// weddingWatchers holds this node's watchers, by wedding key.
type weddingWatchers struct {
	mu    sync.RWMutex
	byKey map[string]*weddingWatch

	shared  *nats.Subscription
	sharers int // the number of weddings that use shared
}

// weddingWatch holds the watchers of one wedding.
type weddingWatch struct {
	changed map[*func()]struct{}
	sub     *nats.Subscription // nil on a single node, and if shares is set
	shares  bool
}

// Watch calls changed after any node has saved or removed a wedding's record, until stop is called. changed must not
// block, and may be called concurrently. A call can be lost while a node is disconnected, and one that is in progress
// can outlast stop.
func (s *Store) Watch(id string, changed func()) (stop func()) {
	key, all := weddingKey(id), &s.watchers
	all.mu.Lock()
	defer all.mu.Unlock()
	w := all.byKey[key]
	if w == nil {
		w = s.openWatch(key)
		if all.byKey == nil {
			all.byKey = map[string]*weddingWatch{}
		}
		all.byKey[key] = w
	}
	w.changed[&changed] = struct{}{}
	return sync.OnceFunc(func() {
		all.mu.Lock()
		defer all.mu.Unlock()
		if delete(w.changed, &changed); len(w.changed) > 0 {
			return
		}
		delete(all.byKey, key)
		all.closeWatch(w)
	})
}

// openWatch starts listening for the other nodes' announcements about a wedding. The caller must hold watchers.mu.
func (s *Store) openWatch(key string) *weddingWatch {
	all := &s.watchers
	w := &weddingWatch{changed: map[*func()]struct{}{}}
	switch {
	case s.jet.Alone:
	case len(all.byKey) < separateWatches:
		w.sub = s.subscribe(key, false)
	default:
		if all.sharers == 0 {
			all.shared = s.subscribe("*", true)
		}
		all.sharers++
		w.shares = true
	}
	return w
}

// closeWatch undoes openWatch. The caller must hold mu.
func (all *weddingWatchers) closeWatch(w *weddingWatch) {
	sub := w.sub
	if w.shares {
		all.sharers--
		if all.sharers == 0 {
			sub = all.shared
		}
	}
	if sub != nil {
		_ = sub.Unsubscribe() // fails only if the connection is closed
	}
}

// subscribe passes on the other nodes' announcements for a key or a wildcard.
func (s *Store) subscribe(filter string, shared bool) *nats.Subscription {
	sub, _ := s.jet.Sub.Subscribe(ChangedPrefix+filter, func(m *nats.Msg) { // fails only if the connection is closed
		key := strings.TrimPrefix(m.Subject, ChangedPrefix)
		if string(m.Data) != s.cfg.Node && s.watchers.shares(key) == shared {
			s.watchers.call(key)
		}
	})
	return sub
}

// shares reports whether a wedding is watched through the shared subscription.
func (all *weddingWatchers) shares(key string) bool {
	all.mu.RLock()
	defer all.mu.RUnlock()
	w := all.byKey[key]
	return w != nil && w.shares
}

// notify calls a wedding's watchers on all nodes.
func (s *Store) notify(key string) {
	s.watchers.call(key)
	if !s.jet.Alone {
		_ = s.cfg.Pub.Publish(ChangedPrefix+key, []byte(s.cfg.Node)) // best effort
	}
}

// call calls this node's watchers of a wedding. It holds no lock meanwhile, so a watcher may stop itself.
func (all *weddingWatchers) call(key string) {
	var calls []func()
	all.mu.RLock()
	if w := all.byKey[key]; w != nil {
		for changed := range w.changed {
			calls = append(calls, *changed)
		}
	}
	all.mu.RUnlock()
	for _, changed := range calls {
		changed()
	}
}
