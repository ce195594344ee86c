package shard

import (
	"context"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// Delays between checks for scheduled deliveries. releaseRetry applies after an error. maxReleaseDelay is the maximum, in
// case a notification was missed or the wall clock changed.
const (
	releaseRetry    = time.Second
	maxReleaseDelay = time.Minute
)

// releaseDelay gives the routing offsets time to be saved before a digest is released. If all nodes crashed in between,
// its last members would be routed again and join a second digest.
const releaseDelay = 250 * time.Millisecond

// ReleaseLoop names the loop that releases a shard's scheduled deliveries. It runs on the shard's leaseholder.
func ReleaseLoop(shard int) string {
	return "releasing the held deliveries of shard " + strconv.Itoa(shard)
}

// releaseScheduled moves scheduled deliveries to the work queue when they are due, or when their mapping no longer delays them.
func (h *Handle) releaseScheduled(ctx context.Context) {
	clk := h.cfg.Runtime.Clock
	loop := clk.NewLoop(ReleaseLoop(h.Number))
	defer loop.End()
	due := make(chan struct{}, 1)
	signalDue := func() { waits.Signal(due) }
	timer := clk.Linger(0, signalDue)
	defer func() { timer.Stop() }()
	var remapped <-chan struct{} // nil while nothing is scheduled
	var idle recheck
	for {
		release := h.queue.ReleaseDue
		switch received, active := loop.Wait(ctx, maxReleaseDelay, due, h.queue.Earlier(), remapped); {
		case !active:
			return
		case received == nil: // the periodic check
			if remapped == nil && !idle.due(h.queue.WorkVersion()) {
				continue
			}
			release = h.queue.Release
		case received == remapped:
			release = h.queue.Release
			remapped = nil
		}
		if remapped == nil {
			remapped = h.cfg.Remapped()
		}
		now := h.cfg.Now()
		if !backoff.Sleep(ctx, clk.Slack(releaseDelay)) || h.Lease.Wait(ctx) != nil {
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
			timer.Stop()
			timer = clk.At(next, h.cfg.Now(), signalDue)
		case ctx.Err() == nil:
			h.cfg.Runtime.Log.Warn().Err(err).Int("shard", h.Number).Msg("cannot release all held deliveries that are due; retrying")
			backoff.Sleep(ctx, releaseRetry) // back off even if another delivery becomes due sooner
			signalDue()
		}
	}
}
