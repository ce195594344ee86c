package keeper

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// Gaps returns the gaps that restores have left. It reads them from the log only once.
func (s *Service) Gaps(ctx context.Context) (wedding.Gaps, error) {
	if all := s.gaps.Load(); all != nil {
		return *all, nil
	}
	stored, err := s.Journal.Gaps(ctx)
	if err != nil {
		return nil, err
	}
	all := wedding.Gaps(collect.Map(stored, func(gap layout.Gap) wedding.Gap { return wedding.Gap(gap) }))
	s.gaps.Store(&all)
	return all, nil
}

// WasRestored reports whether the log is known to have a gap.
func (s *Service) WasRestored(ctx context.Context) bool {
	gaps, _ := s.Gaps(ctx)
	return len(gaps) > 0
}

// knownGaps returns the gaps, which were loaded together with the wedding.
func (k *Keeper) knownGaps() wedding.Gaps { return *k.gaps.Load() }

// Review notes that a planner has checked the wedding after a restore.
type Review struct{}

func (*Review) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	k.entry = nil // the stored entry may predate the restore
	if err := k.forgetLost(ctx); err != nil {
		return Result{}, err
	}
	reviewed := k.w.Recovery.Review()
	if reviewed {
		k.reschedule()
	}
	return Result{Reviewed: reviewed}, k.verify(ctx)
}

// forgetLost compares the pending deliveries of a wedding that awaits review with the review queue.
func (k *Keeper) forgetLost(ctx context.Context) error {
	hasPending := func(r *tracking.Recipient) bool { return len(r.Pending) > 0 }
	if k.w.Recovery.Gap == nil || !slices.ContainsFunc(k.w.Recipients, hasPending) {
		return nil
	}
	queue := k.Journal.Work.ReviewQueue()
	kept, err := queue.Read(ctx, queue.Group(k.id))
	if err != nil {
		return err
	}
	k.w.Messenger().ForgetLost(k.w.Bind(k.Directory()), collect.Map(kept, func(e event.QueueEntry) *event.Delivery { return e.Delivery }), k.Now())
	k.wakeBy(k.Now().UTC()) // a correction is due even if the wedding sends no reminders or updates
	return nil
}

// Unreviewed returns the upcoming weddings that await review, ordered by start, and the period that they lack. See
// [wedding.Query] for after, which may be nil. An empty agency selects all weddings.
func (s *Service) Unreviewed(ctx context.Context, agency string, after *wedding.Entry) ([]*wedding.Entry, wedding.Gap, error) {
	gaps, err := s.Gaps(ctx)
	if len(gaps) == 0 {
		return nil, wedding.Gap{}, err
	}
	now := s.Now()
	all, err := s.Index.FindCurrent(ctx, wedding.Query{Agency: agency, After: after, Match: func(e *wedding.Entry) bool { return e.Settled < len(gaps) && e.OnOrAfter(now) }})
	if len(all) == 0 {
		return nil, wedding.Gap{}, err
	}
	gap := gaps[len(gaps)-1]
	if w, _, _ := s.Read(ctx, all[0].Key); w != nil && w.Recovery.Gap != nil { // it may span an earlier restore too
		gap = *w.Recovery.Gap
	}
	return all, gap, nil
}
