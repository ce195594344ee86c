package keeper

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// knownGaps returns the gaps, which were loaded together with the wedding.
func (k *Keeper) knownGaps() wedding.Gaps { return *k.gaps.Load() }

// Review notes that a planner has checked the wedding after a restore.
type Review struct{}

func (*Review) run(ctx context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	k.entry = nil // the stored entry may predate the restore
	if err := k.forgetLost(ctx); err != nil {
		return Result{}, err
	}
	reviewed := k.w.Review(k.Directory(), k.Now())
	if reviewed {
		k.wakeBy(k.Now().UTC()) // its updates are due even if it sends no reminders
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
