package keeper

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/internal/waits"
)

// saveTimeout is how long a Keeper has to store a deferred report. After that, its actor may have stopped.
const saveTimeout = 5 * time.Second

// nextSave is a Keeper's next write, for which deferred reports wait. It is safe for concurrent use.
type nextSave struct {
	id        uint64
	timeout   *time.Timer
	announced sync.Map // the nodes that get a SaveResult

	mu       sync.Mutex
	finished bool
	stored   bool
	waiting  []func(stored bool)
	checked  chan struct{} // closed when the first checkpoint has ended; nil until it begins
}

// awaitedSave returns the write that will store the current changes.
func (k *Keeper) awaitedSave() *nextSave {
	if k.next == nil {
		next := &nextSave{id: rand.Uint64()}
		next.timeout = time.AfterFunc(saveTimeout, func() { next.finish(false) })
		k.next = next
	}
	return k.next
}

// finishSave reports that the changes in memory have been stored, or lost.
func (k *Keeper) finishSave(stored bool) {
	if k.next != nil {
		k.next.timeout.Stop()
		k.next.finish(stored)
		k.next = nil
	}
}

func (n *nextSave) finish(stored bool) {
	n.mu.Lock()
	waiting := n.waiting
	n.waiting = nil
	n.finished = true
	n.stored = n.stored || stored // the write and its timeout may end in either order
	n.mu.Unlock()
	for _, notify := range waiting {
		notify(stored)
	}
}

// Unsaved is a success that its wedding has only in memory. The delivery must keep its durable source until it is stored.
type Unsaved struct {
	// Checkpoint returns when the wedding has stored the success, and repeats the report if it was lost.
	Checkpoint func(context.Context) error

	save *nextSave // may be nil
}

// Then calls notify once, from any goroutine, when the success is stored or this node cannot tell. In that case, the caller
// must use Checkpoint. notify must not block.
func (u *Unsaved) Then(notify func(stored bool)) {
	if u.save == nil {
		notify(false)
		return
	}
	u.save.then(notify)
}

func (n *nextSave) then(notify func(stored bool)) {
	n.mu.Lock()
	finished, stored := n.finished, n.stored
	if !finished {
		n.waiting = append(n.waiting, notify)
	}
	n.mu.Unlock()
	if finished {
		notify(stored)
	}
}

// share returns a function that calls checkpoint only if that is necessary. If a write is late, one of its reports asks for
// a checkpoint. The others wait for that, and ask only if the write has still not succeeded. n may be nil.
func (n *nextSave) share(checkpoint func(context.Context) error) func(context.Context) error {
	if n == nil {
		return checkpoint
	}
	return func(ctx context.Context) error {
		checked, first := n.beginCheck()
		if first {
			defer close(checked)
		} else if err := waits.Await(ctx, checked); err != nil {
			return err
		}
		if n.isStored() {
			return nil
		}
		return checkpoint(ctx)
	}
}

func (n *nextSave) beginCheck() (checked chan struct{}, first bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	first = n.checked == nil
	if first {
		n.checked = make(chan struct{})
	}
	return n.checked, first
}

func (n *nextSave) isStored() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.stored
}
