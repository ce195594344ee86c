package integration

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// A shard moves without waiting for slow calls. Their actor stays behind under a lease of its own, and its successor is on
// standby until that lease is free.

// standbyPoll is how often an actor on standby checks that lease.
const standbyPoll = 100 * time.Millisecond

// CallsLease returns the name of the lease under which an integration's actor stays behind.
func CallsLease(id string) string { return "calls-" + shorthash.Of(id, 8) }

// predecessorCalling reports whether an earlier actor may still be calling the vendor. It runs in a worker.
func (in *integration) predecessorCalling(ctx context.Context) (calling bool, err error) {
	log := in.cfg.Queues.Journal
	if log.Alone() {
		return false, nil
	}
	err = in.Runtime.Persist(ctx, "looking for the previous owner's calls", func(ctx context.Context) (err error) {
		calling, err = log.Leases().Held(ctx, CallsLease(in.id))
		return err
	})
	return calling, err
}

// standBy ends the Inbox's standby when the earlier actor has finished.
func (in *integration) standBy() {
	in.workExclusively(func(ctx context.Context) func() {
		for calling := true; calling; {
			backoff.Sleep(ctx, standbyPoll)
			var err error
			if calling, err = in.predecessorCalling(ctx); err != nil {
				return nil // the actor is stopping
			}
		}
		retries, err := in.store.Retries(ctx)
		if err != nil {
			return nil
		}
		return func() { in.step(core.Restore{Retries: retries}) }
	})
}

// start carries out the Inbox's first core.Sync, and reads the previous actor's state. It runs in a worker.
func (in *integration) start(ctx context.Context, op core.Sync) (then func()) {
	standby, err := in.predecessorCalling(ctx)
	if err != nil {
		return nil // the actor is stopping
	}
	result, err := in.store.Sync(ctx, op)
	if err != nil {
		return nil
	}
	result.Standby = standby
	health := in.cfg.Healths.Last(ctx, in.id) // without it, the next call shows the vendor's health
	retries, err := in.store.Retries(ctx)
	if err != nil {
		return nil
	}
	return func() {
		in.step(core.Restore{Retries: retries})
		in.step(result)
		in.restoreHealth(health)
		if standby {
			in.standBy()
		}
		for _, do := range in.whenReady {
			do()
		}
		in.whenReady = nil
	}
}
