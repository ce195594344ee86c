package cluster

import (
	"slices"
	"sync"
	"sync/atomic"
)

// Membership reports which nodes are in the cluster. Its methods are safe for concurrent use.
type Membership interface {
	// View returns the current members. It never blocks.
	View() *View
	// Owner returns the node to which the current view assigns a shard.
	Owner(shard int) string
	// Subscribe registers changed to be called after each change of the view. changed runs on the goroutine that
	// made the change and must not block. No new call starts after stop returns.
	Subscribe(changed func()) (stop func())
}

// viewPublisher stores the current view and notifies subscribers of changes. Its zero value has an empty view.
type viewPublisher struct {
	view atomic.Pointer[View]

	mu          sync.Mutex
	subscribers []*subscriber
}

type subscriber struct {
	changed func()
	stopped atomic.Bool
}

// View returns the current members.
func (b *viewPublisher) View() *View {
	if v := b.view.Load(); v != nil {
		return v
	}
	return &View{}
}

// Owner returns the name of the member that should own a shard, or "" if no member is eligible.
func (b *viewPublisher) Owner(shard int) string { return b.View().Owner(shard) }

// Subscribe registers changed to be called after each change of the view.
func (b *viewPublisher) Subscribe(changed func()) (stop func()) {
	s := &subscriber{changed: changed}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.subscribers = append(b.subscribers, s)
	return func() {
		s.stopped.Store(true)
		b.mu.Lock()
		defer b.mu.Unlock()
		b.subscribers = slices.DeleteFunc(b.subscribers, func(other *subscriber) bool { return other == s })
	}
}

// setView replaces the view and notifies the subscribers.
func (b *viewPublisher) setView(v *View) {
	b.view.Store(v)
	b.mu.Lock()
	subscribers := slices.Clone(b.subscribers)
	b.mu.Unlock()
	for _, s := range subscribers {
		if !s.stopped.Load() {
			s.changed()
		}
	}
}
