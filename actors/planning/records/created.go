package records

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
)

// relinkTimeout bounds the storing of a link. That outlives its call, because a lost ID can cause a duplicate.
const relinkTimeout = 10 * time.Second

// relinker returns record.Wedding.Relink for the wedding with a key. w is nil if the wedding is gone.
func (p *preparation) relinker(w *wedding.Wedding, key string) func(context.Context, string) error {
	return func(ctx context.Context, id string) error {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), relinkTimeout)
		defer cancel()
		return refusedAsUnlinked(p.patiently(ctx, "linking a wedding to its record", func(ctx context.Context) error {
			if w == nil {
				return p.RecordLinks().CheckFree(ctx, key, p.in.ID, id)
			}
			return p.RecordLinks().Store(ctx, w, keeper.LinkRecord{Integration: p.in.ID, Record: id, Implied: true, Replaces: new(w.Records[p.in.ID])})
		}))
	}
}
