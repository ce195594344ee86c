package lease_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/cluster/internal/signal"
	"github.com/wedsync/wedsync/cluster/lease"
	"github.com/wedsync/wedsync/cluster/stream"
)

// ttl is the lease TTL in tests that use a fakeStore.
const ttl = 2 * time.Second

// fakeStore is an in-memory lease bucket. With it, expiry is tested on the fake clock of a synctest bubble.
type fakeStore struct {
	mu      sync.Mutex
	changes []stream.Change // the index is the revision minus one
	changed signal.Signal   // a change was stored, or a fault was switched
}

// inBubble runs a test in a synctest bubble, with an empty store.
func inBubble(t *testing.T, test func(t *testing.T, store *fakeStore)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { test(t, &fakeStore{}) })
}

// latest returns the current value of a key. The caller must hold mu.
func (s *fakeStore) latest(key string) (v stream.Value) {
	for _, c := range s.changes {
		if c.Key == key {
			v = c.Value
		}
	}
	return v
}

// put stores a value, or a deletion if data is nil. The caller must hold mu if a node is running.
func (s *fakeStore) put(key string, data []byte) stream.Value {
	v := stream.Value{Key: key, Data: data, Revision: uint64(len(s.changes)) + 1}
	s.changes = append(s.changes, stream.Change{Value: v, Deleted: data == nil})
	s.changed.Notify()
	return v
}

// fakeNode is a node's leases and its connection to a fakeStore, in which a test can inject faults.
type fakeNode struct {
	*lease.Leases
	store *fakeStore
	done  <-chan struct{} // closed when the test ends

	up, down      atomic.Bool  // requests or responses are paused
	watch, get    atomic.Bool  // the watch or Get is paused
	disconnected  atomic.Bool  // requests fail immediately
	suspendedTime atomic.Int64 // added to the node's clock
}

func (s *fakeStore) node(t *testing.T, name string) *fakeNode {
	t.Helper()
	return s.nodeWithTTL(t, name, ttl)
}

func (s *fakeStore) nodeWithTTL(t *testing.T, name string, ttl time.Duration) *fakeNode {
	t.Helper()
	n, boot := &fakeNode{store: s, done: t.Context().Done()}, time.Now()
	n.Leases = lease.New(lease.Config{Store: n, Node: name, TTL: ttl, Clock: func() time.Duration {
		return time.Since(boot) + time.Duration(n.suspendedTime.Load())
	}})
	t.Cleanup(n.Close)
	return n
}

// pause pauses or resumes requests and responses. Paused traffic is delivered on resume.
func (n *fakeNode) pause(up, down bool) {
	n.up.Store(up)
	n.down.Store(down)
	n.store.changed.Notify()
	synctest.Wait()
}

// pass waits until a fault is off. It returns false if the test ends first.
func (n *fakeNode) pass(fault *atomic.Bool) bool {
	for changed := n.store.changed.Wait(); fault.Load(); changed = n.store.changed.Wait() {
		select {
		case <-changed:
		case <-n.done:
			return false
		}
	}
	return true
}

// roundTrip runs do on the store. As on a real network, a paused request is applied even after ctx is done.
func (n *fakeNode) roundTrip(ctx context.Context, do func() (stream.Value, error)) (stream.Value, error) {
	if n.disconnected.Load() {
		return stream.Value{}, stream.ErrUnavailable
	}
	type response struct {
		value stream.Value
		err   error
	}
	responses := make(chan response, 1)
	go func() {
		if !n.pass(&n.up) {
			return
		}
		n.store.mu.Lock()
		value, err := do()
		n.store.mu.Unlock()
		if n.pass(&n.down) {
			responses <- response{value, err}
		}
	}()
	select {
	case r := <-responses:
		return r.value, r.err
	case <-ctx.Done():
		return stream.Value{}, ctx.Err()
	}
}

func (n *fakeNode) Get(ctx context.Context, key string) (stream.Value, error) {
	if n.get.Load() {
		<-ctx.Done()
		return stream.Value{}, ctx.Err()
	}
	return n.roundTrip(ctx, func() (stream.Value, error) {
		if v := n.store.latest(key); v.Data != nil {
			return v, nil
		}
		return stream.Value{}, stream.ErrNotFound
	})
}

func (n *fakeNode) Update(ctx context.Context, key string, data []byte, revision uint64) (uint64, error) {
	v, err := n.roundTrip(ctx, func() (stream.Value, error) {
		if n.store.latest(key).Revision != revision {
			return stream.Value{}, stream.ErrConflict
		}
		return n.store.put(key, data), nil
	})
	return v.Revision, err
}

func (n *fakeNode) Watch(ctx context.Context, change func(stream.Change), ready func()) error {
	ready = sync.OnceFunc(ready)
	for seen := 0; ; {
		changed := n.store.changed.Wait()
		if !n.down.Load() && !n.watch.Load() {
			n.store.mu.Lock()
			fresh := n.store.changes[seen:]
			n.store.mu.Unlock()
			for _, c := range fresh {
				change(c)
			}
			seen += len(fresh)
			ready()
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// advance moves the bubble's clock forward and lets all goroutines react.
func advance(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}
