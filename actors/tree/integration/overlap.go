package integration

import (
	"slices"
	"sync/atomic"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// overlap is a group of concurrent writes to one record. They have the same values, so their order does not matter. Without
// it, a change that reaches a bridge on many channels would wait for one call after another.
type overlap struct {
	values   atomic.Pointer[string] // set by the first attempt that reads the wedding
	outdated atomic.Bool            // another attempt has read different values
}

// admits reports whether an attempt may write the values that it has read. It runs in a worker. o may be nil.
func (o *overlap) admits(values string) bool {
	if o == nil || o.values.CompareAndSwap(nil, &values) || *o.values.Load() == values {
		return true
	}
	o.outdated.Store(true)
	return false
}

// overlapFor returns the group for a task's write, or nil if the system needs one write at a time.
func (in *integration) overlapFor(t *core.Task) *overlap {
	if !in.writesRecord(t.Delivery) || !contract.FormatOf(in.conn).Concurrent {
		return nil
	}
	for _, lock := range in.sendLocks {
		if lock.overlap != nil && sameFacts(lock.task.Delivery, t.Delivery) {
			return lock.overlap
		}
	}
	return new(overlap)
}

// mayOverlap reports whether a task will probably write the same values as the lock's holder.
func (l *sendLock) mayOverlap(t *core.Task) bool {
	return l.overlap != nil && !l.overlap.outdated.Load() && sameFacts(l.task.Delivery, t.Delivery)
}

// sameFacts reports whether two deliveries state the same values of the same wedding.
func sameFacts(a, b *event.Delivery) bool {
	sameValue := func(x, y event.Fact) bool { return x.Name == y.Name && x.Value == y.Value }
	return len(a.Contents) > 0 && slices.EqualFunc(a.Contents, b.Contents, func(x, y event.Content) bool {
		return x.Wedding == y.Wedding && slices.EqualFunc(facts.WithoutDetails(x).Facts, facts.WithoutDetails(y).Facts, sameValue)
	})
}
