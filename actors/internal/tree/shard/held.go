package shard

import (
	"time"

	"github.com/wedsync/wedsync/actors/internal/deps"
)

// Delays between checks for held deliveries. releaseRetry applies after an error. maxReleaseDelay is the maximum, in
// case a notification was missed or the wall clock changed.
const (
	releaseRetry    = time.Second
	maxReleaseDelay = time.Minute
)

// releaseDelay gives the routing marks time to be saved before a digest is released. If all nodes crashed in between,
// its last members would be routed again and join a second digest.
const releaseDelay = 250 * time.Millisecond

// releaseHeld moves held deliveries to the work queue when they are due, or when their mapping no longer holds them.
func (h *Handle) releaseHeld() {
	ctx := h.own.UntilDrain()
	due := time.NewTimer(0)
	defer due.Stop()
	periodic := time.NewTicker(maxReleaseDelay)
	defer periodic.Stop()
	var remapped <-chan struct{} // nil while nothing is held
	var idle recheck
	for {
		release := h.queue.ReleaseDue
		select {
		case <-due.C:
		case <-h.queue.Earlier():
		case <-remapped:
			release = h.queue.Release
			remapped = nil
		case <-periodic.C:
			if remapped == nil && !idle.due(h.queue.WorkVersion()) {
				continue
			}
			release = h.queue.Release
		case <-ctx.Done():
			return
		}
		if remapped == nil {
			remapped = h.cfg.Remapped()
		}
		now := h.cfg.Now()
		if !deps.Pause(ctx, releaseDelay) || h.Lease.Wait(ctx) != nil {
			return
		}
		// With an outdated time, a digest that was opened during the wait would seem to come from a wrong clock, and be closed.
		if recent := h.cfg.Now().Add(-releaseDelay); !now.After(recent) {
			now = recent
		}
		while, end := h.Lease.Context(ctx)
		next, err := release(while, now, h.cfg.Joiner)
		end()
		switch {
		case err == nil && next.IsZero():
			remapped = nil
		case err == nil:
			due.Reset(next.Sub(h.cfg.Now()))
		case ctx.Err() == nil:
			h.cfg.Runtime.Log.Warn().Err(err).Int("shard", h.Number).Msg("cannot release all held deliveries that are due; retrying")
			deps.Pause(ctx, releaseRetry) // back off even if another delivery becomes due sooner
			due.Reset(0)
		}
	}
}
