package registry

import (
	"slices"
	"sync"
)

// Subscribe calls fn with an integration's ID whenever the integration or its secrets are changed or deleted. The
// change is visible to Lookup by then. Calls are made one at a time, in the order of the changes. fn must not
// block or write to the registry. No new call starts after stop returns, but one may still be running.
func (r *Registry) Subscribe(fn func(id string)) (stop func()) { return r.subscribers.add(fn) }

// subscribers is the list of change callbacks. The list is copy-on-write, so it can be iterated without the lock.
type subscribers struct {
	mu   sync.Mutex
	list []*func(string)
}

func (s *subscribers) add(fn func(string)) (stop func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = append(slices.Clip(s.list), &fn)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.list = slices.DeleteFunc(slices.Clone(s.list), func(x *func(string)) bool { return x == &fn })
	}
}

func (s *subscribers) notify(id string) {
	s.mu.Lock()
	list := s.list
	s.mu.Unlock()
	for _, fn := range list {
		(*fn)(id)
	}
}
