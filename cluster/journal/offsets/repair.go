package offsets

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/evsubject"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/progress"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Clamp moves back the offsets that are ahead of the events, because a power cut took the end of the event stream.
// It must run before any event is appended. A replicated log syncs every write, so it needs no check.
func (st *Store) Clamp(ctx context.Context) error {
	if st.Jet.Replicated() && st.Replicas > 1 {
		return nil
	}
	bundles := st.CachedBundles()
	for shard := range int(st.Shards) {
		m, revision, err := st.readOffsetFrom(ctx, shard, bundles)
		if err != nil && !errors.Is(stream.KindOf(err), stream.ErrUnavailable) {
			continue // the takeover reports an offset that cannot be decoded
		}
		var last uint64
		if err == nil && revision > 0 {
			_, last, err = st.Jet.ReadBounds(ctx, layout.Events)
		}
		if err == nil && m.Last() > last {
			st.Logger.Warn().Int("shard", shard).Uint64("routed", m.Last()).Uint64("last", last).
				Msg("the log has lost its newest events, probably in a power cut; routing continues after the last one it has")
			err = st.clampOffset(ctx, shard, last)
		}
		if err != nil {
			return logerr.WithRemedy(st.Path, fmt.Errorf("routing progress of shard %d: %w", shard, err))
		}
	}
	return nil
}

// clampOffset moves a shard's offset back to the last event. Like a takeover, it fences off the shard's leaseholder.
func (st *Store) clampOffset(ctx context.Context, shard int, last uint64) error {
	m, revision, err := st.readOffsetFrom(ctx, shard, st.sealBundle)
	if err == nil {
		_, err = st.Bucket.Update(ctx, strconv.Itoa(shard), shardOffset{Mark: m.Clamp(last)}.encode(), revision)
	}
	return err
}

// Divide replaces the routing offsets of a restored log, which had the given number of shards before.
func (st *Store) Divide(ctx context.Context, before int) error {
	for old := range before {
		m, revision, err := st.Read(ctx, old)
		if err == nil && revision == 0 {
			if m.Next, err = st.routedBefore(ctx, old); err == nil && m.Next == 1 {
				continue // the shard has never had an owner
			}
		}
		if err == nil {
			err = st.divideOffset(ctx, m, old, before)
		}
		if err != nil {
			return logerr.WithRemedy(st.Path, fmt.Errorf("dividing the routing progress of shard %d: %w", old, err))
		}
	}
	return nil
}

// divideOffset writes the offsets of the shards that replace an old one. Each gets those open events that it now has.
func (st *Store) divideOffset(ctx context.Context, m progress.Mark, old, before int) error {
	open := map[int][]uint64{}
	for _, seq := range m.Open {
		ev, err := st.Jet.Find(ctx, layout.Events, jsclient.At(seq))
		if err != nil {
			return err
		}
		shard := evsubject.Shard(ev.Subject) // -1 if the event was erased
		open[shard] = append(open[shard], seq)
	}
	for shard := old; shard < int(st.Shards); shard += before {
		part := m
		part.Ahead = progress.Ahead{} // those events are routed again
		part.Open, part.Settled = open[shard], map[uint64][]string{}
		for _, seq := range part.Open {
			if ids := m.Settled[seq]; ids != nil {
				part.Settled[seq] = ids
			}
		}
		data, _ := json.Marshal(part) // numbers and strings always encode
		if _, err := st.Bucket.Put(ctx, strconv.Itoa(shard), data); err != nil {
			return err
		}
	}
	return nil
}

// routedBefore returns where routing starts for a shard without an offset. An earlier release kept its progress in a
// consumer.
func (st *Store) routedBefore(ctx context.Context, shard int) (next uint64, err error) {
	c, err := st.JS.Consumer(ctx, layout.Events, "route_"+strconv.Itoa(shard))
	if errors.Is(err, jetstream.ErrConsumerNotFound) {
		return 1, nil
	}
	if err != nil {
		return 0, err
	}
	return c.CachedInfo().AckFloor.Stream + 1, nil
}
