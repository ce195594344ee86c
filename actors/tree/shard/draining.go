package shard

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/tree/integration"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/lease"
)

// drainingActor is an integration's actor that finishes its calls after its shard has moved.
type drainingActor struct {
	*child
	lease *lease.Lease // nil if it could not be claimed
}

type drainingActors []drainingActor

// claimCalls claims a lease for each actor's calls, and reports whether it got them all.
func (h *Handle) claimCalls(ctx context.Context, calling []*child) (all drainingActors, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, leaseGrace)
	defer cancel()
	all = make(drainingActors, len(calling))
	var claiming job.Group
	for i, ch := range calling {
		claiming.Go(func() error {
			lease, err := h.cfg.Journal.Leases().Claim(ctx, integration.CallsLease(ch.ID))
			all[i] = drainingActor{ch, lease}
			return err
		})
	}
	// If the shard was lost meanwhile, its next leaseholder has not seen these leases.
	if claiming.Wait() != nil || !h.Lease.Valid() {
		return all, false
	}
	h.leases.set(collect.Map(all, func(s drainingActor) *lease.Lease { return s.lease })...)
	return all, true
}

// releaseStopped releases the leases of the actors that have stopped, and reports whether all have.
func (all drainingActors) releaseStopped() bool {
	stopped := collect.Filter(all, func(s drainingActor) bool { return s.stopped.Load() })
	drainingActors(stopped).release()
	return len(stopped) == len(all)
}

func (all drainingActors) release() {
	for _, s := range all {
		if s.lease != nil {
			_ = s.lease.Release(context.Background()) // it is repeated in the background
		}
	}
}

// leaseSet is the tree.Lease of a shard's actors: first the shard's lease, and then the leases of its draining actors. A node's
// leases expire together, so any that has not been released speaks for the others.
type leaseSet struct {
	all atomic.Pointer[[]*lease.Lease]
}

func (s *leaseSet) set(leases ...*lease.Lease) { s.all.Store(&leases) }

func (s *leaseSet) current() *lease.Lease {
	all := *s.all.Load()
	return cmp.Or(collect.First(all, isKept), all[0])
}

func isKept(l *lease.Lease) bool { return !l.Lost() }

func (s *leaseSet) Valid() bool { return slices.ContainsFunc(*s.all.Load(), (*lease.Lease).Valid) }

func (s *leaseSet) Lost() bool { return !slices.ContainsFunc(*s.all.Load(), isKept) }

func (s *leaseSet) Wait(ctx context.Context) error {
	for {
		if err := s.current().Wait(ctx); !errors.Is(err, lease.ErrLost) || s.Lost() {
			return err
		}
	}
}

func (s *leaseSet) Context(ctx context.Context) (_ context.Context, end func()) {
	return s.current().Context(ctx)
}
