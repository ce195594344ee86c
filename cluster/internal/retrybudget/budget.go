// Package retrybudget limits how many requests to the log a node repeats.
//
// Each retry needs a slot, which it frees as soon as the log responds. A log that is slow or down therefore gets a fixed
// number of retries each second, however many callers wait. A log that has recovered gets them as fast as it responds.
package retrybudget

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/cluster/internal/signal"
)

const (
	// Slots is the number of concurrent retries.
	Slots = 32
	// A slot is free again after slowWait if its retry has no response yet, and failedWait after its retry has failed.
	slowWait   = time.Second
	failedWait = 250 * time.Millisecond
	// waivedFor is how long Waive lasts.
	waivedFor = time.Second
)

// Budget is one node's slots. It is safe for concurrent use.
type Budget struct {
	taken    chan struct{}
	waivedAt atomic.Pointer[time.Time]
	waived   signal.Signal
}

// New returns a Budget whose slots are all free.
func New() *Budget { return &Budget{taken: make(chan struct{}, Slots)} }

type exemptKey struct{}

// Exempt returns a context whose retries never wait for a slot.
func Exempt(ctx context.Context) context.Context { return context.WithValue(ctx, exemptKey{}, true) }

// Waive briefly admits all retries. Call it when requests are known to be lost, such as after an election.
func (b *Budget) Waive() {
	b.waivedAt.Store(new(time.Now()))
	b.waived.Notify()
}

// Take waits for a slot, in the order of arrival. It returns nil if ctx is done or stop is closed first.
func (b *Budget) Take(ctx context.Context, stop <-chan struct{}) *Slot {
	waived := b.waived.Wait()
	if b.isWaived() || ctx.Value(exemptKey{}) != nil {
		return &Slot{}
	}
	select {
	case b.taken <- struct{}{}:
		return &Slot{free: time.AfterFunc(slowWait, func() { <-b.taken })}
	case <-waived:
		return &Slot{}
	case <-ctx.Done():
		return nil
	case <-stop:
		return nil
	}
}

func (b *Budget) isWaived() bool {
	at := b.waivedAt.Load()
	return at != nil && time.Since(*at) < waivedFor
}

// Slot permits one retry. It expires if Finish is not called.
type Slot struct {
	free *time.Timer // nil if the retry does not count
}

// Finish frees the slot. failed means that the log was still unavailable. It does nothing if s is nil.
func (s *Slot) Finish(failed bool) {
	if s == nil || s.free == nil || !s.free.Stop() {
		return
	}
	if failed {
		s.free.Reset(failedWait)
	} else {
		s.free.Reset(0)
	}
}
