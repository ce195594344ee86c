package submit

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// KeepForReview adds the new deliveries whose causes precede a restore to the review queue, and returns the others. What an admin
// sends again does not wait, and neither does a correction. KeepForReview may be repeated.
func (w *Writer) KeepForReview(ctx context.Context, ds []*event.Delivery) (others []*event.Delivery, err error) {
	if !slices.ContainsFunc(ds, w.Weddings.MayAwaitReview) {
		return ds, nil
	}
	check := w.Weddings.NewReviewCheck()
	var kept []*event.Delivery
	for _, d := range ds {
		awaited, err := check.Awaited(ctx, d)
		if err != nil {
			return nil, err
		}
		if requested := d.Replay > 0 && d.Failed == nil; requested || awaited == "" {
			others = append(others, d)
			continue
		}
		if err := w.Journal.Work.ReviewQueue().Add(ctx, awaited, d); err != nil {
			return nil, err
		}
		kept = append(kept, d)
	}
	w.recordPending(ctx, kept)
	return others, nil
}
