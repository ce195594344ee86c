package offsets

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/progress"
	"github.com/wedsync/wedsync/cluster/stream"
)

// backlogKey is in the bucket of the routing offsets. A power cut therefore cannot keep an offset and lose the change of the
// backlog that preceded it.
const backlogKey = "unapplied"

// Backlog returns the routed events that may be missing from their weddings.
func (st *Store) Backlog(ctx context.Context) (progress.Backlog, error) {
	b, _, err := st.readBacklog(ctx)
	return b, err
}

func (st *Store) readBacklog(ctx context.Context) (b progress.Backlog, revision uint64, err error) {
	v, err := buckets.FromLeader(ctx, st.Bucket, backlogKey)
	if errors.Is(err, stream.ErrNotFound) {
		return nil, 0, nil
	}
	if err != nil {
		return nil, 0, err
	}
	if err := json.Unmarshal(v.Data, &b); err != nil {
		st.Jet.Undecodable(layout.StreamOf(layout.BucketRouted), v.Revision, backlogKey, err)
		_, last, err := st.Jet.ReadBounds(ctx, layout.Events)
		return progress.Backlog{{From: 1, To: max(last, 1), Cause: progress.Earlier}}, v.Revision, err
	}
	return b, v.Revision, nil
}

// ChangeBacklog replaces the backlog with the result of change, which it may call more than once.
func (st *Store) ChangeBacklog(ctx context.Context, change func(progress.Backlog) progress.Backlog) error {
	st.backlogMu.Lock() // avoids conflicts within this node
	defer st.backlogMu.Unlock()
	return stream.Bounded(ctx, SaveTimeout, func(ctx context.Context) error {
		for {
			before, revision, err := st.readBacklog(ctx)
			if err != nil {
				return err
			}
			after := change(before)
			if slices.Equal(before, after) {
				return nil
			}
			data, _ := json.Marshal(after) // numbers and strings always encode
			if _, err := st.Bucket.Update(ctx, backlogKey, data, revision); !errors.Is(err, stream.ErrConflict) {
				return err
			}
		}
	})
}

// AddToBacklog adds spans to the backlog.
func (st *Store) AddToBacklog(ctx context.Context, spans ...progress.Span) error {
	return st.ChangeBacklog(ctx, func(b progress.Backlog) progress.Backlog { return b.Add(spans...) })
}

// BacklogUpgraded reports whether the events that earlier releases have routed are all applied, and no such release routes more.
func (st *Store) BacklogUpgraded(ctx context.Context) (bool, error) {
	for shard := range int(st.Shards) {
		if m, _, err := st.Read(ctx, shard); err != nil || !m.Offers {
			return false, st.Jet.Fail("reading the routing progress", err)
		}
	}
	b, err := st.Backlog(ctx)
	return err == nil && !slices.ContainsFunc(b, func(s progress.Span) bool { return s.Cause == progress.Earlier }), err
}
