package weddings

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// Rebase applies [wedding.Wedding.Rebase] to the events of a delivery, which are results of Describe. If their wedding is
// unavailable, they stay as they are.
func (s *Service) Rebase(ctx context.Context, d *event.Delivery, events []*event.Event) {
	to := s.addresses(d)
	if len(to) == 0 {
		return
	}
	first := slices.MinFunc(events, func(a, b *event.Event) int { return a.AcceptedAt.Compare(b.AcceptedAt) })
	for _, c := range d.Contents {
		// The result of the lane's previous delivery may still be waiting for a checkpoint.
		if _, err := s.try(ctx, c.Wedding, &Flush{}); err != nil {
			continue
		}
		w, err := s.At(ctx, c.Wedding)
		if w == nil || err != nil {
			continue
		}
		for _, ev := range events {
			if ev.Current != nil && (len(d.Contents) == 1 || slices.Contains(c.Events, ev.Seq)) {
				w.Rebase(ev.Current.Changes, to[0], d.Digest, first.AcceptedAt)
			}
		}
	}
}
